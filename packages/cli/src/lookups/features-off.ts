// Explains features of the cluster that are off, for `weir doctor` and `weir queues create`.
import { type Cluster, describeFeatures } from '@weir/client'

const NEEDED = [
  { name: 'share.version', level: 2, effect: 'queues and share groups do not work' },
  { name: 'streams.version', level: 1, effect: 'streams groups do not work' },
  { name: 'transaction.version', level: 2, effect: 'transactions use the older protocol' },
] as const

export interface FeatureOff {
  readonly name: string
  readonly problem: string
  readonly advice: string
}

export async function featuresOff(cluster: Cluster): Promise<FeatureOff[]> {
  const { features } = await describeFeatures(cluster)
  const isOn = (name: string) =>
    features.some(each => each.name === name && each.finalizedVersion > 0)
  return NEEDED.filter(({ name }) => !isOn(name)).map(({ name, level, effect }) => ({
    name,
    problem: `the feature ${name} is off, so ${effect}`,
    advice: `After an upgrade, the feature is enabled once all brokers and controllers run the new version; the broker logs name the nodes that do not. If an operator set the feature levels, run 'kafka-features --bootstrap-server HOST:PORT upgrade --feature ${name}=${level}'.`,
  }))
}
