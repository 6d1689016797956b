// The name patterns of the Java tools: regular expressions separated by commas, matched against whole names.
import { createRequire } from 'node:module'
import { createContext, Script } from 'node:vm'
import { ToolError } from './option-parser.ts'

/** @limit Command line | Time to match one name against a pattern with look-around or back references | ms | The tool ends with an error. Other patterns are matched in linear time. */
export const MAX_MATCH_MS = 1_000

export interface NamePattern {
  test(name: string): boolean
}

/** Uses RE2, as the broker does, unless the pattern needs backtracking. Throws ToolError. */
export function namePattern(text: string): NamePattern {
  const cleaned = text.replaceAll(/["'\s]/g, '').replaceAll(',', '|')
  // The library is large, and most runs have no pattern.
  const re2 = createRequire(import.meta.url)('re2js') as typeof import('re2js')
  try {
    const pattern = re2.RE2JS.compile(cleaned)
    return { test: name => pattern.matches(name) }
  } catch (error) {
    if (!(error instanceof re2.RE2JSSyntaxException)) throw error
    return backtrackingPattern(text, cleaned)
  }
}

function backtrackingPattern(text: string, cleaned: string): NamePattern {
  let pattern: RegExp
  try {
    pattern = new RegExp(`^(?:${cleaned})$`)
  } catch {
    throw new ToolError(`${text} is an invalid regex.`)
  }
  // Only a script can be stopped in the middle of a match.
  const script = new Script('pattern.test(name)')
  const context = createContext({ pattern, name: '' })
  return {
    test(name) {
      context['name'] = name
      try {
        return script.runInContext(context, { timeout: MAX_MATCH_MS }) === true
      } catch (error) {
        const message = `Matching ${text} against ${name} takes more than ${MAX_MATCH_MS} ms. Write the pattern without look-around and back references.`
        throw new ToolError(message, { cause: error })
      }
    },
  }
}
