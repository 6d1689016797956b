// Who changed what through the console, and how to bring it back.

import type { ChangeList, ChangeRow } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, me } from './api.ts'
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
      <div class="bar">
        <h1>Changes</h1>
        <span class="muted">made through the console, kept for 7 days</span>
      </div>
      <Freshness live={live} />
      <Failure error={error} />
      {changes?.length === 0 && (
        <p class="empty">Nobody has changed anything in the last 7 days.</p>
      )}
      {changes !== undefined && changes.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>When</th>
              <th>Who</th>
              <th>What</th>
              <th>Undo</th>
            </tr>
          </thead>
          <tbody>
            {changes.map(change => (
              <tr key={change.id}>
                <td>
                  <Time ms={change.timeMs} />
                </td>
                <td>
                  {change.user === 'ANONYMOUS' ? 'operator' : <Text>{change.user}</Text>}{' '}
                  <span class="muted">{change.host}</span>
                </td>
                <td>
                  <Text>{change.what}</Text>
                  {change.refusal !== null && (
                    <span class="bad">
                      {' '}
                      – refused: <Text>{change.refusal}</Text>
                    </span>
                  )}
                </td>
                <td>
                  {change.canUndo ? (
                    <Button data-row="" lack={lack} onClick={() => void undo(change)}>
                      Undo
                    </Button>
                  ) : (
                    <span class="muted">{change.isUndone ? 'undone' : '–'}</span>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </main>
  )
}
