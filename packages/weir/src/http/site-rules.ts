// The front door of a node, and the rule with which each site stands behind it.

import { hostname } from 'node:os'
import type { WeirNode } from '@weir/broker'
import type { WebConsole } from '@weir/console-api'
import {
  type Env,
  FrontDoor,
  type HttpResponse,
  refusalText,
  type SiteRule,
  textResponse,
} from '@weir/core'
import { type BrokerSettings, hasPasswords } from '@weir/settings'

export interface DoorSources {
  readonly current: BrokerSettings
  /** Null until the node has started. */
  readonly node: WeirNode | null
}

export function frontDoorOf(
  env: Env,
  sources: DoorSources,
  listenHost: string,
  webConsole: WebConsole,
): FrontDoor {
  const machine = hostname()
  return new FrontDoor(env, {
    ownNames: () => {
      const brokers = sources.node?.isBroker ? sources.node.services.metadata.brokers.values() : []
      const advertised = [...brokers].flatMap(each => each.endpoints).map(({ host }) => host)
      return [machine, listenHost, ...sources.current.get('weir.console.hosts'), ...advertised]
    },
    onAudit: (request, { error, message }) => {
      // An unknown host name is usually a missing setting, and would push real changes out of the list.
      if (error !== 'FOREIGN_ORIGIN' || !webConsole.isReady || webConsole.isOff) return
      const noted = webConsole.api().then(api => api.noteRefusal(request, message))
      env.log.background(noted, 'recording a refused request')
    },
  })
}

export const METRICS_RULE: SiteRule = {
  hasCookies: false,
  checksPasswords: () => false,
  respond: refusal => textResponse(refusal.status, `${refusalText(refusal)}\n`),
}

/** For the REST API and the schema registry, which ignore credentials on a node without users. */
export function gatewayRule(sources: DoorSources): SiteRule {
  return {
    hasCookies: false,
    checksPasswords: () =>
      sources.node?.listeners.some(({ name }) => hasPasswords(sources.current, name)) === true,
    respond: refusal =>
      json(refusal.status, { error_code: refusal.status, message: refusalText(refusal) }),
  }
}

function json(status: number, body: object): HttpResponse {
  return { status, contentType: 'application/json', body: JSON.stringify(body) }
}
