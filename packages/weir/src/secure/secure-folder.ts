// The folder of `weir start --secure`: an authority, the node's certificate, the first user's
// password, the node's settings, and a configuration for each kind of client.
//
// Existing files are kept, so that configured clients continue to work. Only the owner can read
// files that contain secrets.

import { createHmac, randomBytes, X509Certificate } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { hostname, networkInterfaces } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { CommandError } from '@weir/cli'
import { hostBeforePort, isWildcard } from '@weir/core'
import {
  certificateHosts,
  certificateTimes,
  createAuthority,
  createCertificate,
  isCertificateFor,
  type KeyPair,
} from '@weir/security'
import { clientFiles } from './client-files.ts'
import { nodeSettings } from './node-settings.ts'

export interface SecureFolder {
  readonly path: string
  readonly settingsFile: string
  /** The configuration for weir and Java clients. */
  readonly clientFile: string
  readonly user: string
  /** Where clients reach the brokers of this start, and what the client files say. */
  readonly bootstrap: string
  readonly clientBootstrap: string
  /** Whether the folder was created now. */
  readonly isNew: boolean
  /** Whether the node's certificate was about to end, and there is a new one. */
  readonly isRenewed: boolean
}

const USER = 'admin'
const AUTHORITY_DAYS = 3_650
const CERTIFICATE_DAYS = 825
const RENEW_BEFORE_DAYS = 60
/** A machine that has another address at each start does not make the certificate ever longer. */
const MAX_KEPT_HOSTS = 100
const DAY_MS = 86_400_000
const NODE_FILE = 'node.pem'
const PASSWORD_BYTES = 18
const SERIAL_BYTES = 15
const SETTINGS_FILE = 'server.properties'
const CLIENT_FILE = 'client.properties'

export interface SecurePlaces {
  /** HOST:PORT of the first broker, with brackets around an IPv6 address. */
  readonly listen: string
  /** The number of brokers on this machine, whose ports count up. */
  readonly brokers: number
}

/** Opens or creates the folder. Throws a CommandError if it cannot be written. */
export function openSecureFolder(folder: string, places: SecurePlaces): SecureFolder {
  const path = resolve(folder)
  const settingsFile = join(path, SETTINGS_FILE)
  const bootstrap = bootstrapOf(places)
  const clientFile = join(folder, CLIENT_FILE)
  const made = { path, settingsFile, clientFile, user: USER, bootstrap }
  try {
    if (existsSync(settingsFile)) {
      const clientBootstrap = givenBootstrap(path) ?? bootstrap
      const listens = [places.listen, ...givenListeners(settingsFile)]
      return { ...made, clientBootstrap, isNew: false, isRenewed: renew(path, listens) }
    }
    mkdirSync(path, { recursive: true, mode: 0o700 })
    fill(path, places)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new CommandError(`cannot write ${path}: ${reason}`, error)
  }
  return { ...made, clientBootstrap: bootstrap, isNew: true, isRenewed: false }
}

/**
 * Takes the address that clients are told instead of the one that is listened on: the certificate has to have
 * its host, and client files that are new connect there. Throws a CommandError if the folder cannot be written.
 */
export function adoptAdvertised(
  folder: SecureFolder,
  { host, port }: { readonly host: string; readonly port: number },
): void {
  const { path, bootstrap, user, isNew } = folder
  const authority = readAuthority(path)
  try {
    const present = authority === null ? null : ownCertificate(path, authority)
    if (authority === null || present === null) return
    if (!isCertificateFor(present, host)) {
      writeNode(path, [...certificateHosts(present), host], authority)
    }
    if (!isNew) return
    const address = `${reachableHost(host)}:${port || splitAddress(bootstrap)[1]}`
    const client = { path, bootstrap: address, user, password: passwordOf(authority, user) }
    for (const [name, text] of clientFiles(client)) write(path, name, text)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new CommandError(`cannot write ${path}: ${reason}`, error)
  }
}

function bootstrapOf({ listen, brokers }: SecurePlaces): string {
  const [host, port] = splitAddress(listen)
  const first = Number(port)
  const ports = Array.from({ length: brokers }, (_, index) => (first === 0 ? 0 : first + index))
  return ports.map(each => `${reachableHost(host)}:${each}`).join()
}

/** What the file for Java clients says; null if it was removed. */
function givenBootstrap(path: string): string | null {
  const file = join(path, CLIENT_FILE)
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  return /^bootstrap\.servers=(.*)$/m.exec(text)?.[1]?.trim() ?? null
}

/** HOST:PORT of the listeners in the settings, which count where the start names none. */
function givenListeners(settingsFile: string): string[] {
  const [, text = ''] = /^listeners=(.*)$/m.exec(readFileSync(settingsFile, 'utf8')) ?? []
  return [...text.matchAll(/:\/\/([^,\s]*:\d+)/g)].map(([, listen = '']) => listen)
}

function splitAddress(listen: string): [host: string, port: string] {
  const colon = listen.lastIndexOf(':')
  return [listen.slice(0, colon).replace(/^\[|\]$/g, ''), listen.slice(colon + 1)]
}

function fill(path: string, places: SecurePlaces): void {
  const { listen } = places
  const [host] = splitAddress(listen)
  const halves = ['ca.pem', 'ca.key'].filter(name => existsSync(join(path, name)))
  if (halves.length === 1) {
    throw new Error(
      `a certificate authority needs both ca.pem and ca.key, but only ${halves[0]} exists`,
    )
  }
  const authority = readAuthority(path) ?? makeAuthority(path)
  const password = passwordOf(authority, USER)
  const nodePassword = passwordOf(authority, 'node')
  writeNode(path, ownHosts(host), authority)
  const client = { path, bootstrap: bootstrapOf(places), user: USER, password }
  for (const [name, text] of clientFiles(client)) write(path, name, text)
  // This file is written last: it shows that all others are complete.
  write(path, SETTINGS_FILE, nodeSettings({ path, listen, user: USER, password, nodePassword }))
}

function writeNode(path: string, hosts: readonly string[], authority: KeyPair): void {
  const request = { fromMs: Date.now(), days: CERTIFICATE_DAYS, serial: randomBytes(SERIAL_BYTES) }
  const node = createCertificate({ ...request, name: 'node', hosts }, authority)
  // Nodes that run take the file as soon as it is there, so it has to be whole.
  write(path, `${NODE_FILE}.new`, node.key + node.certificate + authority.certificate)
  renameSync(join(path, `${NODE_FILE}.new`), join(path, NODE_FILE))
}

/** The node's certificate, if this authority has signed it: one that others have signed is theirs to renew. */
function ownCertificate(path: string, authority: KeyPair): string | null {
  const file = join(path, NODE_FILE)
  if (!existsSync(file)) return null
  const present = readFileSync(file, 'utf8')
  const { publicKey } = new X509Certificate(authority.certificate)
  return new X509Certificate(present).verify(publicKey) ? present : null
}

/**
 * Renews the node's certificate if it ends soon, or lacks a name or address of this machine by which clients reach
 * it: that of a container is another one at each start.
 */
function renew(path: string, listens: readonly string[]): boolean {
  const authority = readAuthority(path)
  const present = authority === null ? null : ownCertificate(path, authority)
  if (authority === null || present === null) return false
  const daysLeft = (certificateTimes(present).endMs - Date.now()) / DAY_MS
  const hosts = listens.map(listen => splitAddress(listen)[0])
  const reached = hosts.flatMap(host => (isWildcard(host) ? ownNames() : [host]))
  const missing = reached.filter(host => !isCertificateFor(present, host))
  if (daysLeft > RENEW_BEFORE_DAYS && missing.length === 0) return false
  const kept = certificateHosts(present).slice(0, MAX_KEPT_HOSTS)
  writeNode(path, [...new Set([...missing, ...kept, ...ownHosts('')])], authority)
  return true
}

/** Tells what was made, and how each kind of client uses it. */
export function madeText({ path, clientFile, user }: SecureFolder): string {
  const folder = dirname(clientFile)
  return `Created a certificate authority, a key for this node, the user '${user}' and client files in ${path}.\n  Java, weir   --command-config ${clientFile}\n  librdkafka   kcat -F ${join(folder, 'librdkafka.conf')} -L\n  kafkajs      node ${join(folder, 'kafkajs.mjs')}\n  Python       python3 ${join(folder, 'client.py')}\nKeep the folder secret.\n`
}

/**
 * Derives a password from the authority's key, so that it is the same on all nodes that share the
 * authority.
 */
function passwordOf({ key }: KeyPair, user: string): string {
  const secret = createHmac('sha256', key.trim()).update(`password of ${user}`).digest()
  return secret.subarray(0, PASSWORD_BYTES).toString('base64url')
}

/** Reads an existing authority. All nodes of a cluster share one. */
function readAuthority(path: string): KeyPair | null {
  const [certificate, key] = [join(path, 'ca.pem'), join(path, 'ca.key')]
  if (!existsSync(certificate) || !existsSync(key)) return null
  return { certificate: readFileSync(certificate, 'utf8'), key: readFileSync(key, 'utf8') }
}

function makeAuthority(path: string): KeyPair {
  const authority = createAuthority({
    name: 'Weir authority',
    hosts: [],
    fromMs: Date.now(),
    days: AUTHORITY_DAYS,
    serial: randomBytes(SERIAL_BYTES),
  })
  write(path, 'ca.key', authority.key)
  write(path, 'ca.pem', authority.certificate)
  return authority
}

function write(path: string, name: string, text: string): void {
  writeFileSync(join(path, name), text, { mode: 0o600 })
}

/** All names and addresses by which clients may reach this machine. */
function ownHosts(listenHost: string): string[] {
  const given = isWildcard(listenHost) ? [] : [listenHost]
  return [...new Set([...given, 'localhost', '127.0.0.1', '::1', ...ownNames()])]
}

/** The name and the addresses of this machine, but for those that mean nothing on others. */
function ownNames(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap(each => each ?? [])
  const isLinkLocal = (address: string) => /^fe80:/i.test(address)
  return [hostname(), ...addresses.map(({ address }) => address).filter(each => !isLinkLocal(each))]
}

function reachableHost(host: string): string {
  if (isWildcard(host)) return hostname()
  return hostBeforePort(host)
}
