// Envelope, version 0: a request that a broker passes on to the active controller for its client.
// Difference from Kafka: The response includes the offset of the metadata log and the client's
// throttle time.

import {
  type Decoded,
  DecodeError,
  decodeMessage,
  decodeRequestHeader,
  decodeVersioned,
  defaultPrincipalData,
  type ErrorName,
  encodeResponseFrame,
  errorCode,
  FRAME_SIZE_BYTES,
  type Init,
  KafkaError,
  recentNeedsApi,
} from '@weir/protocol'
import type { forwardApi } from '../../controller-client/node-apis.ts'
import type { ApiRow } from '../../server/api-row.ts'
import type { ClientConnection, Principal, RequestContext } from '../../server/request-context.ts'
import { runHandler } from '../../server/run-handler.ts'
import type { ControlServices } from '../services.ts'

type Request = Decoded<typeof forwardApi.request>
type Response = Init<typeof forwardApi.response>

export async function handleEnvelope(
  services: ControlServices,
  context: RequestContext,
  request: Request,
): Promise<Response> {
  if (!services.controller.isActive) return failed('NOT_CONTROLLER')
  const inner = readInner(services, request)
  if (inner === null) return failed('INVALID_REQUEST')
  const { row, header, body } = inner
  const innerContext = new ForwardedContext(context, inner)
  try {
    const response = await runHandler(row, services, innerContext, body)
    const frame = encodeResponseFrame(
      row.definition,
      header.apiVersion,
      header.correlationId,
      response as Record<string, unknown>,
    )
    return {
      errorCode: 0,
      responseData: Buffer.concat(frame).subarray(FRAME_SIZE_BYTES),
      metadataIndex: services.controller.appliedIndex,
      pauseMs: Math.ceil(innerContext.pauseMs),
    }
  } catch (error) {
    if (error instanceof KafkaError) return failed(error.errorName)
    throw error
  }
}

function failed(error: ErrorName): Response {
  return { errorCode: errorCode(error), responseData: null }
}

interface Inner {
  readonly row: ApiRow
  readonly header: { readonly apiVersion: number; readonly correlationId: number }
  readonly clientId: string | null
  readonly body: unknown
  readonly principal: Principal
  readonly remoteAddress: string
}

/** What the active controller decides, and what it knows of those who asked. */
function isPassedOn({ definition }: ApiRow): boolean {
  return definition.isOfController || definition.key === recentNeedsApi.key
}

/** Null for what no broker passes on. */
function readInner(services: ControlServices, request: Request): Inner | null {
  const { requestData, requestPrincipal, clientHostAddress } = request
  try {
    const header = decodeRequestHeader(requestData)
    const { requestApiKey: key, requestApiVersion: apiVersion } = header
    const row = services.apis.find(each => each.definition.key === key)
    if (row === undefined || !isPassedOn(row) || requestPrincipal === null) return null
    if (apiVersion < row.minVersion || apiVersion > row.maxVersion) return null
    const body = decodeMessage(row.definition.request, apiVersion, requestData, header.bodyStart)
    const principal = decodeVersioned(defaultPrincipalData, requestPrincipal)
    const { type, name, tokenAuthenticated: isByToken } = principal
    return {
      row,
      header: { apiVersion, correlationId: header.correlationId },
      clientId: header.clientId,
      body,
      principal: { type, name, isByToken },
      remoteAddress: clientHostAddress.toString(),
    }
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}

/** The request as its client made it; handlers that are forwarded return their answers. */
class ForwardedContext implements RequestContext {
  readonly connection: ClientConnection
  readonly listener: RequestContext['listener']
  readonly principal: Principal
  readonly clientId: string | null
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly receivedMs: number
  readonly isAnswered = false
  /** For the broker that has the client's connection. */
  pauseMs = 0

  constructor(outer: RequestContext, inner: Inner) {
    const { remoteAddress } = inner
    this.connection = { ...detailsOf(outer.connection), remoteAddress }
    this.listener = outer.listener
    this.principal = inner.principal
    this.clientId = inner.clientId
    this.apiKey = inner.row.definition.key
    this.apiVersion = inner.header.apiVersion
    this.correlationId = inner.header.correlationId
    this.receivedMs = outer.receivedMs
  }

  onNextRequest(): void {}

  throttle(pauseMs: number): void {
    this.pauseMs = Math.max(this.pauseMs, pauseMs)
  }

  respond(): never {
    throw new Error('a forwarded request gets its response only from its handler')
  }

  respondNothing(): never {
    this.respond()
  }

  close(): never {
    this.respond()
  }
}

function detailsOf(connection: ClientConnection): ClientConnection {
  const { id, remoteAddress, remotePort, localAddress, localPort } = connection
  const { clientSoftwareName, clientSoftwareVersion } = connection
  return {
    id,
    remoteAddress,
    remotePort,
    localAddress,
    localPort,
    clientSoftwareName,
    clientSoftwareVersion,
    isOpen: connection.isOpen,
    setClientSoftware: () => undefined,
  }
}
