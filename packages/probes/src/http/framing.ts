/** Where the content of an HTTP/1 response ends (RFC 9112 section 6.3), as browsers find it. */
import { type ResponseHead, conflict, quoted, type Warn } from './response-head.ts';

/** `close`: at the end of the connection. */
export type Framing = 'none' | 'chunked' | 'close' | { readonly bytes: number };

const LENGTH = /^\d{1,15}$/;
const TRANSFER_CODINGS: ReadonlySet<string> = new Set(['chunked', 'gzip', 'x-gzip', 'deflate']);

export function framingOf(method: string, head: ResponseHead, warn: Warn): Framing {
  const { status, headers } = head;
  const length = headers.get('content-length');
  const isChunked = codingsIn(headers.get('transfer-encoding'), warn).includes('chunked');
  // After CONNECT or a protocol switch, the following bytes are not a body.
  if (method === 'HEAD' || status === 204 || status === 304 || status === 101) return 'none';
  if (method === 'CONNECT' && status < 300) return 'none';
  if (isChunked && head.version === '1.1') {
    if (length !== undefined) warn('http_length', 'content-length beside chunked: chunked counts');
    return 'chunked';
  }
  // HTTP/1.0 has no chunked coding, and Chromium shows such a body undecoded.
  if (isChunked) warn('http_transfer_encoding', 'ignored transfer-encoding chunked of HTTP/1.0');
  return length === undefined ? 'close' : framingByLength(length, warn);
}

function framingByLength(length: string, warn: Warn): Framing {
  if (LENGTH.test(length)) return { bytes: Number(length) };
  const [first = '', ...others] = length.split(',').map((text) => text.trim());
  if (others.some((other) => other !== first)) throw conflict('content-length');
  if (LENGTH.test(first)) return { bytes: Number(first) };
  warn('http_length', `content-length is ${quoted(length)}: read up to the end of the connection`);
  return 'close';
}

function codingsIn(transferEncoding: string | undefined, warn: Warn): string[] {
  if (transferEncoding === undefined) return [];
  const codings = transferEncoding.split(',').map((coding) => coding.trim().toLowerCase());
  const unknown = codings.filter((coding) => coding !== '' && !TRANSFER_CODINGS.has(coding));
  if (unknown.length > 0) {
    warn('http_transfer_encoding', `ignored transfer-encoding ${quoted(unknown.join(', '))}`);
  }
  return codings;
}
