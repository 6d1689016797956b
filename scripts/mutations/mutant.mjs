// Loaded before a program by `mutate.mjs`: one module of the build is replaced on its way into Node,
// on every thread and in every child process. The build itself stays as it is.
import { register } from 'node:module'

const hooks = `
import { readFileSync } from 'node:fs'
const { url, path } = JSON.parse(process.env.WEIR_MUTANT)
export async function load(asked, context, next) {
  if (asked !== url) return next(asked, context)
  return { format: 'module', source: readFileSync(path, 'utf8'), shortCircuit: true }
}`
register(`data:text/javascript,${encodeURIComponent(hooks)}`)
