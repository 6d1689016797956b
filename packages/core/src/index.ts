export { AssertionError, assert, unreachable } from './assert.ts'
export { BufferPool } from './buffer-pool.ts'
export { type CivilDate, dateOfDays, daysOfDate } from './civil-date.ts'
export {
  editDistance,
  nearestName,
  parseSetting,
  type RowOf,
  SETTING_TYPES,
  type SettingRow,
  type SettingType,
  type SettingValue,
  splitList,
  type UpdateMode,
  type ValueOf,
} from './config-table.ts'
export { type Deadline, DeadlineQueue } from './deadline-queue.ts'
export type {
  ClientTls,
  Clock,
  ConnectOptions,
  Disk,
  DiskEntry,
  DiskFile,
  DiskLock,
  DiskStat,
  Env,
  FetchRequest,
  FetchResponse,
  Listener,
  ListenOptions,
  LogFields,
  Logger,
  Net,
  Random,
  ServerTls,
  Socket,
  SocketHandlers,
  Timer,
  TlsOptions,
  TlsVersion,
  WorkerContext,
  WorkerJob,
  Workers,
} from './env.ts'
export { DiskError, errorMessage, isOutOfSpace, NetError, OperatorError } from './errors.ts'
export { FewAtOnce } from './few-at-once.ts'
export { scaledToHeap } from './heap-limits.ts'
export { hostBeforePort, isLoopback, isWildcard } from './host.ts'
export { basicCredentials, type Credentials } from './http/basic.ts'
export { FrontDoor, refusalText, type SiteRule } from './http/front-door.ts'
export {
  type BodyLimits,
  HttpError,
  type HttpListener,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  type JsonLimits,
  textOfBody,
  textResponse,
} from './http/http.ts'
export { JsonDepthError, JsonMeter } from './http/json-meter.ts'
export { MEMORY_PER_BODY_BYTE, type MemoryClaim } from './http/memory-budget.ts'
export { findRoute, pathSegments, routesOf } from './http/routes.ts'
export { LogThrottle } from './log-throttle.ts'
export { heapBudget, MemoryAccount, MemoryBudget, shortText, textBytes } from './memory-budget.ts'
export { ownTurn } from './own-turn.ts'
export { type RoundOptions, Rounds } from './rounds.ts'
export {
  type DecodedText,
  decodeText,
  detectEncoding,
  noUtf8,
  type TextEncoding,
} from './text-decoding.ts'
export { randomUuid, ZERO_UUID } from './uuid.ts'
export { defineWorkerJob } from './worker-jobs.ts'
