// Loaded before each test file (.taprc). tap follows every promise through an async hook, to know which test an
// uncaught error belongs to; simulated clusters make so many promises that this took up to a quarter of their time.
// Without the hook an uncaught error still fails its file, with its stack.

/* c8 ignore start -- tap measures this file when it runs tap-build.mjs. */
import hooks from 'node:async_hooks'
import { register, syncBuiltinESMExports } from 'node:module'

const { createHook } = hooks
const follows = ({ init, destroy }) => init !== undefined && destroy !== undefined
hooks.createHook = callbacks => createHook(follows(callbacks) ? {} : callbacks)
syncBuiltinESMExports()

if (process.argv[1]?.endsWith('.test.ts')) register('./built-tests.mjs', import.meta.url)
/* c8 ignore stop */
