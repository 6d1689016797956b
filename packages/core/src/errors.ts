// Errors that several packages use. Kafka's error codes are in the protocol package.

/** Explanations for operators, for system codes that few people know. */
const DISK_CODES: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'a part of this path is a file, not a directory',
  EEXIST: 'a file with this name already exists',
  EMFILE: "too many open files, raise 'ulimit -n'",
  EIO: 'the disk failed',
}

/** A failed disk call. `code` is the system's name: ENOENT, ENOSPC, EIO, ELOCKED ... */
export class DiskError extends Error {
  readonly code: string
  readonly path: string

  constructor(code: string, path: string, message: string, cause?: unknown) {
    const words = DISK_CODES[code]
    const why = words === undefined ? code : `${code}: ${words}`
    super(`${message}: ${path} (${why})`, cause === undefined ? undefined : { cause })
    this.name = 'DiskError'
    this.code = code
    this.path = path
  }
}

/** Whether the disk or a quota is full. That is temporary, and nothing is broken. */
export function isOutOfSpace(error: unknown): boolean {
  return error instanceof DiskError && OUT_OF_SPACE.has(error.code)
}

const OUT_OF_SPACE: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT', 'EFBIG'])

/** A failed network call. `code` is the system's name: ECONNREFUSED, EADDRINUSE, ETIMEDOUT ... */
export class NetError extends Error {
  readonly code: string

  constructor(code: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = 'NetError'
    this.code = code
  }
}

/**
 * A problem that the operator has to solve: one sentence that says what to do. Exit code 1, no
 * stack trace.
 */
export class OperatorError extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = 'OperatorError'
  }
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
