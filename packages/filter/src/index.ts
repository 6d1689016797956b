export { type Filter, FilterError, literalsOf, parseFilter, quoted } from './filter.ts'
export { maskRecord } from './mask.ts'
export { matches } from './match.ts'
