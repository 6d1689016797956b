export type { Allows, Question } from './access/subject-rights.ts'
export type { ClientPlace, UserAccess } from './access/users.ts'
export { Gateway, type GatewayOptions } from './gateway.ts'
