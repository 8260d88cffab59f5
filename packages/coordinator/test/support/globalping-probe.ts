/** What a probe of Globalping does with a test: real requests, to this machine and its test networks only. */
import { execFile } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { gunzipSync } from 'node:zlib';

export interface TestRequest {
  readonly type: 'http' | 'ping' | 'dns';
  readonly target: string;
  readonly timeout: number;
  readonly locations: string | readonly { readonly limit: number }[];
  readonly measurementOptions: {
    readonly protocol?: string;
    readonly port?: number;
    readonly packets?: number;
    readonly resolver?: string;
    readonly query?: { readonly type: string };
    readonly request?: {
      readonly method: string;
      readonly path: string;
      readonly query?: string;
      readonly headers: Record<string, string>;
    };
  };
}

const BODY_CHARS = 10_000;

export const failed = (failureSource: string, rawOutput: string) => ({
  status: 'failed',
  failureSource,
  rawOutput,
});

export function runTest(test: TestRequest): Promise<object> {
  const host = test.type === 'dns' ? test.measurementOptions.resolver : test.target;
  if (!/^(?:127\.0\.0\.1|198\.19\.\d+\.\d+)$/.test(host ?? '')) {
    return Promise.resolve(failed('internal', 'This probe has no network.'));
  }
  return { http: request, ping, dns: query }[test.type](test);
}

async function request({
  target,
  timeout,
  measurementOptions: options,
}: TestRequest): Promise<object> {
  const { method, path, query: search, headers } = options.request!;
  const startedAt = performance.now();
  const signal = AbortSignal.timeout(timeout * 1_000);
  const sent = (options.protocol === 'HTTP' ? http : https).request({
    host: target,
    port: options.port,
    method,
    path: search === undefined ? path : `${path}?${search}`,
    headers: { 'accept-encoding': 'gzip', ...headers, 'user-agent': 'globalping probe' },
    agent: false,
    rejectUnauthorized: false,
    signal,
  });
  try {
    const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
    const tls = options.protocol === 'HTTP' ? null : certificateOf(response.socket as TLSSocket);
    const text = await read(response);
    const total = Math.round(performance.now() - startedAt);
    return {
      status: 'finished',
      rawOutput: '',
      resolvedAddress: target,
      statusCode: response.statusCode,
      statusCodeName: response.statusMessage,
      headers: response.headers,
      rawHeaders: response.rawHeaders.join('\n'),
      rawBody: text.slice(0, BODY_CHARS) || null,
      truncated: text.length > BODY_CHARS,
      timings: { total, dns: null, tcp: 0, tls: null, firstByte: total, download: 0 },
      tls,
    };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (signal.aborted) return failed('target', 'Request timeout.');
    return failed('target', code === 'ECONNRESET' ? 'other side closed' : message);
  } finally {
    sent.on('error', () => undefined).destroy();
  }
}

async function read(response: IncomingMessage): Promise<string> {
  const isPacked = response.headers['content-encoding'] === 'gzip';
  let body = Buffer.alloc(0);
  for await (const chunk of response as AsyncIterable<Buffer>) {
    body = Buffer.concat([body, chunk]);
    if (!isPacked && body.toString().length > BODY_CHARS) break;
  }
  return (isPacked && body.length > 0 ? gunzipSync(body) : body).toString();
}

function certificateOf(socket: TLSSocket) {
  const {
    valid_from: from,
    valid_to: to,
    serialNumber,
    fingerprint256,
  } = socket.getPeerCertificate();
  return {
    authorized: socket.authorized,
    ...(!socket.authorized && { error: String(socket.authorizationError) }),
    protocol: socket.getProtocol(),
    cipherName: socket.getCipher().name,
    createdAt: new Date(from).toISOString(),
    expiresAt: new Date(to).toISOString(),
    subject: {},
    issuer: {},
    keyType: 'EC',
    keyBits: 256,
    serialNumber,
    fingerprint256,
    publicKey: null,
  };
}

async function ping({
  target,
  measurementOptions: { protocol, port = 80, packets = 3 },
}: TestRequest) {
  const isAnswered = await new Promise<boolean>((resolve) => {
    if (protocol !== 'TCP')
      execFile('ping', ['-c1', '-W1', target], (error) => resolve(error === null));
    else {
      const socket = connect(port, target, () => resolve(Boolean(socket.destroy())));
      socket.on('error', () => resolve(false));
    }
  });
  const [rcv, ms] = isAnswered ? [packets, 1] : [0, null];
  const stats = {
    min: ms,
    avg: ms,
    max: ms,
    total: packets,
    rcv,
    drop: packets - rcv,
    loss: isAnswered ? 0 : 100,
  };
  return {
    status: 'finished',
    rawOutput: '',
    resolvedAddress: target,
    resolvedHostname: target,
    stats,
    timings: [],
  };
}

const RCODES: Record<string, [number, string]> = {
  ENODATA: [0, 'NOERROR'],
  ESERVFAIL: [2, 'SERVFAIL'],
  ENOTFOUND: [3, 'NXDOMAIN'],
};

/** Values are as `dig` prints them. */
async function query({
  target,
  measurementOptions: { resolver: server, port, query: asked },
}: TestRequest) {
  const resolver = new Resolver({ timeout: 60_000, maxTimeout: 60_000, tries: 1 });
  resolver.setServers([`${server}:${port}`]);
  const { type } = asked!;
  const answer = (
    values: string[],
    [statusCode, statusCodeName]: [number, string] = [0, 'NOERROR'],
  ) => {
    const answers = values.map((value) => ({
      name: `${target}.`,
      type,
      ttl: 60,
      class: 'IN',
      value,
    }));
    return {
      status: 'finished',
      rawOutput: '',
      statusCode,
      statusCodeName,
      resolver: server,
      answers,
      timings: { total: 1 },
    };
  };
  try {
    if (type === 'MX')
      return answer(
        (await resolver.resolveMx(target)).map((mx) => `${mx.priority} ${mx.exchange}.`),
      );
    if (type === 'TXT')
      return answer((await resolver.resolveTxt(target)).map((parts) => `"${parts.join('" "')}"`));
    return answer(await resolver.resolve4(target));
  } catch (error) {
    const rcode = RCODES[(error as NodeJS.ErrnoException).code ?? ''];
    return rcode === undefined ? failed('resolver', ';; connection timed out') : answer([], rcode);
  }
}
