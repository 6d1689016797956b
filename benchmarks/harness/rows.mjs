// The rows of a report, as the tables and the chart show them: one main figure for each scenario, with its ratios.

import { leaderOf, ratioOf } from '../../packages/bench/dist/index.js'

/** The published scenarios in the order in which they run, with their short names. */
export const HEADLINE = {
  'produce-large': 'Produce, 100 KB requests',
  'produce-small': 'Produce, one 100-byte record per request',
  fetch: 'Fetch from the page cache',
  'produce-tls': 'Produce over TLS',
  'fetch-tls': 'Fetch over TLS',
  'end-to-end': 'End to end, three consumer groups',
  'produce-wide': 'Produce to 1,000 partitions',
  'produce-large@3': 'Produce, 100 KB requests, three nodes',
  start: 'Start on empty data',
  restart: 'Restart after kill -9, 10,000 partitions',
}

/** Requests above this size are counted in bytes, and smaller ones by their number. */
const BULK_REQUEST_BYTES = 10_000

function digits(value) {
  return Number(value.toPrecision(3)).toLocaleString('en-US')
}

function time(microseconds) {
  if (microseconds < 1_000) return `${digits(microseconds)} µs`
  return microseconds < 1e6 ? `${digits(microseconds / 1e3)} ms` : `${digits(microseconds / 1e6)} s`
}

/** `of` reads a figure from a round, and `text` prints it. Zero means that the figure is unknown. */
function figure(of, text, isMoreBetter = false) {
  return { of, text: round => (of(round) > 0 ? text(of(round)) : '-'), isMoreBetter }
}

export const MEMORY = figure(
  round => round.residentBytes,
  bytes => `${digits(bytes / 1e6)} MB`,
)
export const P50 = figure(round => round.latency.p50Us, time)
export const P99 = figure(round => round.latency.p99Us, time)

function unitOf(scenario) {
  if (/^(?:share-|queue-|end-to-end)/.test(scenario)) return 'record'
  return scenario.startsWith('transactions') ? 'transaction' : 'request'
}

/** The main figure and the CPU figure of a scenario. */
function figuresOf({ scenario, median: { bytes, requests } }) {
  if (bytes + requests === 0) {
    return {
      main: P50,
      cpu: figure(
        round => round.cpuSeconds,
        value => `${digits(value)} s`,
      ),
    }
  }
  const unit = unitOf(scenario)
  const isBulk = bytes / requests > BULK_REQUEST_BYTES
  const cpu = isBulk
    ? figure(
        round => round.cpuSecondsPerGb,
        value => `${digits(value)} s per GB`,
      )
    : figure(
        round => round.cpuMicrosPerRequest,
        value => `${digits(value)} µs per ${unit}`,
      )
  // At a fixed rate, the rate says nothing.
  if (/^(?:end-to-end|tail|produce-rate|groups-|queue-fair)/.test(scenario)) {
    return { main: figure(P99.of, value => `p99 ${time(value)}`), cpu }
  }
  const main = isBulk
    ? figure(
        round => round.megabytesPerSecond,
        value => `${digits(value)} MB/s`,
        true,
      )
    : figure(
        round => round.requestsPerSecond,
        value => `${digits(value)} ${unit}s/s`,
        true,
      )
  return { main, cpu }
}

/** The rows in which both the first broker and `peerName` were measured. */
export function rowsOf(report, peerName) {
  return report.results.flatMap(peer => {
    const own = report.results.find(each => each.scenario === peer.scenario)
    if (peer.target !== peerName || own === peer) return []
    const ratio = ({ of }) => ratioOf(own, peer, of)
    const leader = each => (ratio(each) === null ? null : leaderOf(ratio(each), each.isMoreBetter))
    const label = HEADLINE[own.scenario] ?? own.title.replace(/^./, first => first.toUpperCase())
    return [{ name: own.scenario, label, own, peer, ratio, leader, ...figuresOf(own) }]
  })
}
