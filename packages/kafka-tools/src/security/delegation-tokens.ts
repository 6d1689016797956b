// kafka-delegation-tokens
// Difference from Kafka: an --hmac that was typed, the secret of a token, is not repeated.
import {
  createDelegationToken,
  type DelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaException } from '../java-errors.ts'
import {
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  ToolError,
  usageError,
} from '../parsing/option-parser.ts'
import { type KafkaTool, left, type ToolContext } from '../tool.ts'
import { parsePrincipals } from './acl-request.ts'

const HIDDEN = '[hidden]'
const ACTIONS = ['create', 'renew', 'expire', 'describe']

/** What each action needs, and what does not go with it. */
const RULES = [
  {
    action: 'create',
    needs: ['max-life-time-period'],
    refuses: ['hmac', 'renew-time-period', 'expiry-time-period'],
  },
  {
    action: 'renew',
    needs: ['hmac', 'renew-time-period'],
    refuses: ['renewer-principal', 'max-life-time-period', 'expiry-time-period', 'owner-principal'],
  },
  {
    action: 'expire',
    needs: ['hmac', 'expiry-time-period'],
    refuses: ['max-life-time-period', 'renew-time-period', 'owner-principal'],
  },
  {
    action: 'describe',
    needs: [],
    refuses: ['renew-time-period', 'max-life-time-period', 'hmac', 'expiry-time-period'],
  },
] as const

export const delegationTokensTool: KafkaTool = {
  description: 'This tool helps to create, renew, expire, or describe delegation tokens.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': {
      value: 'required',
      doc: 'REQUIRED: a file of client settings, with a log-in that is not by token.',
    },
    create: { value: 'none', doc: 'Make a token, and print its HMAC, which is its password.' },
    describe: {
      value: 'none',
      doc: 'List the tokens of --owner-principal, or all that you may see.',
    },
    expire: { value: 'none', doc: 'End a token after --expiry-time-period.' },
    'expiry-time-period': { value: 'required', doc: 'In milliseconds; -1 is at once.' },
    hmac: { value: 'required', doc: 'The HMAC of the token, as --create or --describe prints it.' },
    'max-life-time-period': {
      value: 'required',
      doc: 'How long the token can be renewed, in milliseconds; -1 is delegation.token.max.lifetime.ms of the broker.',
    },
    'owner-principal': {
      value: 'optional',
      repeats: true,
      doc: 'Whose token it is, as User:name; you unless given.',
    },
    renew: { value: 'none', doc: 'Prolong a token by --renew-time-period.' },
    'renew-time-period': {
      value: 'required',
      doc: 'In milliseconds; -1 is delegation.token.expiry.time.ms of the broker.',
    },
    'renewer-principal': {
      value: 'optional',
      repeats: true,
      doc: 'Who else may renew and end the token, as User:name.',
    },
  },
  async run(context) {
    const { options } = context
    checkOptions(options)
    if (options.has('create')) await create(context)
    else if (options.has('renew')) await renew(context)
    else if (options.has('expire')) await expire(context)
    else await describe(context)
    return 0
  },
  fail(context, error) {
    const text = javaException(error)
    const isAnswer = error instanceof KafkaError
    const cause = isAnswer ? `java.util.concurrent.ExecutionException: ${text}\n` : ''
    context.printError(`${text}\n${cause}`)
    return 1
  },
}

function checkOptions(options: ParsedOptions): void {
  if (ACTIONS.filter(name => options.has(name)).length !== 1) {
    throw usageError(
      'Command must include exactly one action: --create, --renew, --expire or --describe',
    )
  }
  requireOptions(options, 'bootstrap-server', 'command-config')
  for (const { action, needs } of RULES) {
    if (options.has(action)) requireOptions(options, ...needs)
  }
  for (const { action, refuses } of RULES) refuseTogether(options, action, refuses)
}

async function create(context: ToolContext): Promise<void> {
  const { cluster, options } = context
  const renewers = principals(options, 'renewer-principal')
  const [owner] = principals(options, 'owner-principal')
  const maxLifetimeMs = options.integer('max-life-time-period') ?? -1
  context.print(
    `Calling create token operation with renewers :${listed(renewers)} , max-life-time-period :${maxLifetimeMs}\n`,
  )
  const request = { renewers, maxLifetimeMs, ...(owner === undefined ? {} : { owner }) }
  const token = await createDelegationToken(cluster, request)
  context.print(`Created delegation token with tokenId : ${token.tokenId}\n`)
  context.print(tableOf([token]))
}

async function renew(context: ToolContext): Promise<void> {
  const hmac = hmacOf(context.options)
  const periodMs = context.options.integer('renew-time-period') ?? -1
  context.print(
    `Calling renew token operation with hmac :${HIDDEN} , renew-time-period :${periodMs}\n`,
  )
  const expiresMs = await renewDelegationToken(context.cluster, hmac, periodMs)
  context.print(`Completed renew operation. New expiry date : ${minuteOf(expiresMs)}`)
}

async function expire(context: ToolContext): Promise<void> {
  const hmac = hmacOf(context.options)
  const periodMs = context.options.integer('expiry-time-period') ?? -1
  context.print(
    `Calling expire token operation with hmac :${HIDDEN} , expire-time-period :${periodMs}\n`,
  )
  const expiresMs = await expireDelegationToken(context.cluster, hmac, periodMs)
  context.print(`Completed expire operation. New expiry date : ${minuteOf(expiresMs)}`)
}

async function describe(context: ToolContext): Promise<void> {
  const owners = principals(context.options, 'owner-principal')
  const whose = owners.length === 0 ? 'current user.' : `owners: ${listed(owners)}`
  context.print(`Calling describe token operation for ${whose}\n`)
  const tokens = await describeDelegationTokens(
    context.cluster,
    owners.length === 0 ? null : owners,
  )
  context.print(`Total number of tokens : ${tokens.length}${tableOf(tokens)}`)
}

/** The equals signs at the end may be missing. */
const BASE64 = /^(?=.)(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/

function principals(options: ParsedOptions, name: string): string[] {
  return parsePrincipals(options.values(name))
}

/** Throws without repeating the text: a secret with a typing error is still one. */
function hmacOf(options: ParsedOptions): Buffer {
  const text = options.value('hmac') ?? ''
  if (BASE64.test(text)) return Buffer.from(text, 'base64')
  throw new ToolError(
    'The value of --hmac is not base64. Take it as --create or --describe prints it.',
  )
}

function listed(names: readonly string[]): string {
  return `[${names.join(', ')}]`
}

const WIDTHS = [15, 30, 15, 15, 25, 15, 15, 15]
const TITLES = [
  'TOKENID',
  'HMAC',
  'OWNER',
  'REQUESTER',
  'RENEWERS',
  'ISSUEDATE',
  'EXPIRYDATE',
  'MAXDATE',
]

function tableOf(tokens: readonly DelegationToken[]): string {
  const rows = tokens.map(token => [
    token.tokenId,
    token.hmac.toString('base64'),
    token.owner,
    token.requester,
    listed(token.renewers),
    minuteOf(token.issuedMs),
    minuteOf(token.expiresMs),
    minuteOf(token.maxMs),
  ])
  return [TITLES, ...rows]
    .map(cells => `\n${cells.map((cell, index) => left(cell, WIDTHS[index] ?? 0)).join(' ')}\n`)
    .join('')
}

/** In the time zone of the machine, as yyyy-MM-ddTHH:mm. */
function minuteOf(timeMs: number): string {
  const date = new Date(timeMs)
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits).join('-')
  return `${day}T${[date.getHours(), date.getMinutes()].map(twoDigits).join(':')}`
}

function twoDigits(count: number): string {
  return String(count).padStart(2, '0')
}
