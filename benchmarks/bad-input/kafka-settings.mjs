import { incrementalAlterConfigsApi } from '../../packages/protocol/dist/index.js'
import { longId } from './lib/groups.mjs'
import { callNode, expectErrors, tally } from './lib/kafka.mjs'

export const title = 'settings for 10,000 groups with ids of 32 KB'

const GROUP_RESOURCE = 32

export async function run(node) {
  const alter = async index => {
    const configs = [{ name: 'weir.share.paused', configOperation: 0, value: 'true' }]
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: longId(index), configs }]
    const { responses } = await callNode(node, incrementalAlterConfigsApi, {
      resources,
      validateOnly: false,
    })
    return responses[0].errorCode
  }
  return expectErrors(await tally(10_000, alter, 4), 'NONE', 'POLICY_VIOLATION')
}
