import net from 'node:net'
import { apiVersionsApi, encodeRequestFrame } from '../../packages/protocol/dist/index.js'

export const title = '8,000 connections whose client ids and software names have 32 KB'

const LONG = 'x'.repeat(32_000)

export async function run({ bootstrap }) {
  const [host, port] = bootstrap.split(':')
  const header = { version: 3, correlationId: 1, clientId: LONG }
  const body = { clientSoftwareName: LONG, clientSoftwareVersion: LONG }
  const frame = Buffer.concat([encodeRequestFrame(apiVersionsApi, header, body)].flat())
  const served = []
  for (let index = 0; index < 8_000; index++) {
    await new Promise(resolve => {
      const socket = net.connect(Number(port), host, () => socket.write(frame))
      socket.once('data', () => resolve(served.push(socket)))
      socket.on('error', resolve).on('close', resolve)
    })
  }
  for (const socket of served) socket.destroy()
  if (served.length < 100) throw new Error(`only ${served.length} connections were served`)
  return `${served.length} were served`
}
