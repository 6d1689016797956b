// The start page: is anything wrong, and why. Sentences, worst first; then a few numbers.

import type { Disk, Overview } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { Chart } from './chart.tsx'
import { ago, exactTime, plural, size } from './format.ts'
import { useLive } from './live.ts'
import { Link } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Text } from './text.tsx'
import { Freshness } from './ui.tsx'

interface Traffic {
  readonly timeMs: readonly number[]
  readonly in: readonly number[]
  readonly out: readonly number[]
}

const NO_TRAFFIC: Traffic = { timeMs: [], in: [], out: [] }
const MAX_POINTS = 120

/** Since this page was opened: longer times are what /metrics is for. */
function useTraffic(data: Overview | null): Traffic {
  const [traffic, setTraffic] = useState(NO_TRAFFIC)
  useEffect(() => {
    if (data === null || !data.isMeasured) return
    const add = (values: readonly number[], value: number) => [...values, value].slice(-MAX_POINTS)
    setTraffic(old => ({
      timeMs: add(old.timeMs, Date.now()),
      in: add(old.in, data.bytesInPerSecond),
      out: add(old.out, data.bytesOutPerSecond),
    }))
  }, [data])
  return traffic
}

export function diskText({ freeBytes, totalBytes, growthBytesPerDay }: Disk): string {
  if (totalBytes === 0) return 'size unknown'
  const percent = Math.round((1 - freeBytes / totalBytes) * 100)
  const days = growthBytesPerDay <= 0 ? Number.POSITIVE_INFINITY : freeBytes / growthBytesPerDay
  const full = days > 365 ? '' : `, full in ${plural(Math.max(1, Math.round(days)), 'day')}`
  return `${percent} % full, ${size(freeBytes)} free${full}`
}

export function OverviewPage() {
  const live = useLive<Overview>('overview')
  const traffic = useTraffic(live.data)
  useStore(isUtc)
  const { data } = live
  const needs = data?.findings.length ?? 0
  return (
    <main>
      <Freshness live={live} />
      {data !== null && (
        <>
          <div class="bar">
            <h1>
              {needs === 0 ? (
                <span class="good">● Nothing needs you</span>
              ) : (
                `${needs} ${needs === 1 ? 'thing needs' : 'things need'} you`
              )}
            </h1>
            <span class="muted facts">
              {plural(data.nodes, 'node')} ·{' '}
              <Link to="/topics">{plural(data.topics, 'topic')}</Link> ·{' '}
              <Link to="/groups">{plural(data.groups, 'group')}</Link> ·{' '}
              {plural(data.connections, 'connection')}
            </span>
          </div>
          <ul class="findings">
            {data.findings.map(({ level, text, sinceMs, fix, to }, index) => (
              // Not by the text, which counts: the focus would be lost with each number.
              <li key={index} class={`note ${level}`}>
                <Link isRow to={to}>
                  <b>
                    ▲ <Text>{text}</Text>
                  </b>
                </Link>
                <span>
                  {sinceMs === null
                    ? ''
                    : `Since ${exactTime(sinceMs, { withMs: false })}, ${ago(sinceMs)}. `}
                  {fix}
                </span>
              </li>
            ))}
          </ul>
          <div class="pairs">
            <Chart
              emptyText="measuring…"
              title="In"
              timeMs={traffic.timeMs}
              values={traffic.in}
              format={value => `${size(value)}/s`}
            />
            <Chart
              emptyText="measuring…"
              title="Out"
              timeMs={traffic.timeMs}
              values={traffic.out}
              format={value => `${size(value)}/s`}
            />
          </div>
          {data.disks.map(disk => (
            <p key={`${disk.nodeId}${disk.path}`} class="muted">
              Disk of node {disk.nodeId}: {diskText(disk)}
            </p>
          ))}
          {needs === 0 && data.topics === 0 && (
            <p>
              There is no topic yet. <Link to="/topics">Make the first one</Link>
            </p>
          )}
        </>
      )}
    </main>
  )
}
