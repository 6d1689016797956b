import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import t from 'tap'
import { isOutOfSpace } from '../errors.ts'
import { diskError } from './disk-errors.ts'
import { lockDirectory } from './lock/directory-lock.ts'
import { NodeDisk } from './node-disk.ts'
import { DiskPace, DiskUse, NodeDiskFile } from './node-disk-file.ts'

function temporaryDirectory(test: { teardown(fn: () => void): void }): string {
  const path = mkdtempSync(`${tmpdir()}/weir-core-`)
  test.teardown(() => rmSync(path, { recursive: true, force: true }))
  return path
}

const disk = new NodeDisk()

t.test('a file is written at positions, small at once and large later, and read back', async t => {
  const path = `${temporaryDirectory(t)}/log`
  const file = await disk.open(path, 'write')
  t.equal(file.write([Buffer.from('hello '), Buffer.from('world')], 0), 11)
  const large = Buffer.alloc(1_000_000, 'x')
  const later = file.write([large], 11)
  t.ok(later instanceof Promise, 'a megabyte is not written on the event loop')
  t.equal(await later, 1_000_000)
  // At once, or later if the disk was slow just now.
  t.equal(await file.write([Buffer.from('W')], 6), 1, 'in the middle')
  t.equal(file.sizeSync(), 1_000_011)
  await file.sync()
  const target = Buffer.alloc(20, '.')
  t.equal(await file.read(target, 2, 5, 6), 5)
  t.equal(target.toString(), '..World.............')
  t.equal(file.readSync(target, 0, 20, 1_000_006), 5, 'a read at the end is short')
  t.equal(file.readSync(target, 0, 20, 1_000_011), 0)
  await file.truncate(5)
  await file.close()
  t.equal((await disk.readFile(path, 100)).toString(), 'hello')
  await t.rejects(disk.readFile(path, 4), { code: 'EFBIG' })
})

t.test('after a slow write the next ones leave the event loop, for longer each time', t => {
  const pace = new DiskPace()
  t.equal(pace.allowsSync(0), true)
  const pauses = [0, 1000, 2000, 3000].map(nowMs => {
    pace.note(30, nowMs)
    let until = nowMs
    while (!pace.allowsSync(until)) until++
    return until - nowMs
  })
  t.same(pauses, [5, 10, 20, 40])
  pace.note(0.01, 4000)
  t.equal(pace.allowsSync(4000), true)
  pace.note(30, 4000)
  t.equal(pace.allowsSync(4005), true)
  t.end()
})

t.test('only what was written lately is read on the event loop', async t => {
  const path = `${temporaryDirectory(t)}/log`
  writeFileSync(path, 'older')
  const use = new DiskUse(10)
  const file = new NodeDiskFile(path, openSync(path, 'r+'), use)
  const target = Buffer.alloc(10)
  const isAtOnce = async (position: number) => {
    const outcome = file.read(target, 0, 1, position)
    t.equal(await outcome, 1)
    return typeof outcome === 'number'
  }
  t.equal(await isAtOnce(0), false)
  await file.write([Buffer.from('newer')], 5)
  t.equal(await isAtOnce(4), false, 'before what was written')
  t.equal(await isAtOnce(5), true)
  use.movedBytes += 10
  t.equal(await isAtOnce(5), false, 'the page cache may have dropped it')
  await file.write([Buffer.from('!')], 10)
  t.equal(
    use.takeTurn(2 * 1024 * 1024 + 1, performance.now()),
    false,
    'a turn of the event loop has two megabytes at most',
  )
  use.reads.note(30, performance.now() + 60_000)
  t.equal(await isAtOnce(10), false, 'a read was slow just now')
  await file.close()
})

t.test('errors carry the name of the system and the path', async t => {
  const directory = temporaryDirectory(t)
  await t.rejects(disk.open(`${directory}/none`, 'read'), { name: 'DiskError', code: 'ENOENT' })
  t.throws(() => disk.openSync(`${directory}/a/b`, 'write'), { code: 'ENOENT' })
  await t.rejects(disk.readdir(`${directory}/none`), { code: 'ENOENT' })
  await disk.mkdir(`${directory}/full/inner`)
  await t.rejects(disk.rmdir(`${directory}/full`), { code: 'ENOTEMPTY' })
  t.equal(await disk.stat(`${directory}/none`), null)
})

t.test('an exceeded quota is reported as EDQUOT, which Node has no name for', async t => {
  const error = Object.assign(new Error('unknown'), { code: 'UNKNOWN', syscall: 'write' })
  const errno = process.platform === 'darwin' ? -69 : -122
  t.match(diskError({ ...error, errno }, '/data'), { code: 'EDQUOT', message: /quota is exceeded/ })
  t.ok(isOutOfSpace(diskError({ ...error, errno }, '/data')))
  t.match(diskError({ ...error, errno: -1234 }, '/data'), { code: 'UNKNOWN' })
})

t.test('directories are listed, renamed over and synced', async t => {
  const directory = temporaryDirectory(t)
  disk.mkdirSync(`${directory}/a/b`)
  writeFileSync(`${directory}/old`, 'old')
  writeFileSync(`${directory}/new`, 'new')
  await disk.rename(`${directory}/new`, `${directory}/old`)
  await disk.syncDir(directory)
  const entries = await disk.readdir(directory)
  t.same(
    entries.sort((x, y) => x.name.localeCompare(y.name)),
    [
      { name: 'a', isDirectory: true },
      { name: 'old', isDirectory: false },
    ],
  )
  t.equal((await disk.readFile(`${directory}/old`, 10)).toString(), 'new')
  t.match(await disk.stat(`${directory}/old`), { isDirectory: false, bytes: 3 })
  t.ok((await disk.freeBytes(directory)) > 0)
  t.ok((await disk.totalBytes(directory)) >= (await disk.freeBytes(directory)))
})

t.test('failing to create a directory is an error, whatever the file system reports', async t => {
  const directory = temporaryDirectory(t)
  writeFileSync(`${directory}/file`, '')
  await t.rejects(disk.mkdir(`${directory}/file/a`), { code: 'ENOTDIR' })
  await t.rejects(disk.mkdir(`${directory}/file`), { code: 'EEXIST' })
  t.throws(() => disk.mkdirSync(`${directory}/file`), { code: 'EEXIST' })
  await disk.mkdir(`${directory}/a/b/c/`)
  await disk.mkdir(`${directory}/a/b/c`)
  t.match(await disk.stat(`${directory}/a/b/c`), { isDirectory: true })
  // Node's own recursive mkdir never returns for this path.
  const isLinux = process.platform === 'linux'
  if (isLinux) await t.rejects(disk.mkdir('/proc/weir/data'), { code: 'ENOENT' })
})

const HOLDER = `
  const { lockDirectory } = await import(process.argv[1])
  await lockDirectory(process.argv[2])
  setInterval(() => {}, 1_000)
  process.stdout.write('locked')
`

t.test('a lock excludes other processes, names its owner and ends with kill -9', async t => {
  const directory = temporaryDirectory(t)
  const module = new URL('./lock/directory-lock.js', import.meta.url).href
  const args = ['--input-type=module', '-e', HOLDER, module, directory]
  const holder = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  t.teardown(() => holder.kill('SIGKILL'))
  await once(holder.stdout, 'data')
  await t.rejects(lockDirectory(directory), {
    code: 'ELOCKED',
    message: new RegExp(`process ${holder.pid}`),
  })
  holder.kill('SIGKILL')
  await once(holder, 'exit')
  const lock = await disk.lock(directory)
  await t.rejects(disk.lock(`${directory}/.`), { code: 'ELOCKED' })
  await lock.release()
  await (await disk.lock(directory)).release()
})
