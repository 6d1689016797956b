// Which rows of a long table are visible. The others are empty space: 10,000 rows would take seconds.

import { useEffect, useMemo, useRef, useState } from 'preact/hooks'

const ROW_REM = 2.5
/** Where rows have two lines. */
const NARROW_ROW_REM = 4
const MORE_ROWS = 15
const SETTLED_MS = 200

const isNarrow = () => matchMedia('(max-width: 44em)').matches

/**
 * `content` changes with what the rows show: then the visible ones come first, and those around them when
 * nothing has changed for a moment. Somebody who types gets each letter's answer in its frame.
 */
export function useWindow(rowCount: number, content: string) {
  const ref = useRef<HTMLTableElement>(null)
  const remPx = useMemo(
    () => Number.parseFloat(getComputedStyle(document.documentElement).fontSize),
    [],
  )
  const rowPx = (isNarrow() ? NARROW_ROW_REM : ROW_REM) * remPx
  const visible = Math.ceil(innerHeight / rowPx) + 1
  const [first, setFirst] = useState(0)
  const [settled, setSettled] = useState<string | null>(null)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(content), SETTLED_MS)
    return () => clearTimeout(timer)
  }, [content])
  useEffect(() => {
    const update = () => {
      const top = ref.current?.getBoundingClientRect().top ?? 0
      setFirst(Math.max(0, Math.floor(-top / rowPx)))
    }
    update()
    addEventListener('scroll', update, { passive: true })
    addEventListener('resize', update)
    return () => {
      removeEventListener('scroll', update)
      removeEventListener('resize', update)
    }
  }, [rowCount, rowPx])
  const more = settled === content ? MORE_ROWS : 0
  const from = Math.max(0, Math.min(first, rowCount - visible) - more)
  const to = Math.min(rowCount, from + visible + 2 * more)
  return { ref, from, to, before: from * rowPx, after: (rowCount - to) * rowPx }
}
