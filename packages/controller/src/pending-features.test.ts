// Which features of an upgraded cluster rise by themselves.
import t from 'tap'
import { pendingFeatures } from './feature-control.ts'
import { MetadataImage } from './image.ts'

function pendingAfter(levels: Record<string, number>): string[] {
  const image = new MetadataImage()
  for (const [name, level] of Object.entries({ 'metadata.version': 30, ...levels })) {
    image.replay({ kind: 'feature', name, level })
  }
  // Through a snapshot, which has to remember what an operator turned off.
  const restored = new MetadataImage()
  for (const record of image.records()) restored.replay(record)
  const copy = new MetadataImage()
  copy.become(restored)
  return pendingFeatures(copy).map(({ name }) => name)
}

t.test('features rise unless an operator has set a level', async t => {
  t.same(pendingAfter({}), ['streams.version', 'transaction.version', 'share.version'])
  t.same(pendingAfter({ 'share.version': 0 }), ['streams.version', 'transaction.version'])
  t.same(pendingAfter({ 'transaction.version': 1 }), [])
  t.same(pendingFeatures(new MetadataImage()), [])
})
