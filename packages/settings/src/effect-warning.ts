// Warnings about accepted settings, at the start and at runtime.

import { parseSetting, type SettingRow } from '@weir/core'
import { isDefault } from './broker-settings.ts'
import { brokerRow } from './broker-table.ts'
import { groupRow } from './group-settings.ts'
import { topicRow } from './topic-settings.ts'

const ROW_OF = { broker: brokerRow, topic: topicRow, group: groupRow } as const

/** Returns a warning if a valid value does not do what its name says, or null. */
export function effectWarning(
  scope: keyof typeof ROW_OF,
  key: string,
  text: string,
): string | null {
  const row = ROW_OF[scope](key)
  if (row === undefined || isDefault(row, text)) return null
  if (row.support === 'accepted') return `${key} has no effect: ${row.reason}`
  return floorWarning(row, text)
}

function floorWarning(row: SettingRow, text: string): string | null {
  const { key, floor, unit = '' } = row
  if (floor === undefined || !(Number(text) < floor)) return null
  const parsed = parseSetting(row, text)
  if (parsed.kind === 'invalid' || parsed.value === Number(text)) return null
  return `${key}=${text.trim()} is raised to the minimum of ${parsed.value} ${unit}`.trimEnd()
}
