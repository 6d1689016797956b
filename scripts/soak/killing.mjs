// What the soaks have in common that kill -9 one of three nodes again and again.
import { setTimeout as sleep } from 'node:timers/promises'

const MAX_AWAY_MS = 5_000

/** Kills and starts nodes for so many minutes, `every` so many seconds. Resolves with the number of kills. */
export async function killForMinutes(control, random, { minutes, every }) {
  const endMs = performance.now() + Number(minutes) * 60_000
  const everyMs = Number(every) * 1000
  let kills = 0
  while (performance.now() + everyMs < endMs) {
    await sleep(everyMs)
    const victim = random.pick(control.ids)
    await control.kill(victim)
    await sleep(random.below(MAX_AWAY_MS))
    await control.start(victim)
    kills += 1
  }
  await sleep(Math.max(0, endMs - performance.now()))
  return kills
}

/** Runs a soak that fills `violations`, and ends the process with its verdict. */
export async function judged(control, violations, { keepsData }, run) {
  try {
    await run()
  } catch (error) {
    violations.push(error.stack)
  }
  for (const violation of violations.slice(0, 20)) console.log(`VIOLATION ${violation}`)
  const isGood = violations.length === 0
  await control.down({ clean: isGood && !keepsData })
  if (!isGood) console.log(`the data and the logs of the nodes are in ${control.directory}`)
  process.exit(isGood ? 0 : 1)
}
