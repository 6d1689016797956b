// JAAS configurations as people have them in sasl.jaas.config:
//   org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";
// Nothing of the JVM is loaded: the last part of the module's name says which options to expect.

export interface JaasConfig {
  /** The class name without its package, such as PlainLoginModule. */
  readonly module: string
  readonly options: ReadonlyMap<string, string>
}

const TOKEN = /\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s=;"']+)|([=;]))/y
/**
 * The token for an equals sign. It differs from all text in a configuration, since a password may
 * be '='.
 */
const EQUALS = '\0='
const END = '\0;'
const FLAGS = new Set(['required', 'requisite', 'sufficient', 'optional'])

/**
 * Parses a configuration. Throws an Error that does not repeat the text, which contains passwords.
 */
export function parseJaas(text: string): JaasConfig {
  const tokens = tokensOf(text.trim())
  const [name = '', flag = ''] = tokens
  if (tokens.at(-1) !== END) throw new Error('a JAAS configuration must end with a semicolon')
  if (tokens.indexOf(END) !== tokens.length - 1) {
    throw new Error('a JAAS configuration must have exactly one login module')
  }
  if (name === END || !FLAGS.has(flag.toLowerCase())) {
    throw new Error("a JAAS configuration must begin with a login module and the word 'required'")
  }
  const options = new Map<string, string>()
  for (let at = 2; at < tokens.length - 1; at += 3) {
    const [key = '', equals, value] = tokens.slice(at, at + 3)
    if (equals !== EQUALS || value === undefined || value.startsWith('\0')) {
      throw new Error(`option ${(at - 2) / 3 + 1} of a JAAS configuration is not name="value"`)
    }
    options.set(key, value)
  }
  return { module: name.slice(name.lastIndexOf('.') + 1), options }
}

function tokensOf(text: string): string[] {
  const tokens: string[] = []
  TOKEN.lastIndex = 0
  while (TOKEN.lastIndex < text.length) {
    const match = TOKEN.exec(text)
    if (match === null) throw new Error('the JAAS configuration has an unclosed quote')
    const [, double, single, word, sign] = match
    if (sign !== undefined) tokens.push(sign === '=' ? EQUALS : END)
    else tokens.push(word ?? (double ?? single ?? '').replace(/\\(.)/g, '$1'))
  }
  return tokens
}

/** The users of a server's PlainLoginModule: `user_NAME="password"`. */
export function plainUsers({ options }: JaasConfig): Map<string, string> {
  const users = new Map<string, string>()
  for (const [key, value] of options) {
    if (key.startsWith('user_')) users.set(key.slice('user_'.length), value)
  }
  return users
}

export function jaasText(module: string, options: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(options).map(([key, value]) => {
    const escaped = value.replace(/["\\]/g, '\\$&')
    return ` ${key}="${escaped}"`
  })
  return `${module} required${pairs.join('')};`
}
