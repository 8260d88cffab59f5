/** `grpc`: the standard health check (grpc.health.v1). */
import {
  connect,
  type IncomingHttpHeaders,
  type IncomingHttpStatusHeader,
  type OutgoingHttpHeaders,
} from 'node:http2';
import type { Socket } from 'node:net';
import { type GrpcCheck, INPUT_LIMITS } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { closedFailure, codeOf, ProbeFailure, socketFailure } from '../failure.ts';
import { percentDecoded } from '../charset.ts';
import { recordHead } from '../http/record.ts';
import { addHeader, type ResponseHead } from '../http/response-head.ts';
import { connectTo } from '../net/connect.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { withoutSecrets } from '../secrets.ts';
import { revealHeaders } from '../reveal.ts';

/** Per session, pings, settings and half-sent headers included. */
const MAX_SESSION_MB = 4;
const METHOD = '/grpc.health.v1.Health/Check';
const MAX_MESSAGE_BYTES = INPUT_LIMITS['grpc-bytes'].value;
const SERVING_STATUS = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'] as const;

export const probeGrpc: Probe<GrpcCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const { host, port, grpc } = check;
    const endpoint = { host, port, ipFamily: grpc.ipFamily };
    const socket = await connectTo(run, endpoint, grpc.tls && tlsProfile(grpc.tls, run.secrets), [
      'h2',
    ]);
    const status = decodeResponse(await callHealth(run, check, socket));
    run.seen.httpVersion = '2';
    if (status !== 'SERVING') {
      throw new ProbeFailure('status_unexpected', `the service says ${status}`);
    }
  });

/** A unary call: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md */
function callHealth(run: Run, check: GrpcCheck, socket: Socket): Promise<Buffer> {
  return run.step('exchange', (done, fail) => {
    const startedAt = performance.now();
    const scheme = check.grpc.tls === null ? 'http' : 'https';
    const session = connect(`${scheme}://${authorityOf(check)}`, {
      createConnection: () => socket,
      maxSessionMemory: MAX_SESSION_MB,
      settings: { enablePush: false },
    });
    run.onClose(() => session.destroy());
    const stream = session.request(headersOf(run, check));
    const received: Buffer[] = [];
    let bytes = 0;
    let headers: IncomingHttpHeaders = {};
    const end = (): void => {
      const failure = callFailure(run, headers);
      if (failure === null) done(Buffer.concat(received));
      else fail(failure);
    };
    const onError = (error: Error): void => fail(sessionFailure(error));

    session.on('error', onError);
    stream.on('error', onError);
    stream.on('close', () => fail(closedFailure('exchange')));
    stream.on('response', (fields) => {
      run.mark('processingUs', startedAt);
      headers = fields;
      if (fields[':status'] !== 200) recordHead(run, check.assertions, headOf(fields));
    });
    stream.on('trailers', (fields: IncomingHttpHeaders) => {
      headers = { ...headers, ...fields };
    });
    stream.on('data', (chunk: Buffer) => {
      received.push(chunk);
      bytes += chunk.length;
      if (bytes > MAX_MESSAGE_BYTES) fail(malformed('the message is too long'));
    });
    stream.on('end', end);
    stream.end(frameOf(encodeRequest(check.grpc.service)));
  });
}

function headersOf(run: Run, check: GrpcCheck): OutgoingHttpHeaders {
  const { userAgent } = run.context;
  return {
    ...(userAgent !== undefined && { 'user-agent': userAgent }),
    ...Object.fromEntries(revealHeaders(check.grpc.headers, run.secrets)),
    ':method': 'POST',
    ':path': METHOD,
    ':authority': authorityOf(check),
    'content-type': 'application/grpc',
    te: 'trailers',
  };
}

function authorityOf({ host, port, grpc }: GrpcCheck): string {
  const name = grpc.tls?.serverName ?? host;
  const defaultPort = grpc.tls === null ? 80 : 443;
  const bracketed = name.includes(':') ? `[${name}]` : name;
  return port === defaultPort ? bracketed : `${bracketed}:${port}`;
}

/** A flag (not compressed) and the length, then the message. */
function frameOf(message: Buffer): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** `message HealthCheckRequest { string service = 1; }`, which needs no protobuf library. */
function encodeRequest(service: string): Buffer {
  const text = Buffer.from(service, 'utf8');
  if (text.length === 0) return Buffer.alloc(0);
  // A varint of the length: seven bits to a byte, the low ones first.
  const length =
    text.length < 128 ? [text.length] : [(text.length & 0x7f) | 0x80, text.length >> 7];
  return Buffer.concat([Buffer.from([0x0a, ...length]), text]);
}

/** `message HealthCheckResponse { ServingStatus status = 1; }`; absent is 0, `UNKNOWN`. */
function decodeResponse(frame: Buffer): string {
  const message = frame.subarray(5);
  const isWhole = frame.length >= 5 && frame[0] === 0 && frame.readUInt32BE(1) === message.length;
  if (isWhole && message.length === 0) return SERVING_STATUS[0];
  const status = isWhole && message[0] === 0x08 ? SERVING_STATUS[message[1] ?? 0] : undefined;
  if (status === undefined) throw malformed('not a HealthCheckResponse');
  return status;
}

/** Null for `OK`. `headers` includes the trailers. */
function callFailure(run: Run, headers: IncomingHttpHeaders): ProbeFailure | null {
  const code = headers['grpc-status'];
  if (code === '0') return null;
  if (typeof code !== 'string') {
    const status = Number(headers[':status']);
    return status === 200
      ? malformed('the answer has no grpc-status')
      : new ProbeFailure('status_unexpected', `HTTP ${status} instead of a gRPC answer`);
  }
  const name = STATUS_NAMES[Number(code)] ?? `status ${code}`;
  const message = withoutSecrets(
    percentDecoded(String(headers['grpc-message'] ?? '')),
    run.sensitive,
  );
  return new ProbeFailure('status_unexpected', message === '' ? name : `${name}: ${message}`);
}

/** https://github.com/grpc/grpc/blob/master/doc/statuscodes.md, in order of their numbers. */
const STATUS_NAMES = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
];

function sessionFailure(error: Error): ProbeFailure {
  return codeOf(error).startsWith('ERR_HTTP2_')
    ? malformed(error.message)
    : socketFailure(error, 'exchange');
}

function malformed(what: string): ProbeFailure {
  return new ProbeFailure('protocol_error', `not a valid gRPC answer: ${what}`);
}

function headOf(fields: IncomingHttpHeaders & IncomingHttpStatusHeader): ResponseHead {
  const headers = new Map<string, string>();
  for (const [name, value = []] of Object.entries(fields)) {
    if (!name.startsWith(':')) for (const one of [value].flat()) addHeader(headers, name, one);
  }
  return { version: '2', status: fields[':status'] ?? 0, headers, cookies: [] };
}
