// `npx tap` runs this first (.taprc), so that the tests see the current sources. tap ignores `disable-coverage` for
// this script and fails unless all of it is covered. So the build runs in another process, without coverage.
import { spawnSync } from 'node:child_process'

const env = { ...process.env, _TAPJS_PROCESSINFO_COVERAGE_: '0' }
const args = ['scripts/prepare.mjs', '--installed']
process.exitCode = spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status
