// The subject of a certificate in Java's format (RFC 2253, most specific part first), which
// existing ACLs and mapping rules match. Node provides only an object, which loses the order and
// the types of the parts.
//
// This parses only the DER needed to find the subject. The certificate has been verified before.

const SEQUENCE = 0x30
const SET = 0x31
const OBJECT_ID = 0x06
const VERSION = 0xa0
/** UTF8String, PrintableString, T61String, IA5String, GeneralString, BMPString, UniversalString. */
const TEXT_TAGS = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e, 0x1c])
const BMP_STRING = 0x1e

/** Attributes with a short name. All others are written as numbers, with a hexadecimal value. */
const KEYWORDS: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
])

interface Element {
  readonly tag: number
  /** The element including its tag and length. */
  readonly whole: Buffer
  readonly content: Buffer
}

/** Returns the subject of a certificate in DER. Throws a RangeError for other data. */
export function subjectOf(certificate: Buffer): string {
  const [body] = elements(first(certificate).content)
  const fields = elements((body as Element).content)
  // version (unless 1), serial number, signature algorithm, issuer, validity, subject.
  const subject = fields[fields[0]?.tag === VERSION ? 5 : 4]
  if (subject === undefined || subject.tag !== SEQUENCE)
    throw new RangeError('the data is not a certificate')
  return elements(subject.content).map(relativeName).reverse().join(',')
}

function relativeName({ tag, content }: Element): string {
  if (tag !== SET) throw new RangeError('a name without a set of attributes')
  const attributes = elements(content).map(attribute => {
    const [type, value] = elements(attribute.content)
    if (type === undefined || value === undefined || type.tag !== OBJECT_ID) {
      throw new RangeError('an attribute without type or value')
    }
    const id = objectId(type.content)
    const keyword = KEYWORDS.get(id)
    if (keyword === undefined || !TEXT_TAGS.has(value.tag)) {
      return `${keyword ?? id}=#${value.whole.toString('hex')}`
    }
    return `${keyword}=${escaped(textOf(value))}`
  })
  return attributes.join('+')
}

function textOf({ tag, content }: Element): string {
  return tag === BMP_STRING ? Buffer.from(content).swap16().toString('utf16le') : content.toString()
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^ +| +$/g, blanks => '\\ '.repeat(blanks.length))
}

function objectId(bytes: Buffer): string {
  const numbers: number[] = []
  let number = 0
  for (const byte of bytes) {
    number = number * 128 + (byte & 0x7f)
    if (byte >= 0x80) continue
    numbers.push(number)
    number = 0
  }
  const [head = 0, ...rest] = numbers
  const top = Math.min(Math.floor(head / 40), 2)
  return [top, head - top * 40, ...rest].join('.')
}

function first(bytes: Buffer): Element {
  const [element] = elements(bytes)
  if (element === undefined) throw new RangeError('an empty certificate')
  return element
}

/** Parses consecutive elements. */
function elements(bytes: Buffer): Element[] {
  const found: Element[] = []
  for (let at = 0; at < bytes.length; ) {
    const tag = bytes.readUInt8(at)
    const short = bytes.readUInt8(at + 1)
    const lengthBytes = short < 0x80 ? 0 : short & 0x7f
    const length = lengthBytes === 0 ? short : bytes.readUIntBE(at + 2, lengthBytes)
    const start = at + 2 + lengthBytes
    if (start + length > bytes.length) throw new RangeError('an element is truncated')
    found.push({
      tag,
      whole: bytes.subarray(at, start + length),
      content: bytes.subarray(start, start + length),
    })
    at = start + length
  }
  return found
}
