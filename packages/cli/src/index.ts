export { runCli, runCliProcess } from './cli.ts'
export {
  type Command,
  defineCommand,
} from './command.ts'
export { loginSource } from './connection/login-source.ts'
export { CommandError, UsageError } from './errors.ts'
export type { CliIo } from './io/io.ts'
