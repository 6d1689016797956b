export { addAcls } from './acls.ts'
export { Admin } from './admin.ts'
export { BenchError } from './bench-error.ts'
export {
  type ClientFigures,
  clientResult,
  javaConsumerFigures,
  javaProducerFigures,
  librdkafkaFigures,
} from './client-figures.ts'
export {
  formatRatio,
  leaderOf,
  MIN_ROUNDS,
  MIN_WARMUP_SECONDS,
  publishProblems,
  ratioOf,
} from './comparison.ts'
export { connect, parseBootstrap } from './connect.ts'
export { CrashRestartTrial } from './crash-restart.ts'
export {
  committedOffsets,
  GroupLoad,
  type GroupLoadOptions,
  type GroupProtocol,
} from './groups/group-load.ts'
export type { LoadObserver, MemberCommit } from './groups/member-load.ts'
export {
  BAD_PEERS,
  type BadPeerKind,
  BadPeers,
  type BadPeersOptions,
} from './isolation/bad-peers.ts'
export { type Disturbed, type IsolationBroker, IsolationRun } from './isolation/isolation.ts'
export { machineLoad, sampleMachine } from './machine-load.ts'
export { localPageCache } from './page-cache.ts'
export { readUsage, type Usage } from './process-usage.ts'
export { formatReport } from './report.ts'
export { medianOf, resultOf, resultOfTime, type ScenarioResult } from './results.ts'
export { type BenchResult, benchResult, runRounds } from './rounds.ts'
export {
  ACL_TARGET,
  type BenchOptions,
  type BenchReport,
  runBench,
} from './run-bench.ts'
export type { BenchTarget } from './scenario-run.ts'
export { SCENARIOS, type Scenario, scenarioByName } from './scenarios.ts'
export { type LaunchedBroker, timeStart, untilAnswering } from './start-time.ts'
