import type net from 'node:net'
import t from 'tap'
import { TlsWrites } from './tls-writes.ts'

/** Reads each buffer only when its write completes, as a socket may. */
function slowSocket() {
  const writes: Buffer[] = []
  const pending: (() => void)[] = []
  const socket = {
    destroyed: false,
    hasEnded: false,
    write(buffer: Buffer, done: () => void): void {
      pending.push(() => {
        writes.push(Buffer.from(buffer))
        done()
      })
    },
    end(): void {
      socket.hasEnded = true
    },
  }
  const drain = (): void => {
    while (pending.length > 0) pending.shift()?.()
  }
  return { socket, writes, drain, tls: new TlsWrites(socket as unknown as net.Socket) }
}

/** A header and the records for each partition. */
function response(partitionCount: number, recordBytes: number, fill: number): Buffer[] {
  return Array.from({ length: 2 * partitionCount }, (_, index) =>
    Buffer.alloc(index % 2 === 0 ? 40 : recordBytes, fill + index),
  )
}

t.test('a response of 50 partitions takes two writes, not a hundred', async t => {
  const { tls, writes, drain } = slowSocket()
  const chunks = response(50, 20_000, 1)
  tls.write(chunks, () => undefined)
  drain()
  t.equal(writes.length, 2)
  t.ok(Buffer.concat(writes).equals(Buffer.concat(chunks)))
})

t.test('connections that wait together do not share the memory of their writes', async t => {
  const peers = [1, 101].map(fill => ({ ...slowSocket(), chunks: response(5, 20_000, fill) }))
  for (const { tls, chunks } of peers) tls.write(chunks, () => undefined)
  for (const { drain, writes, chunks } of peers) {
    drain()
    t.ok(Buffer.concat(writes).equals(Buffer.concat(chunks)))
  }
})

t.test('each write is confirmed when all of it is sent, and the end comes last', async t => {
  const { tls, socket, writes, drain } = slowSocket()
  const responses = [response(1, 3_000_000, 1), [], response(3, 200_000, 21)]
  const confirmed: number[] = []
  let bytes = 0
  responses.forEach((chunks, index) => {
    bytes += Buffer.concat(chunks).length
    const endBytes = bytes
    tls.write(chunks, () => {
      t.ok(Buffer.concat(writes).length >= endBytes)
      confirmed.push(index)
    })
  })
  tls.end()
  t.notOk(socket.hasEnded)
  drain()
  t.same(confirmed, [0, 1, 2])
  t.ok(socket.hasEnded)
  t.ok(writes.every(write => write.length <= 512 * 1024))
  t.ok(Buffer.concat(writes).equals(Buffer.concat(responses.flat())))
})
