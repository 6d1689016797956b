// Rules of docs/internals/invariants.md, broken on purpose one at a time, to check that the cluster
// simulation notices (docs/internals/simulation.md).

import { CONTROLLER_BUGS } from './planted-controller-bugs.ts'
import { REPLICATION_BUGS } from './planted-replication-bugs.ts'
import { SHARE_BUGS } from './planted-share-bugs.ts'
import type { PlantedClusterBug } from './planting.ts'

export type { PlantedClusterBug } from './planting.ts'

const ruleOf = ({ rule }: PlantedClusterBug) => Number(rule.slice(1))

/** Ordered by rule. */
export const PLANTED_CLUSTER_BUGS: readonly PlantedClusterBug[] = [
  ...REPLICATION_BUGS,
  ...CONTROLLER_BUGS,
  ...SHARE_BUGS,
].sort((a, b) => ruleOf(a) - ruleOf(b))
