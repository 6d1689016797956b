// The text of a .proto file into its parts: the grammar of proto2, proto3 and editions.

import { SchemaError } from '../errors.ts'
import { ProtoTokens } from './proto-tokens.ts'
import type {
  ProtoEnum,
  ProtoEnumValue,
  ProtoExtend,
  ProtoField,
  ProtoFile,
  ProtoImport,
  ProtoMessage,
  ProtoMethod,
  ProtoOneof,
  ProtoOption,
  ProtoRange,
  ProtoReserved,
  ProtoService,
  ProtoType,
} from './proto-types.ts'

/** @limit Schema registry | Nesting of a Protobuf schema | levels | The request is refused with status 422. */
export const MAX_DEPTH = 100
const MAX_FIELD_NUMBER = 536_870_911

/** Throws SchemaError. */
export function parseProto(text: string): ProtoFile {
  return new ProtoParser(new ProtoTokens(text)).file()
}

interface MessageParts {
  readonly reserved: ProtoReserved[]
  readonly options: ProtoOption[]
  readonly fields: ProtoField[]
  readonly oneofs: ProtoOneof[]
  readonly extensions: ProtoRange[]
  readonly extends: ProtoExtend[]
  readonly types: ProtoType[]
}

class ProtoParser {
  readonly #tokens: ProtoTokens
  #depth = 0

  constructor(tokens: ProtoTokens) {
    this.#tokens = tokens
  }

  file(): ProtoFile {
    const tokens = this.#tokens
    const imports: ProtoImport[] = []
    const options: ProtoOption[] = []
    const types: ProtoType[] = []
    const extend: ProtoExtend[] = []
    const services: ProtoService[] = []
    let syntax: string | null = null
    let edition: string | null = null
    let packageName = ''
    while (tokens.next !== null) {
      if (tokens.skip(';')) continue
      switch (tokens.name('a definition')) {
        case 'syntax':
          syntax = this.#assigned()
          if (syntax !== 'proto2' && syntax !== 'proto3') {
            throw new SchemaError(`unknown syntax '${syntax}'`)
          }
          break
        case 'edition':
          edition = this.#assigned()
          break
        case 'package':
          packageName = tokens.name('the name of the package')
          tokens.expect(';')
          break
        case 'import':
          imports.push(this.#import())
          break
        case 'option':
          options.push(this.#option())
          tokens.expect(';')
          break
        case 'message':
          types.push(this.#message())
          break
        case 'enum':
          types.push(this.#enum())
          break
        case 'extend':
          extend.push(this.#extend())
          break
        case 'service':
          services.push(this.#service())
          break
        default:
          throw tokens.unexpected('message, enum, service, import or option before it')
      }
    }
    return {
      syntax,
      edition,
      package: packageName,
      imports,
      options,
      types,
      extends: extend,
      services,
    }
  }

  #assigned(): string {
    this.#tokens.expect('=')
    const value = this.#tokens.quoted('a quoted string')
    this.#tokens.expect(';')
    return value
  }

  #import(): ProtoImport {
    const tokens = this.#tokens
    const kind = tokens.skip('public') ? 'public' : tokens.skip('weak') ? 'weak' : null
    const path = tokens.quoted('the path of a file')
    tokens.expect(';')
    return { path, kind }
  }

  /** `name = value`, without its end. */
  #option(): ProtoOption {
    const tokens = this.#tokens
    let name = ''
    while (tokens.next !== '=' && tokens.next !== null) name += tokens.take()
    tokens.expect('=')
    return { name, value: this.#value() }
  }

  #value(): string {
    const tokens = this.#tokens
    if (tokens.next !== '{') {
      let value = tokens.take()
      // Texts that stand side by side are one.
      while (/^["']/.test(value) && /^["']/.test(tokens.next ?? '')) value += ` ${tokens.take()}`
      return value
    }
    const words: string[] = []
    let depth = 0
    do {
      const token = tokens.take()
      if (token === '{') depth++
      if (token === '}') depth--
      words.push(token)
    } while (depth > 0)
    return words.join(' ')
  }

  /** `[a = 1, b = 2]`, if it is there. */
  #fieldOptions(): ProtoOption[] {
    const tokens = this.#tokens
    const options: ProtoOption[] = []
    if (!tokens.skip('[')) return options
    do options.push(this.#option())
    while (tokens.skip(','))
    tokens.expect(']')
    return options
  }

  #message(): ProtoMessage {
    const name = this.#tokens.name('the name of a message')
    return this.#messageBody(name)
  }

  #messageBody(name: string): ProtoMessage {
    const tokens = this.#tokens
    if (++this.#depth > MAX_DEPTH) throw new SchemaError('messages are nested too deep')
    const parts: MessageParts = {
      reserved: [],
      options: [],
      fields: [],
      oneofs: [],
      extensions: [],
      extends: [],
      types: [],
    }
    tokens.expect('{')
    while (!tokens.skip('}')) if (!tokens.skip(';')) this.#messageMember(parts)
    this.#depth--
    return { kind: 'message', name, ...parts }
  }

  #messageMember(parts: MessageParts): void {
    const tokens = this.#tokens
    const word = tokens.name('a field or type')
    // A field may have a type that is called like a keyword only in ways that nobody writes.
    switch (word) {
      case 'message':
        parts.types.push(this.#message())
        return
      case 'enum':
        parts.types.push(this.#enum())
        return
      case 'extend':
        parts.extends.push(this.#extend())
        return
      case 'oneof':
        parts.oneofs.push(this.#oneof())
        return
      case 'reserved':
        parts.reserved.push(this.#reserved())
        return
      case 'extensions':
        parts.extensions.push(...this.#ranges())
        this.#fieldOptions()
        tokens.expect(';')
        return
      case 'option':
        parts.options.push(this.#option())
        tokens.expect(';')
        return
      default:
        parts.fields.push(this.#field(word))
    }
  }

  /** `first` has been taken: a label or the type. */
  #field(first: string): ProtoField {
    const tokens = this.#tokens
    const isLabel = first === 'optional' || first === 'required' || first === 'repeated'
    const label = isLabel ? first : null
    let type = isLabel ? tokens.name('the type of a field') : first
    let mapKey: string | null = null
    if (type === 'map' && tokens.skip('<')) {
      mapKey = tokens.name('the type of a key')
      tokens.expect(',')
      type = tokens.name('the type of a value')
      tokens.expect('>')
    }
    const name = tokens.name('the name of a field')
    tokens.expect('=')
    const number = tokens.integer('the number of a field')
    if (number < 1 || number > MAX_FIELD_NUMBER) {
      throw new SchemaError(`field ${name} has the invalid number ${number}`)
    }
    const options = this.#fieldOptions()
    if (type === 'group') {
      const group = this.#messageBody(name)
      return { name: name.toLowerCase(), number, label, type: name, mapKey, options, group }
    }
    tokens.expect(';')
    return { name, number, label, type, mapKey, options, group: null }
  }

  #oneof(): ProtoOneof {
    const tokens = this.#tokens
    const name = tokens.name('the name of a oneof')
    const fields: ProtoField[] = []
    const options: ProtoOption[] = []
    tokens.expect('{')
    while (!tokens.skip('}')) {
      if (tokens.skip(';')) continue
      if (!tokens.skip('option')) {
        fields.push(this.#field(tokens.name('a field')))
        continue
      }
      options.push(this.#option())
      tokens.expect(';')
    }
    return { name, fields, options }
  }

  #extend(): ProtoExtend {
    const tokens = this.#tokens
    const name = tokens.name('the message that is extended')
    const fields: ProtoField[] = []
    tokens.expect('{')
    while (!tokens.skip('}')) {
      if (!tokens.skip(';')) fields.push(this.#field(tokens.name('a field')))
    }
    return { name, fields }
  }

  #reserved(): ProtoReserved {
    const tokens = this.#tokens
    const names: string[] = []
    if (/^[-+\d]/.test(tokens.next ?? '')) {
      const ranges = this.#ranges()
      tokens.expect(';')
      return { ranges, names }
    }
    do names.push(/^["']/.test(tokens.next ?? '') ? tokens.quoted('a name') : tokens.name('a name'))
    while (tokens.skip(','))
    tokens.expect(';')
    return { ranges: [], names }
  }

  #ranges(): ProtoRange[] {
    const tokens = this.#tokens
    const ranges: ProtoRange[] = []
    do {
      const from = tokens.integer('a number')
      if (!tokens.skip('to')) ranges.push({ from, to: from })
      else ranges.push({ from, to: tokens.skip('max') ? 'max' : tokens.integer('a number') })
    } while (tokens.skip(','))
    return ranges
  }

  #enum(): ProtoEnum {
    const tokens = this.#tokens
    const name = tokens.name('the name of an enum')
    const reserved: ProtoReserved[] = []
    const options: ProtoOption[] = []
    const values: ProtoEnumValue[] = []
    tokens.expect('{')
    while (!tokens.skip('}')) {
      if (tokens.skip(';')) continue
      const word = tokens.name('a value')
      if (word === 'option' && tokens.next !== '=') {
        options.push(this.#option())
        tokens.expect(';')
      } else if (word === 'reserved' && tokens.next !== '=') reserved.push(this.#reserved())
      else {
        tokens.expect('=')
        const number = tokens.integer('the number of a value')
        values.push({ name: word, number, options: this.#fieldOptions() })
        tokens.expect(';')
      }
    }
    if (values.length === 0) throw new SchemaError(`enum ${name} has no values`)
    return { kind: 'enum', name, reserved, options, values }
  }

  #service(): ProtoService {
    const tokens = this.#tokens
    const name = tokens.name('the name of a service')
    const methods: ProtoMethod[] = []
    const options: ProtoOption[] = []
    tokens.expect('{')
    while (!tokens.skip('}')) {
      if (tokens.skip(';')) continue
      if (tokens.skip('option')) {
        options.push(this.#option())
        tokens.expect(';')
      } else {
        tokens.expect('rpc')
        methods.push(this.#method())
      }
    }
    return { name, methods, options }
  }

  #method(): ProtoMethod {
    const tokens = this.#tokens
    const name = tokens.name('the name of a method')
    const [request, streamsRequest] = this.#methodType()
    tokens.expect('returns')
    const [response, streamsResponse] = this.#methodType()
    const options: ProtoOption[] = []
    if (tokens.skip('{')) {
      while (!tokens.skip('}')) {
        if (tokens.skip(';')) continue
        tokens.expect('option')
        options.push(this.#option())
        tokens.expect(';')
      }
    } else tokens.expect(';')
    return { name, request, response, streamsRequest, streamsResponse, options }
  }

  #methodType(): [type: string, isStream: boolean] {
    const tokens = this.#tokens
    tokens.expect('(')
    const first = tokens.name('the name of a message')
    const isStream = first === 'stream' && tokens.next !== ')'
    const type = isStream ? tokens.name('the name of a message') : first
    tokens.expect(')')
    return [type, isStream]
  }
}
