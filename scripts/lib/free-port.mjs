import net from 'node:net'

/** Below the ports that systems give to outgoing connections, which could take one before its server starts. */
const FIRST_PORT = 20_000
const PORT_COUNT = 9_000
const given = new Set()

function isFree(port) {
  return new Promise(resolve => {
    const server = net.createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

/** A port that is free now, as are the ports at the given distances above it. */
export async function freePort(...distances) {
  for (;;) {
    const port = FIRST_PORT + Math.floor(Math.random() * PORT_COUNT)
    const ports = [0, ...distances].map(distance => port + distance)
    if (ports.some(each => given.has(each))) continue
    for (const each of ports) given.add(each)
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return port
  }
}
