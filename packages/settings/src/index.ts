export { BrokerSettings, brokerChangeProblem, isDefault } from './broker-settings.ts'
export {
  BROKER_AREAS,
  type BrokerKey,
  type BrokerValue,
  brokerRow,
  brokerRows,
  isBrokerKey,
} from './broker-table.ts'
export {
  connectionOverrides,
  consumerAssignors,
  headerNameOf,
  superUsers,
} from './checks.ts'
export {
  CONFIG_SOURCE_CODES,
  type ConfigEntry,
  type ConfigSynonym,
  settingTypeCode,
} from './config-entry.ts'
export { settingRules } from './config-rules.ts'
export { effectWarning } from './effect-warning.ts'
export { exposureProblems, hasOpenListener } from './exposure.ts'
export {
  allGroupRows,
  describeGroupConfig,
  type GroupKey,
  groupConfigProblem,
  groupRow,
  groupValue,
} from './group-settings.ts'
export {
  controllerListenerName,
  hasLogin,
  hasPasswords,
  hasTls,
  interBrokerListener,
  SERVED_MECHANISMS,
  securityProblems,
} from './listener-security.ts'
export {
  dataDirectories,
  httpListen,
  type ListenerAddress,
  type NodeListeners,
  nodeListeners,
  parseListener,
  parseVoter,
  quorumVoters,
  type SecurityProtocol,
  securityProtocolOf,
  type Voter,
} from './listeners.ts'
export { type LoadedSettings, loadSettings, type SettingSources } from './load.ts'
export { clientLoginOf, loginFileOf } from './login-file.ts'
export { type Property, parseProperties } from './properties.ts'
export {
  allTopicRows,
  describeTopicConfig,
  type SchemaRules,
  type SubjectStrategy,
  type TopicConfig,
  type TopicKey,
  topicConfig,
  topicConfigProblem,
  topicRow,
} from './topic-settings.ts'
