// Who changed what through the console, and how to bring it back.

import type { ChangeList, ChangeRow } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, me } from './api.ts'
import { sentence } from './format.ts'
import { Badge, Empty, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { tell } from './store.ts'
import { Text } from './text.tsx'
import { Button, Failure, Freshness, Time } from './ui.tsx'

export function Changes() {
  const live = useLive<ChangeList>('changes')
  const [error, setError] = useState<Error | null>(null)
  const lack = me.value?.whyReadOnly
  const undo = async ({ id, what }: ChangeRow) => {
    try {
      await call('POST', `changes/${id}/undo`, {})
      setError(null)
      tell(`Undone: ${what}`)
      live.reload()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  const changes = live.data?.changes
  return (
    <main>
      <PageHead
        title="Changes"
        about="The changes that were made through the console in the last 7 days."
      />
      <Freshness live={live} />
      <Failure error={error} />
      {changes?.length === 0 && (
        <Empty title="No changes yet">
          <p>
            New topics, configuration changes, offset resets and redrives are listed here. Many of
            them can be undone.
          </p>
        </Empty>
      )}
      {changes !== undefined && changes.length > 0 && (
        <Table
          columns={[text('Change'), text('User'), text('Time'), text('Action')]}
          rows={changes}
          keyOf={({ id }) => id}
          cells={change => [
            <>
              {change.refusal !== null && <Badge tone="bad">Failed</Badge>}{' '}
              <Text>{sentence(change.what)}</Text>
              {change.refusal !== null && (
                <small>
                  <Text>{sentence(change.refusal)}</Text>
                </small>
              )}
            </>,
            <span class="nowrap">
              <Text>{change.user === 'ANONYMOUS' ? 'operator' : change.user}</Text>{' '}
              <span class="muted">{change.host}</span>
            </span>,
            <Time ms={change.timeMs} />,
            change.canUndo ? (
              <Button data-row="" lack={lack} onClick={() => void undo(change)}>
                Undo
              </Button>
            ) : change.isUndone ? (
              <Badge tone="muted">Undone</Badge>
            ) : null,
          ]}
        />
      )}
    </main>
  )
}
