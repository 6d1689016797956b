import type { PlantedClusterBug } from '../cluster/planting.ts'
export const COMBINED_BUGS: readonly PlantedClusterBug[] = []
