// The form that logs a user in to the console.

import type { Me } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, loadMe } from './api.ts'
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
            <label class="field">
              User
              <input name="user" autofocus required autocomplete="username" />
            </label>
            <label class="field">
              Password
              <input name="password" type="password" required autocomplete="current-password" />
            </label>
          </>
        ) : (
          <>
            <p>
              This node has no users. The address on the terminal where it was started logs in once;{' '}
              <code>weir console</code> makes a new one.
            </p>
            <label class="field">
              Code
              <input name="code" required autocomplete="off" />
            </label>
          </>
        )}
        <Failure error={error} />
        <footer>
          <button type="submit" class="primary">
            Log in
          </button>
        </footer>
      </form>
    </Dialog>
  )
}
