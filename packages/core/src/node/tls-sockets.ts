// TLS over node:tls, with three things that its own server does not do: bytes are decrypted into the shared
// buffer (shared-reads.ts), handshakes take turns (handshake-turns.ts), and a client whose certificate is
// refused is told so by an alert, so that it gives up instead of trying for ever.

import { constants } from 'node:crypto'
import net from 'node:net'
import tls from 'node:tls'
import type { ClientTls, ServerTls, TlsOptions } from '../env.ts'
import { NetError } from '../errors.ts'
import { takeTurns } from './handshake-turns.ts'
import { clearTimeout, setTimeout } from './real-timers.ts'
import { CAN_SHARE_READS, type SharedReads } from './shared-reads.ts'
import { serverGroups } from './tls-groups.ts'
import {
  REFUSAL_LINGER_MS,
  REFUSED_EVENT,
  refuseCertificate,
  type TlsHandle,
} from './tls-refusal.ts'

/** A client that connects and does not finish the handshake is cut off. */
const HANDSHAKE_TIMEOUT_MS = 10_000
/**
 * As Node's default, but AES-128 first: it takes a third less CPU than AES-256, and nobody can break
 * either.
 */
const CIPHERS = `TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:${tls.DEFAULT_CIPHERS}`
const NO_CERTIFICATE = 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE'

/** What codes of node:tls mean. The messages of OpenSSL name its source files, not the mistake. */
const REASONS: Readonly<Record<string, string>> = {
  ECONNRESET: 'the peer closed the connection: check that this port uses TLS',
  ERR_SSL_WRONG_VERSION_NUMBER: 'the peer does not use TLS',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'the peer does not use TLS',
  ERR_SSL_HTTP_REQUEST: 'the peer sent a plaintext HTTP request',
  ERR_SSL_NO_SHARED_CIPHER: 'the client and the server have no cipher suite in common',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'the client and the server have no TLS version in common',
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'the server requires a client certificate',
  [NO_CERTIFICATE]: 'the client sent no certificate',
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE:
    'the server refused the handshake: it may require a client certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'the client certificate has expired',
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: 'the peer rejected the certificate',
  ERR_SSL_SSLV3_ALERT_BAD_RECORD_MAC:
    'the server refused the connection, probably because of the client certificate',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'the peer does not trust the issuer of the certificate',
  DEPTH_ZERO_SELF_SIGNED_CERT: "the server's certificate is self-signed and not trusted",
  SELF_SIGNED_CERT_IN_CHAIN: "the issuer of the server's certificate is not trusted",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the issuer of the server's certificate is not trusted",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the issuer of the server's certificate is not trusted",
  ERR_TLS_CERT_ALTNAME_INVALID:
    "the server's certificate is not valid for this host name or address",
  CERT_HAS_EXPIRED: "the server's certificate has expired",
}

/** An error of a TLS connection with a message for people. */
export function tlsError(error: Error): NetError {
  if (error instanceof NetError) return error
  const { code = '', reason } = error as NodeJS.ErrnoException & { readonly reason?: string }
  return new NetError('ETLS', `TLS failed: ${REASONS[code] ?? reason ?? error.message}`, error)
}

/** What Node does not document, and its own server uses. */
interface TlsInside {
  _handle: TlsHandle | null
  _tlsOptions: { readonly adopted?: object }
  connecting: boolean
  _wrapHandle(wrap: unknown, handle: unknown, hasActiveWrite: unknown): unknown
  _releaseControl(): boolean
}
const inside = tls.TLSSocket.prototype as unknown as TlsInside

/** Takes over the handle of an accepted connection that was not read from. */
class AdoptingTlsSocket extends tls.TLSSocket {
  constructor(handle: object, options: tls.TLSSocketOptions & { readonly onread: net.OnReadOpts }) {
    const all = { ...options, adopted: handle, allowHalfOpen: true }
    super(undefined as unknown as net.Socket, all as tls.TLSSocketOptions)
    // The constructor takes a socket without a parent for one that is to connect.
    ;(this as unknown as TlsInside).connecting = false
  }

  _wrapHandle(wrap: unknown, _handle: unknown, hasActiveWrite: unknown): unknown {
    const { adopted } = (this as unknown as TlsInside)._tlsOptions
    return inside._wrapHandle.call(this, wrap, adopted, hasActiveWrite)
  }

  /**
   * OpenSSL has told a client without a certificate that it needs one. A connection that is closed while
   * the client still sends is reset, and the client would not see it.
   */
  override _destroy(error: Error | null, callback: (error?: Error | null) => void): void {
    if ((error as NodeJS.ErrnoException | null)?.code !== NO_CERTIFICATE) {
      super._destroy(error, callback)
      return
    }
    ;(this as unknown as TlsInside)._handle?.readStop()
    setTimeout(() => super._destroy(error, callback), REFUSAL_LINGER_MS)
  }
}

/** The server's side of a connection. The handshake is under way; its failure is an 'error'. */
export function acceptTls(
  accepted: net.Socket,
  options: ServerTls,
  reads: SharedReads,
): { readonly socket: tls.TLSSocket; readonly reads: SharedReads | null } {
  const common = serverOptions(options)
  const raw = accepted as unknown as { _handle: object | null }
  const handle = raw._handle
  const canAdopt = CAN_SHARE_READS && handle !== null && typeof inside._wrapHandle === 'function'
  let socket: tls.TLSSocket
  if (canAdopt) {
    raw._handle = null
    socket = new AdoptingTlsSocket(handle, { ...common, onread: reads.onread })
  } else {
    socket = new tls.TLSSocket(accepted, common)
  }
  watchHandshake(socket, options)
  return { socket, reads: canAdopt ? reads : null }
}

/** The same for a reader of streams. `onSecure` is called if the handshake succeeds. */
export function acceptTlsStream(
  accepted: net.Socket,
  options: ServerTls,
  onSecure: (socket: tls.TLSSocket) => void,
): void {
  const socket = new tls.TLSSocket(accepted, serverOptions(options))
  watchHandshake(socket, options)
  let isRefused = false
  socket.once(REFUSED_EVENT, () => {
    isRefused = true
  })
  const onEarlyEnd = () => socket.destroy()
  socket.once('end', onEarlyEnd)
  socket.once('secure', () => {
    socket.off('end', onEarlyEnd)
    if (!isRefused) onSecure(socket)
  })
  // A failed handshake closes the socket, and is nothing that the server could mend.
  socket.on('error', () => undefined)
}

function serverOptions(options: ServerTls): tls.TLSSocketOptions {
  return {
    isServer: true,
    secureContext: contextOf(options),
    requestCert: options.clientAuth !== 'none',
    rejectUnauthorized: options.clientAuth === 'required',
  }
}

function watchHandshake(socket: tls.TLSSocket, { clientAuth }: ServerTls): void {
  const timeout = setTimeout(() => {
    socket.destroy(new NetError('ETLS', `no TLS handshake in ${HANDSHAKE_TIMEOUT_MS} ms`))
  }, HANDSHAKE_TIMEOUT_MS)
  takeTurns(socket, () => timeout.refresh())
  socket.once('close', () => clearTimeout(timeout))
  socket.once('secure', () => {
    clearTimeout(timeout)
    const own = socket as unknown as TlsInside
    const hasCertificate = socket.getPeerX509Certificate() !== undefined
    const isChecked = clientAuth === 'required' || (clientAuth === 'requested' && hasCertificate)
    const handle = own._handle
    const problem = isChecked ? handle?.verifyError() : null
    if (handle === null || problem === null || problem === undefined) own._releaseControl()
    else refuseCertificate(socket, handle, problem)
  })
}

/** Resolves to a connection whose server has proved who it is. Rejects with Node's errors. */
export function connectTls(
  where: { readonly host: string; readonly port: number },
  options: ClientTls,
  reads: SharedReads | null,
): tls.TLSSocket {
  return tls.connect({
    ...where,
    // An address is no name that could be asked for; its certificate is checked all the same.
    ...(net.isIP(where.host) === 0 ? { servername: where.host } : {}),
    secureContext: contextOf(options),
    ...(options.checksHostName ? {} : { checkServerIdentity: () => undefined }),
    noDelay: true,
    keepAlive: true,
    allowHalfOpen: true,
    ...(reads === null ? {} : { onread: reads.onread }),
  } as tls.ConnectionOptions)
}

/** Contexts are dear to make, and all connections of one set of options share one. */
const contexts = new WeakMap<TlsOptions, tls.SecureContext>()

/** Throws Node's errors for a key or certificate that is none. */
export function contextOf(options: ServerTls | ClientTls): tls.SecureContext {
  const made = contexts.get(options)
  if (made !== undefined) return made
  const { key, certificate, trusted, minVersion, maxVersion, ciphers } = options
  const context = tls.createSecureContext({
    ...(key === null ? {} : { key }),
    ...(certificate === null ? {} : { cert: certificate }),
    ...(trusted === null ? {} : { ca: trusted }),
    minVersion,
    maxVersion,
    ciphers: ciphers ?? CIPHERS,
    honorCipherOrder: true,
    ...('clientAuth' in options ? { ecdhCurve: serverGroups() } : {}),
    // Neither a resumed session nor a second handshake would wait for its turn, or have its certificate checked.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    sessionIdContext: 'weir',
  })
  contexts.set(options, context)
  return context
}
