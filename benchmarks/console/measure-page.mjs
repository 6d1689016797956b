// What an open page of the web console costs the node: its processor time where nothing else happens, and that
// of a produce request with a page and without one in turn, since the machine changes more than the page does.
import { readFileSync } from 'node:fs'
import { connect } from '../../scripts/console/demo-data.mjs'

const PAGES = ['overview', 'topics,groups']
const ROUNDS = 4
const ROUND_MS = 8_000
const IDLE_MS = 15_000
/** The first answers are whole, and belong to the opening. */
const SETTLED_MS = 4_000
const SENDERS = 4

/** In milliseconds; the clock of the kernel has steps of 10. */
function processorMs(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10
}

const wait = ms => new Promise(resolve => setTimeout(resolve, ms))

/** As a page does it: it reads what comes. */
async function openPage(http, of) {
  const left = new AbortController()
  const response = await fetch(`${http}/api/events?of=${of}`, { signal: left.signal })
  let bytes = 0
  const read = async () => {
    for await (const piece of response.body) bytes += piece.length
  }
  const reading = read().catch(() => undefined)
  return async () => {
    left.abort()
    await reading
    return bytes
  }
}

/** Percent of one processor. */
async function shareOf(pid) {
  const [before, startedMs] = [processorMs(pid), performance.now()]
  await wait(IDLE_MS)
  return ((processorMs(pid) - before) / (performance.now() - startedMs)) * 100
}

async function measureIdle(http, pid) {
  const closed = await shareOf(pid)
  for (const of of PAGES) {
    const close = await openPage(http, of)
    await wait(SETTLED_MS)
    const open = await shareOf(pid)
    const bytes = await close()
    const more = (open - closed).toFixed(1)
    console.log(`page ${of} open: ${more} % of a processor, ${bytes} bytes in ${IDLE_MS / 1_000} s`)
  }
}

export async function measurePage({ address, http, pid }) {
  await measureIdle(http, pid)
  const producer = connect(address, 'bench').producer()
  await producer.connect()
  const messages = Array.from({ length: 10 }, () => ({ value: 'x'.repeat(1_000) }))
  let requests = 0
  let isOver = false
  const sender = async () => {
    for (; !isOver; requests++) await producer.send({ topic: 'payments', messages })
  }
  const senders = Array.from({ length: SENDERS }, sender)
  const cost = async () => {
    const [before, sent] = [processorMs(pid), requests]
    await wait(ROUND_MS)
    return (processorMs(pid) - before) / (requests - sent)
  }
  await wait(SETTLED_MS)
  const changes = []
  for (let round = 0; round < ROUNDS; round++) {
    const closedFirst = round % 2 === 0 ? await cost() : null
    const close = await openPage(http, PAGES[0])
    await wait(SETTLED_MS)
    const open = await cost()
    await close()
    changes.push(open / (closedFirst ?? (await cost())) - 1)
  }
  isOver = true
  await Promise.all(senders)
  await producer.disconnect()
  const percents = changes.map(change => `${(change * 100).toFixed(1)} %`).join(', ')
  console.log(`processor time of a produce request with page ${PAGES[0]} open: ${percents}`)
}
