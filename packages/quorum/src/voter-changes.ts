// Adds, moves and removes voters at run time, at the request of an operator or of the voter itself.
// The leader makes one change at a time; each resolves when it is in force or has failed.

import type { Env } from '@weir/core'
import type { ConfigChange, Member, Membership } from '@weir/raft'
import type { RaftDriver } from './raft-driver.ts'

export type VoterChangeOutcome =
  | { readonly kind: 'done' }
  | {
      readonly kind: 'refused'
      readonly reason: 'not-leader' | 'invalid' | 'timeout'
      /** Meant for an operator. */
      readonly message: string
    }

const RETRY_MS = 50

export class VoterChanges {
  readonly #env: Env
  readonly #driver: RaftDriver
  /** The directory that a node was last seen with; empty if it was never seen. */
  readonly #directoryOf: (id: number) => string

  constructor(env: Env, driver: RaftDriver, directoryOf: (id: number) => string) {
    this.#env = env
    this.#driver = driver
    this.#directoryOf = directoryOf
  }

  /**
   * Makes a node a voter that already follows the log as an observer or learner. Waits for it to
   * catch up, unless `awaitsCommit` is false: then it resolves as soon as the leader has begun.
   * Succeeds at once if it is a voter with this directory already.
   */
  addVoter(member: Member, timeoutMs: number, awaitsCommit = true): Promise<VoterChangeOutcome> {
    return this.#change({
      timeoutMs,
      awaitsCommit,
      changes: [{ kind: 'add-voter', member }],
      isDone: ({ voters, members, outgoingVoters }) =>
        voters.includes(member.id) &&
        outgoingVoters.length === 0 &&
        members.some(one => one.id === member.id && one.directoryId === member.directoryId),
      waitsFor: `node ${member.id} to follow the log: is it running, with this cluster's voters?`,
    })
  }

  /**
   * Removes a voter or learner. If its directory is given, the same disk can never come back. The
   * leader may remove itself; another one is elected then.
   */
  removeVoter(id: number, directoryId: string, timeoutMs: number): Promise<VoterChangeOutcome> {
    const actual = this.directoryOf(id)
    if (directoryId !== '' && actual !== '' && directoryId !== actual)
      return Promise.resolve({
        kind: 'refused',
        reason: 'invalid',
        message: `node ${id} has the directory ${actual}, not ${directoryId}`,
      })
    const member = { id, directoryId: actual || directoryId, address: '' }
    return this.#change({
      timeoutMs,
      changes: [{ kind: 'remove', member }],
      isDone: ({ members }) => !members.some(one => one.id === id),
      waitsFor: 'a majority to commit the change',
    })
  }

  /**
   * Changes the address of a voter. The caller has checked that it is a voter with this directory.
   */
  moveVoter(id: number, address: string, timeoutMs: number): Promise<VoterChangeOutcome> {
    const hasMoved = ({ members }: Membership) =>
      members.some(one => one.id === id && one.address === address)
    if (hasMoved(this.#driver.membership)) return Promise.resolve({ kind: 'done' })
    const member = { id, directoryId: '', address }
    return this.#change({
      timeoutMs,
      changes: [{ kind: 'add-voter', member }],
      isDone: hasMoved,
      waitsFor: 'a majority to commit the change',
    })
  }

  /** The directory of a member; empty if unknown. */
  directoryOf(id: number): string {
    const known = this.#driver.membership.members.find(one => one.id === id)
    return known?.directoryId || this.#directoryOf(id)
  }

  /** Proposes the change until it is accepted, then waits until it is in force. */
  async #change(wanted: {
    readonly timeoutMs: number
    /** False: resolves as soon as the leader has the change in its log. True by default. */
    readonly awaitsCommit?: boolean
    readonly changes: ConfigChange['changes']
    readonly isDone: (membership: Membership) => boolean
    readonly waitsFor: string
  }): Promise<VoterChangeOutcome> {
    const { clock } = this.#env
    const deadlineMs = clock.monotonicMs() + wanted.timeoutMs
    let isProposed = false
    const { term } = this.#driver.leadership
    for (;;) {
      if (isProposed && wanted.isDone(this.#driver.membership)) return { kind: 'done' }
      if (!isProposed) {
        const refusal = this.#propose({ changes: wanted.changes })
        if (refusal === 'taken') isProposed = true
        else if (refusal !== 'again') return refusal
      }
      if (isProposed && wanted.awaitsCommit === false) return { kind: 'done' }
      // Another leader may still commit the change, and can be asked about it.
      const { leadership } = this.#driver
      if (isProposed && leadership.term !== term)
        return {
          kind: 'refused',
          reason: 'not-leader',
          message: 'the leader changed during the request',
        }
      if (clock.monotonicMs() >= deadlineMs)
        return {
          kind: 'refused',
          reason: 'timeout',
          message: `timed out after ${wanted.timeoutMs} ms while waiting for ${wanted.waitsFor}`,
        }
      await clock.sleep(RETRY_MS)
    }
  }

  #propose(change: ConfigChange): 'taken' | 'again' | VoterChangeOutcome {
    const outcome = this.#driver.proposeChange(change)
    if (outcome.kind === 'appended') return 'taken'
    switch (outcome.reason) {
      case 'not-leader':
      case 'transferring':
        return { kind: 'refused', reason: 'not-leader', message: 'this node is not the leader' }
      case 'invalid-change': {
        const message = this.#driver.changeRefusal(change) ?? 'the membership has changed'
        return { kind: 'refused', reason: 'invalid', message }
      }
      default:
        return 'again'
    }
  }
}
