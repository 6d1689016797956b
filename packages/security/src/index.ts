export {
  type Acl,
  type AclOperation,
  aclProblem,
  CLUSTER_NAME,
  describeAcl,
  nameOfCode,
  OPERATIONS,
  OPERATIONS_BY_TYPE,
  PATTERN_TYPES,
  type PatternType,
  PERMISSIONS,
  type Permission,
  RESOURCE_TYPES,
  type ResourceType,
  WILDCARD,
} from './acl/acl.ts'
export {
  aclOfCodes,
  codesOfEntry,
  codesOfFilter,
  codesOfPattern,
  filterOfCodes,
} from './acl/acl-codes.ts'
export { type AclFilter, ANY_ACL, matchesFilter } from './acl/acl-filter.ts'
export { AclSet } from './acl/acl-set.ts'
export { canonicalAddress, isAddress } from './acl/address.ts'
export {
  type AclPolicy,
  type Decision,
  decide,
  decideAny,
  type Question,
  Subject,
} from './acl/decision.ts'
export {
  isTokenExpired,
  newTokenTimes,
  renewedExpiryMs,
  type TokenLimits,
  tokenHmac,
} from './login/delegation-token.ts'
export { subjectOf } from './login/distinguished-name.ts'
export { hash, hmac, isSameSecret } from './login/hashes.ts'
export { type JaasConfig, jaasText, parseJaas, plainUsers } from './login/jaas.ts'
export { type LoggedIn, type LoginStep, REFUSED, refused } from './login/login-step.ts'
export { MappingRules } from './login/mapping-rules.ts'
export {
  INVALID_TOKEN,
  oauthMessage,
  parseOAuthMessage,
  REFUSAL_ACKNOWLEDGED,
} from './login/oauth-bearer.ts'
export { plainMessage, plainStep } from './login/plain.ts'
export {
  credentialOfPassword,
  credentialOfSaltedPassword,
  isScramMechanism,
  MAX_ITERATIONS,
  MIN_ITERATIONS,
  SCRAM_MECHANISM_CODES,
  type ScramCredential,
  type ScramMechanism,
  saltPassword,
} from './login/scram.ts'
export { ScramClient } from './login/scram-client.ts'
export { type ScramAccount, ScramServer } from './login/scram-server.ts'
export {
  ENTITY_TYPES,
  type EntityType,
  entityProblem,
  type QuotaEntity,
  type QuotaKey,
  quotaKeyProblem,
  quotaProblem,
} from './quota/quota-entity.ts'
export { type QuotaScope, QuotaTable } from './quota/quota-table.ts'
export { RateBudget } from './quota/rate-budget.ts'
export { createAuthority, createCertificate } from './stores/certificates.ts'
export {
  type KeyPair,
  keyPairOfPem,
  readKeyStore,
  readTrustStore,
  type StorePasswords,
} from './stores/key-store.ts'
export {
  certificateHosts,
  certificateTimes,
  isCertificateFor,
  renewalProblem,
} from './stores/renewal.ts'
