// One process for many test files, told by its parent which one is next: loading tap and the product
// again for each file took as long as running them. After the tests of a file one of the name `end`
// follows, so that the output of each is known by its place.
import { pathToFileURL } from 'node:url'
import t from 'tap'

const END_MS = 5_000

// tap ends a process that waits for nothing but its parent.
const waiting = setInterval(() => {}, 1_000_000)
process.on('disconnect', () => {
  clearInterval(waiting)
  // A test that failed may have left a connection open.
  setTimeout(() => process.exit(), END_MS).unref()
})

/** What a file asks for after its tests. tap would do it when the process ends. */
const teardowns = []
t.teardown = t.after = teardown => void teardowns.push(teardown)
/** The limit of a file is that of its parent. */
t.setTimeout = () => {}

async function tearDown() {
  try {
    while (teardowns.length > 0) await teardowns.pop()()
  } catch (error) {
    // The parent says which file it was.
    console.error('# the teardown of the file failed:', error)
    process.exit(1)
  }
}

process.on('message', async ({ file, end }) => {
  // Messages that tell how to repeat a test name its file by this.
  process.argv[1] = file
  try {
    await import(pathToFileURL(file).href)
  } catch (error) {
    t.fail(`${file} does not load`, { error: error instanceof Error ? error.stack : error })
  }
  // Tests run one after another, so this one comes last.
  await t.test(end, tearDown)
})
