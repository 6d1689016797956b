// The parts of a file descriptor that a .proto file is made of, as plain objects.

/** Options whose values are enum names and not strings. */
const CHOICES = new Set(['optimize_for', 'ctype', 'jstype', 'idempotency_level'])

export function isChoice(name: string): boolean {
  return CHOICES.has(name)
}

/** By their number in a descriptor. */
export const EDITIONS: ReadonlyMap<number, string> = new Map([
  [1000, '2023'],
  [1001, '2024'],
])

export interface RangeDescriptor {
  readonly start?: number
  readonly end?: number
}

export type OptionsDescriptor = Readonly<Record<string, string | boolean | number>>

export interface FieldDescriptor {
  readonly name?: string
  readonly extendee?: string
  readonly number?: number
  readonly label?: number
  readonly type?: number
  readonly typeName?: string | undefined
  readonly defaultValue?: string | undefined
  readonly options?: OptionsDescriptor | undefined
  readonly oneofIndex?: number | undefined
  readonly jsonName?: string | undefined
  readonly proto3Optional?: boolean | undefined
}

export interface EnumDescriptor {
  readonly name?: string
  readonly value?: readonly {
    readonly name?: string
    readonly number?: number
    readonly options?: OptionsDescriptor | undefined
  }[]
  readonly options?: OptionsDescriptor | undefined
  readonly reservedRange?: readonly RangeDescriptor[]
  readonly reservedName?: readonly string[]
}

export interface MessageDescriptor {
  readonly name?: string
  readonly field?: readonly FieldDescriptor[]
  readonly nestedType?: readonly MessageDescriptor[]
  readonly enumType?: readonly EnumDescriptor[]
  readonly extensionRange?: readonly RangeDescriptor[]
  readonly extension?: readonly FieldDescriptor[]
  readonly options?: OptionsDescriptor | undefined
  readonly oneofDecl?: readonly { readonly name?: string }[]
  readonly reservedRange?: readonly RangeDescriptor[]
  readonly reservedName?: readonly string[]
}

export interface MethodDescriptor {
  readonly name?: string
  readonly inputType?: string
  readonly outputType?: string
  readonly options?: OptionsDescriptor | undefined
  readonly clientStreaming?: boolean
  readonly serverStreaming?: boolean
}

export interface FileDescriptor {
  readonly name?: string
  readonly package?: string | undefined
  readonly dependency?: readonly string[]
  readonly messageType?: readonly MessageDescriptor[]
  readonly enumType?: readonly EnumDescriptor[]
  readonly service?: readonly {
    readonly name?: string
    readonly method?: readonly MethodDescriptor[]
    readonly options?: OptionsDescriptor | undefined
  }[]
  readonly extension?: readonly FieldDescriptor[]
  readonly options?: OptionsDescriptor | undefined
  readonly publicDependency?: readonly number[]
  readonly syntax?: string | undefined
  readonly edition?: number | undefined
}

/** By their number; 10 is a group, 11 a message, 14 an enum. */
export const FIELD_TYPES = [
  '',
  'double',
  'float',
  'int64',
  'uint64',
  'int32',
  'fixed64',
  'fixed32',
  'bool',
  'string',
  'group',
  'message',
  'bytes',
  'uint32',
  'enum',
  'sfixed32',
  'sfixed64',
  'sint32',
  'sint64',
]

export const GROUP_TYPE = FIELD_TYPES.indexOf('group')

export const LABELS = ['', 'optional', 'required', 'repeated'] as const
