// npm passes a signal to its shell, which ends without the program that it runs. A node that was started by
// `npm start` would go on without npm, with its port and data directory in use.
const LOOK_EVERY_MS = 500

if (process.env.npm_lifecycle_event === 'start') {
  const parent = process.ppid
  const timer = setInterval(() => {
    if (process.ppid === parent) return
    clearInterval(timer)
    process.kill(process.pid, 'SIGTERM')
  }, LOOK_EVERY_MS)
  timer.unref()
}
