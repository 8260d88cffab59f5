/** HTTP/2 over an existing connection: one request, one stream. */
import {
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  type IncomingHttpStatusHeader,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { closedFailure, codeOf, ProbeFailure, socketFailure } from '../failure.ts';
import {
  type Exchange,
  type Response,
  Intake,
  lengthOf,
  MAX_HEAD_BYTES,
  type WireRequest,
} from './exchange.ts';
import { addHeader, type ResponseHead } from './response-head.ts';

/** Per session, pings, settings and half-sent headers included. */
export const MAX_SESSION_MB = 4;
const MAX_HEADER_LINES = 4_096;
/** Interim (1xx) responses before the real one. */
const MAX_INTERIM_RESPONSES = 64;

/**
 * Node's own client. undici's would do, but in 7.30 it throws an uncatchable error when the socket
 * under an HTTP/2 session is closed, which would crash the agent.
 */
export const exchangeHttp2: Exchange = (run, socket, request, contentOf) => {
  const intake = new Intake(run, contentOf);
  const exchange = run.step<Response>('exchange', (done, fail) => {
    const session = connect(request.url.origin, {
      createConnection: () => socket,
      maxSessionMemory: MAX_SESSION_MB,
      maxHeaderListPairs: MAX_HEADER_LINES,
      settings: { enablePush: false, maxHeaderListSize: MAX_HEAD_BYTES },
    });
    run.onClose(() => session.destroy());
    const stream = session.request(headersOf(request), { endStream: request.body === null });
    const take = (isComplete: () => boolean): void => {
      try {
        const response = isComplete() ? intake.end() : null;
        if (response === null) return;
        stream.removeAllListeners('close').pause();
        done(response);
      } catch (error) {
        fail(error);
      }
    };
    let interim = 0;
    session.on('error', (error: Error) => fail(http2Failure(error, stream)));
    stream.on('error', (error: Error) => fail(http2Failure(error, stream)));
    stream.on('close', () => fail(closedFailure('exchange')));
    stream.on('headers', () => {
      interim += 1;
      if (interim > MAX_INTERIM_RESPONSES) fail(malformed('too many interim responses'));
    });
    stream.on('response', (fields) => {
      intake.begin();
      take(() => !intake.takeHead(headOf(fields)));
    });
    stream.on('data', (chunk: Buffer) => take(() => !intake.takeContent(chunk)));
    stream.on('end', () => take(() => true));
    if (request.body !== null) stream.end(request.body);
  });
  return intake.excuseStall(exchange);
};

/** Not allowed in HTTP/2 (RFC 9113 section 8.2.2). */
const CONNECTION_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'host',
  'keep-alive',
  'proxy-connection',
  'te',
  'upgrade',
]);

function headersOf(request: WireRequest): OutgoingHttpHeaders {
  const { method, url, headers } = request;
  const length = lengthOf(request);
  return {
    [constants.HTTP2_HEADER_METHOD]: method,
    [constants.HTTP2_HEADER_SCHEME]: url.protocol.slice(0, -1),
    [constants.HTTP2_HEADER_AUTHORITY]: headers.get('host') ?? url.host,
    [constants.HTTP2_HEADER_PATH]: url.pathname + url.search,
    ...Object.fromEntries([...headers].filter(([name]) => !CONNECTION_HEADERS.has(name))),
    ...(length !== null && { 'content-length': String(length) }),
  };
}

export function headOf(fields: IncomingHttpHeaders & IncomingHttpStatusHeader): ResponseHead {
  const headers = new Map<string, string>();
  for (const [name, value] of Object.entries(fields)) {
    if (name.startsWith(':') || value === undefined) continue;
    for (const one of Array.isArray(value) ? value : [value]) addHeader(headers, name, one);
  }
  const cookies = fields['set-cookie'] ?? [];
  return { version: '2', status: fields[':status'] ?? 0, headers, cookies };
}

function http2Failure(error: Error, stream: ClientHttp2Stream): ProbeFailure {
  const code = codeOf(error);
  if (code === 'ERR_HTTP2_STREAM_ERROR' && stream.rstCode !== constants.NGHTTP2_PROTOCOL_ERROR) {
    return new ProbeFailure('read_reset', error.message);
  }
  return code.startsWith('ERR_HTTP2_')
    ? malformed(error.message)
    : socketFailure(error, 'exchange');
}

function malformed(what: string): ProbeFailure {
  return new ProbeFailure('protocol_error', `not a valid HTTP/2 response: ${what}`);
}
