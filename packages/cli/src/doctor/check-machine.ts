// Checks the limits of the machine and the process that matter for a broker.
import { openFileLimit } from '@weir/core/node'
import { doubtful, type Finding, good } from './finding.ts'

const ENOUGH_FILES = 65_536

export function checkMachine(): Finding[] {
  const findings: Finding[] = []
  const openFiles = openFileLimit()
  if (Number.isFinite(openFiles)) {
    findings.push(
      openFiles >= ENOUGH_FILES
        ? good(`the limit of open files is ${openFiles}`)
        : doubtful(
            `the limit of open files is only ${openFiles}`,
            `Each connection and open segment uses one. Run 'ulimit -n ${ENOUGH_FILES}' before starting the node.`,
          ),
    )
  }
  const year = new Date().getFullYear()
  if (year < 2024) {
    findings.push(
      doubtful(
        `the system clock is set to ${year}`,
        'Correct the clock, because retention and timestamps depend on it.',
      ),
    )
  }
  return findings
}
