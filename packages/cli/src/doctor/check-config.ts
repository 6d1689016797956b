// Checks whether a node would start with this settings file.
import { errorMessage, OperatorError } from '@weir/core'
import { readTextFile } from '@weir/core/node'
import {
  type BrokerSettings,
  dataDirectories,
  exposureProblems,
  loadSettings,
  nodeListeners,
} from '@weir/settings'
import { loginSource } from '../connection/login-source.ts'
import { checkCertificates } from './check-certificates.ts'
import { refusedDirectories } from './check-data.ts'
import { bad, doubtful, type Finding, good } from './finding.ts'

/** The addresses for clients, if the node serves any. */
function addresses(settings: BrokerSettings): string {
  const { clients, controller } = nodeListeners(settings)
  const [who, listeners] = clients.length > 0 ? ['clients', clients] : ['controllers', [controller]]
  const shown = listeners.flatMap(each =>
    each ? [`${each.name}://${each.host}:${each.port}`] : [],
  )
  return `${who} at ${shown.join(', ')}`
}

export async function checkConfigFile(
  path: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Finding[]> {
  let text: string
  try {
    text = readTextFile(path, { isProperties: true })
  } catch (error) {
    return [bad(errorMessage(error), 'Correct the file, its name or its permissions.')]
  }
  try {
    const { settings, warnings, notes } = loadSettings({
      ...loginSource(environment),
      file: { name: path, text },
      environment,
    })
    return [
      good(`${path} is valid: node ${settings.get('node.id')}, ${addresses(settings)}`),
      good(`its data is in ${dataDirectories(settings).join(', ')}`),
      ...refusedDirectories(dataDirectories(settings)),
      ...(await checkCertificates(settings)),
      ...notes.map(good),
      ...warnings.map(warning => doubtful(warning, '')),
      ...exposureProblems(settings).map(({ what, advice }) => doubtful(what, advice)),
    ]
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error
    return error.message
      .split('\n')
      .map(line => bad(line, "'weir configs explain NAME' shows the valid values of a setting."))
  }
}
