// What the controller takes from the node's settings. Most are read when they matter, since they may
// change while it runs.

import type { ControllerOptions } from '@weir/controller'
import type { Env } from '@weir/core'
import { settingRules } from '@weir/settings'
import { metadataBudget, partitionBudget } from '../limits/heap-shares.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'

/** `settings` is called later only: the node's settings are made with the controller's metadata. */
export function controllerOptions(
  env: Env,
  nodeId: number,
  settings: () => NodeSettings,
): ControllerOptions {
  const { random, clock } = env
  return {
    nodeId,
    newUuid: () => random.uuid(),
    randomBelow: limit => random.below(limit),
    topicDefaults: () => ({
      partitionCount: settings().get('num.partitions'),
      replicationFactor: settings().get('default.replication.factor'),
    }),
    configRules: settingRules(() => settings().current),
    newMemoryBudget: () => metadataBudget(env),
    newPartitionBudget: () => partitionBudget(env),
    sessionTimeoutMs: () => settings().get('broker.session.timeout.ms'),
    tokens: () => ({
      secretKey: settings().get('delegation.token.secret.key'),
      limits: {
        maxLifetimeMs: settings().get('delegation.token.max.lifetime.ms'),
        expiryTimeMs: settings().get('delegation.token.expiry.time.ms'),
      },
      checkIntervalMs: settings().get('delegation.token.expiry.check.interval.ms'),
      nowMs: clock.nowMs(),
    }),
    leaderRebalance: () => ({
      enabled: settings().get('auto.leader.rebalance.enable'),
      intervalMs: settings().get('leader.imbalance.check.interval.seconds') * 1000,
    }),
  }
}
