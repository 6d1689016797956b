export { ConsoleSource, consoleSites } from './console-site.ts'
export type { SchemaBook } from './schemas/schemas.ts'
export { answerConsoles, consoleOf, showSchemas } from './web-console.ts'
