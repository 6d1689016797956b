// What a host in a setting or an address of a peer stands for, in every spelling.

const LOOPBACK = /^(?:(?:::ffff:)?127\.\d+\.\d+\.\d+|[0:]*:0*1|localhost)$/i
const WILDCARD = /^(?:|0\.0\.0\.0|[0:]*:[0:]*)$/

/** Whether only this machine can reach the host. Other names are not resolved. */
export function isLoopback(host: string): boolean {
  return LOOPBACK.test(withoutBrackets(host))
}

/** Whether a listener at this host takes connections at every address of its machine. */
export function isWildcard(host: string): boolean {
  return WILDCARD.test(withoutBrackets(host))
}

/** The host as it stands in front of a port: an IPv6 address in brackets. */
export function hostBeforePort(host: string): string {
  return host.includes(':') ? `[${withoutBrackets(host)}]` : host
}

function withoutBrackets(host: string): string {
  return host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host
}
