/** The pages that this node serves: others are not in the menu. */
export const FEATURES: readonly string[] = [
  'overview',
  'topics',
  'groups',
  'queues',
  'dead-letters',
  'schemas',
  'clients',
  'access',
  'nodes',
  'changes',
  'search',
]
