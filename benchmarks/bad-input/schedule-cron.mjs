import { setTimeout as sleep } from 'node:timers/promises'
import { Producer } from '@weir/client'
import { ask } from './lib/http.mjs'

export const title =
  '20,000 cron records that all differ, in all time zones, then 30,000 keys of 10 KB'

export async function prepare({ createTopic, url }) {
  await createTopic('target')
  const configs = new Map([
    ['weir.schedule.to', 'target'],
    ['cleanup.policy', 'compact'],
  ])
  await createTopic('later', { configs })
  await ask(`${url}/metrics`)
}

export async function run({ cluster, url }) {
  const producer = new Producer(cluster, { lingerMs: 200, batchBytes: 900_000 })
  const zones = Intl.supportedValuesOf('timeZone')
  const send = (key, headers) => {
    const list = Object.entries(headers).map(([name, text]) => ({
      key: name,
      value: Buffer.from(text),
    }))
    return producer.send({
      topic: 'later',
      key: Buffer.from(key),
      value: Buffer.from('v'),
      headers: list,
    })
  }
  const cron = index => ({
    'weir-cron': `${index % 60} ${index % 23} ${1 + (index % 28)} ${1 + (index % 11)} *`,
    'weir-time-zone': zones[index % zones.length],
  })
  await Promise.all(Array.from({ length: 20_000 }, (_, index) => send(`c${index}`, cron(index))))
  for (let round = 0; round < 100; round++) {
    const keys = Array.from({ length: 300 }, (_, index) => `${round}-${index}`.padEnd(10_000, 'k'))
    await Promise.all(keys.map(key => send(key, { 'weir-delay-ms': '86400000' })))
  }
  for (let tries = 0; tries < 300; tries++) {
    const { text } = await ask(`${url}/metrics`)
    if (/^weir_schedule_records_waiting\S* 50000$/m.test(text)) return
    await sleep(100)
  }
  throw new Error('the records do not all wait')
}
