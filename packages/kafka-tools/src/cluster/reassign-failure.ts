// Errors that kafka-reassign-partitions raises itself, in the form of the Java tool.
import { ToolError } from '../parsing/option-parser.ts'

export function failure(message: string): ToolError {
  return new ToolError(
    `Error: ${message}\norg.apache.kafka.tools.AdminCommandFailedException: ${message}`,
    { stream: 'stdout' },
  )
}
