// kafka-acls
import { createInterface } from 'node:readline/promises'
import {
  type AclBinding,
  type AclBindingFilter,
  type AclPattern,
  ANY_ACL,
  createAcls,
  deleteAcls,
  describeAcls,
} from '@weir/client'
import { javaException } from '../java-errors.ts'
import { type ParsedOptions, usageError } from '../parsing/option-parser.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'
import { askedAcls, askedPatterns, parsePrincipals } from './acl-request.ts'
import { type AclEntry, entryText, patternText } from './acl-text.ts'

export const aclsTool: KafkaTool = {
  description: 'This tool helps to manage acls on kafka.',
  options: {
    add: { value: 'none', doc: 'Add ACLs.' },
    'allow-host': {
      value: 'required',
      repeats: true,
      doc: 'Address that --allow-principal may come from; any unless given.',
    },
    'allow-principal': {
      value: 'required',
      repeats: true,
      doc: "Who is allowed, as User:name; User:'*' is everybody.",
    },
    'bootstrap-controller': { value: 'required', doc: 'Addresses of controllers.' },
    'bootstrap-server': { value: 'required', doc: 'The addresses to connect to.' },
    cluster: { value: 'none', doc: 'ACLs of the cluster itself.' },
    'command-config': { value: 'required', doc: 'A file of client settings.' },
    consumer: { value: 'none', doc: 'Read and Describe on the topic, Read on the group.' },
    'delegation-token': { value: 'required', repeats: true, doc: 'A delegation token.' },
    'deny-host': {
      value: 'required',
      repeats: true,
      doc: 'Address that --deny-principal is denied from; any unless given.',
    },
    'deny-principal': {
      value: 'required',
      repeats: true,
      doc: 'Who is denied, whatever else allows it.',
    },
    force: { value: 'none', doc: 'Do not ask.' },
    group: { value: 'required', repeats: true, doc: "A group; '*' is all of them." },
    idempotent: { value: 'none', doc: 'With --producer: IdempotentWrite on the cluster, too.' },
    list: { value: 'none', doc: 'List ACLs.' },
    operation: {
      value: 'required',
      repeats: true,
      doc: 'Read, Write, Create, Describe, ...; All unless given.',
    },
    principal: {
      value: 'optional',
      repeats: true,
      doc: 'With --list: only the ACLs of this principal.',
    },
    producer: { value: 'none', doc: 'Write, Describe and Create on the topic.' },
    remove: { value: 'none', doc: 'Remove ACLs.' },
    'resource-pattern-type': {
      value: 'required',
      doc: 'literal or prefixed; to list and remove also any and match.',
    },
    topic: { value: 'required', repeats: true, doc: "A topic; '*' is all of them." },
    'transactional-id': {
      value: 'required',
      repeats: true,
      doc: "A transactional id; '*' is all of them.",
    },
    'user-principal': {
      value: 'required',
      repeats: true,
      doc: 'A user as the resource, for delegation tokens.',
    },
  },
  async run(context) {
    const { options } = context
    checkOptions(options)
    if (options.has('add')) await add(context)
    else if (options.has('remove')) await remove(context)
    else await list(context)
    return 0
  },
  fail(context, error) {
    const text = error instanceof Error ? javaException(error) : String(error)
    const message = text.replace(/^org\.apache\.kafka\.common\.errors\.\w+: /, '')
    context.print(`Error while executing ACL command: ${text}\n${message}\n`)
    return 1
  },
}

/** Options that say something else than the action, by what they go with. */
const ENTRY_OPTIONS = ['allow-host', 'allow-principal', 'deny-host', 'deny-principal'] as const

function checkOptions(options: ParsedOptions): void {
  const addresses = ['bootstrap-server', 'bootstrap-controller'].filter(name => options.has(name))
  if (addresses.length !== 1) {
    const count = addresses.length === 0 ? 'One' : 'Only one'
    throw usageError(`${count} of --bootstrap-server or --bootstrap-controller must be specified`)
  }
  if (['add', 'remove', 'list'].filter(name => options.has(name)).length !== 1) {
    throw usageError('Command must include exactly one action: --list, --add, --remove. ')
  }
  refuse(options, 'list', ['producer', 'consumer', ...ENTRY_OPTIONS])
  for (const role of ['producer', 'consumer']) {
    refuse(options, role, ['operation', 'deny-principal', 'deny-host'])
  }
  if (options.has('principal') && !options.has('list')) {
    throw usageError('The --principal option is only available if --list is set')
  }
  if (options.has('producer') && !options.has('topic')) {
    throw usageError('With --producer you must specify a --topic')
  }
  if (options.has('idempotent') && !options.has('producer')) {
    throw usageError('The --idempotent option is only available if --producer is set')
  }
  const isOther = options.has('cluster') || options.has('transactional-id')
  const lacks = !options.has('topic') || !options.has('group')
  if (options.has('consumer') && (lacks || (!options.has('producer') && isOther))) {
    throw usageError(
      'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
    )
  }
}

function refuse(options: ParsedOptions, name: string, others: readonly string[]): void {
  if (!options.has(name)) return
  for (const other of others) {
    if (options.has(other)) {
      throw usageError(`Option "[${name}]" can't be used with option "[${other}]"`)
    }
  }
}

async function add(context: ToolContext): Promise<void> {
  const { cluster, options } = context
  const asked = askedAcls(options)
  const type = asked[0]?.pattern.patternType
  if (type === 'ANY' || type === 'MATCH') {
    throw usageError(
      `A '--resource-pattern-type' value of '${type}' is not valid when adding acls.`,
    )
  }
  if (asked.some(({ entries }) => entries.length === 0)) {
    throw usageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  }
  for (const { pattern, entries } of asked) {
    const shown = patternText(pattern, 'ResourcePattern')
    const present = new Set(
      (await describeAcls(cluster, { ...ANY_ACL, ...pattern })).map(entryText),
    )
    const added: AclEntry[] = []
    for (const entry of entries) {
      if (!present.has(entryText(entry))) added.push(entry)
      else context.print(`Acl (pattern=${shown}, entry=${entryText(entry)}) already exists.\n`)
    }
    if (added.length === 0) continue
    context.print(`Adding ACLs for resource \`${shown}\`: \n ${lines(added)}\n\n`)
    await createAcls(
      cluster,
      added.map(entry => ({ ...pattern, ...entry })),
    )
  }
}

async function remove(context: ToolContext): Promise<void> {
  for (const { pattern, entries } of askedAcls(context.options)) {
    const shown = patternText(pattern, 'ResourcePatternFilter')
    const question =
      entries.length === 0
        ? `Are you sure you want to delete all ACLs for resource filter \`${shown}\`? (y/n)`
        : `Are you sure you want to remove ACLs: \n ${lines(entries)}\n from resource filter \`${shown}\`? (y/n)`
    if (!(await confirms(context, question))) continue
    const filters: AclBindingFilter[] =
      entries.length === 0
        ? [{ ...ANY_ACL, ...pattern }]
        : entries.map(entry => ({ ...pattern, ...entry }))
    await deleteAcls(context.cluster, filters)
  }
}

async function list(context: ToolContext): Promise<void> {
  const { cluster, options } = context
  const patterns = askedPatterns(options)
  const filters =
    patterns.length === 0 ? [ANY_ACL] : patterns.map(each => ({ ...ANY_ACL, ...each }))
  const acls: AclBinding[] = []
  for (const filter of filters) acls.push(...(await describeAcls(cluster, filter)))
  const principals = parsePrincipals(options.values('principal'))
  if (principals.length === 0) print(context, acls)
  for (const principal of principals) {
    context.print(`ACLs for principal \`${principal}\`\n`)
    print(
      context,
      acls.filter(acl => acl.principal === principal),
    )
  }
}

function print(context: ToolContext, acls: readonly AclBinding[]): void {
  const byPattern = new Map<string, AclBinding[]>()
  for (const acl of acls) {
    const shown = patternText(acl as AclPattern, 'ResourcePattern')
    byPattern.set(shown, [...(byPattern.get(shown) ?? []), acl])
  }
  for (const [pattern, entries] of byPattern) {
    context.print(`Current ACLs for resource \`${pattern}\`:\n${lines(entries)}\n\n`)
  }
}

function lines(entries: readonly AclEntry[]): string {
  return entries.map(entry => `\t${entryText(entry)}`).join('\n')
}

async function confirms(context: ToolContext, question: string): Promise<boolean> {
  if (context.options.has('force')) return true
  context.print(`${question}\n`)
  const reader = createInterface({ input: context.io.stdin })
  for await (const line of reader) return line.trim().toLowerCase() === 'y'
  return false
}
