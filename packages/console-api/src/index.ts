export { consoleSites } from './console-site.ts'
export { WebConsole } from './web-console.ts'
