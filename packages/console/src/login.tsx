// The form that logs a user in to the console.

import type { Me } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, loadMe } from './api.ts'
import { Field } from './layout.tsx'
import { Dialog, Failure } from './ui.tsx'

export function Login({ who, onClose }: { readonly who: Me; readonly onClose: () => void }) {
  const [error, setError] = useState<Error | null>(null)
  const hasPassword = who.login === 'password'
  const logIn = async (event: SubmitEvent) => {
    event.preventDefault()
    const fields = Object.fromEntries(new FormData(event.target as HTMLFormElement))
    try {
      await call('POST', 'session', fields)
      await loadMe()
      onClose()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  return (
    <Dialog title="Log in" onClose={onClose}>
      <form onSubmit={logIn}>
        {hasPassword ? (
          <>
            <Field label="User">
              <input name="user" autofocus required autocomplete="username" />
            </Field>
            <Field label="Password">
              <input name="password" type="password" required autocomplete="current-password" />
            </Field>
          </>
        ) : (
          <>
            <p>
              This cluster has no users. Run <code>weir console --print</code> on the broker's
              machine, and open the address that it prints or paste its code here.
            </p>
            <Field label="Login code">
              <input name="code" required autocomplete="off" />
            </Field>
          </>
        )}
        <Failure error={error} />
        <div class="actions">
          <button type="submit" class="primary">
            Log in
          </button>
        </div>
      </form>
    </Dialog>
  )
}
