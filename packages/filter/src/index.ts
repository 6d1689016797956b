export { type Filter, FilterError, literalsOf, parseFilter } from './filter.ts'
export { maskRecord } from './mask.ts'
export { matches } from './match.ts'
