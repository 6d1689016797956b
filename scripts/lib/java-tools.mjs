// Kafka's command-line tools in one JVM that stays, so that a call takes milliseconds instead of seconds.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'

const SERVER = fileURLToPath(new URL('./ToolServer.java', import.meta.url))

export class JavaTools {
  #child
  #answers

  /** `flags` are those of the JVM, with the class path. */
  constructor(flags) {
    this.#child = spawn('java', ['-Djava.security.manager=allow', ...flags, SERVER], {
      stdio: ['pipe', 'pipe', 'ignore'],
    })
    this.#answers = createInterface({ input: this.#child.stdout })
  }

  /** One call at a time. */
  async run(main, args, stdin = '') {
    const started = performance.now()
    const answer = once(this.#answers, 'line')
    const ended = once(this.#child, 'exit').then(([code]) => {
      throw new Error(`the JVM of the tools ended with ${code}`)
    })
    this.#child.stdin.write(`${JSON.stringify({ main, args, stdin })}\n`)
    const [line] = await Promise.race([answer, ended])
    ended.catch(() => {})
    return { ...JSON.parse(line), ms: Math.round(performance.now() - started) }
  }

  close() {
    this.#child.stdin.end()
  }
}
