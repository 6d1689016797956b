// How commands find the schema registry.
import type { Options } from 'yargs'
import type { ConnectArguments } from '../connection/connect.ts'

export const registryOption = {
  registry: {
    type: 'string',
    describe: 'The URL of the schema registry, such as http://HOST:PORT (or WEIR_REGISTRY)',
    defaultDescription: 'port 8080 of the first broker',
    requiresArg: true,
  },
} as const satisfies Record<string, Options>

export interface RegistryArguments extends ConnectArguments {
  readonly registry?: string | undefined
}
