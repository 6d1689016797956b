import { incrementalAlterConfigsApi } from '../../packages/protocol/dist/index.js'
import { longId } from './lib/groups.mjs'
import { callNode, expectErrors, tally } from './lib/kafka.mjs'

export const title = 'settings for 10,000 groups with ids of 32 KB'

const GROUP_RESOURCE = 32

export async function flood(node, count) {
  const alter = async index => {
    const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: longId(index), configs }]
    const { responses } = await callNode(node, incrementalAlterConfigsApi, {
      resources,
      validateOnly: false,
    })
    return responses[0].errorCode
  }
  return await tally(count, alter, 4)
}

export const run = async node => expectErrors(await flood(node, 10_000), 'NONE', 'POLICY_VIOLATION')
