/** Errors that name the peer and the cause. They never repeat a URL's path, which may be a secret. */

export class OutboundError extends Error {
  override readonly name = 'OutboundError';
  /** The code of the system (`ECONNREFUSED`), of OpenSSL or of undici; `EPROXY` if a proxy failed. */
  readonly code: string;

  constructor(code: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}

const UNTRUSTED =
  'the certificate is from an unknown authority; name its file in TM_OUTBOUND_CA_FILE';

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EPIPE: 'connection closed',
  ETIMEDOUT: 'no answer in time',
  ENETUNREACH: 'no route to the network',
  EHOSTUNREACH: 'no route to the host',
  EADDRNOTAVAIL: 'this machine has no address to connect from',
  EMFILE: 'this process has too many open files',
  ENOTFOUND: 'the name does not exist',
  EAI_AGAIN: 'the name server does not answer',
  CERT_HAS_EXPIRED: 'the certificate has expired',
  CERT_NOT_YET_VALID: 'the certificate is not valid yet; check this machine’s clock',
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  ERR_SSL_WRONG_VERSION_NUMBER: 'the port does not speak TLS',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'the port does not speak TLS',
  UND_ERR_SOCKET: 'the connection closed before the answer',
  UND_ERR_HEADERS_TIMEOUT: 'no answer in time',
};

export function errorCode(error: unknown): string {
  if (!(error instanceof Error)) return 'EUNKNOWN';
  if (error.name === 'TimeoutError') return 'ETIMEDOUT';
  return 'code' in error && typeof error.code === 'string' ? error.code : error.name;
}

/** Words and code: `connection refused (ECONNREFUSED)`. */
export function describeCause(error: unknown): string {
  const code = errorCode(error);
  const reason = REASONS[code];
  if (reason !== undefined) return `${reason} (${code})`;
  return (error instanceof Error ? error.message.trim() : String(error)) || code;
}

export function failureAt(peer: string, cause: unknown): OutboundError {
  if (cause instanceof OutboundError) return cause;
  return new OutboundError(errorCode(cause), `${peer}: ${describeCause(cause)}`, cause);
}

export const authority = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/** A URL's host without the brackets of IPv6, and its port. */
export const endpoint = (url: URL): { host: string; port: number } => ({
  host: url.hostname.replace(/^\[|\]$/g, ''),
  port: Number(url.port || (url.protocol === 'https:' ? 443 : 80)),
});
