// `npx tap` runs this first (.taprc), so that the tests see the current sources.
import { prepare } from '../prepare.mjs'

await prepare({ isInstalled: true })
