/**
 * Probes from a Cloudflare Worker, which has `fetch` and plain sockets, and sees no address, certificate or phase.
 * Where Cloudflare cannot reach a target, it makes up a 52x or 530 answer or throws, and neither says whose fault it is.
 */
import type { CheckDefinition, HttpCheck, OwnView, TcpCheck } from '@trustmonitor/protocol';
import { messageOf, ProbeFailure } from '../failure.ts';
import type { Hop } from '../http/request.ts';
import { hostAndPort } from '../net/host-name.ts';
import type { Attempt, ProbeContext } from '../probe.ts';
import type { Run } from '../run.ts';
import { followHops, headersToSend, requirePlainHttp, type HopAnswer } from './hops.ts';
import { cannotTell, probeNarrowly, requirePlainCheck, type Sight } from './narrow.ts';
import { whyPrivate } from './public-target.ts';

export interface WorkerRuntime {
  fetch(url: string, init: object): Promise<Response>;
  /** That of `cloudflare:sockets`. */
  connect(address: { hostname: string; port: number }): {
    readonly opened: Promise<unknown>;
    close(): Promise<void>;
  };
}

/** This place's own registry of probes: it abstains on the types that it does not name. */
export function probeInWorker(
  check: CheckDefinition,
  context: ProbeContext,
  own: OwnView,
  runtime: WorkerRuntime,
): Promise<Attempt> {
  return probeNarrowly(check, context, own, (run) => {
    requirePlainCheck(check);
    if (check.type === 'http') return fetchHops(run, check, own, runtime);
    if (check.type === 'tcp') return openSocket(run, check, runtime);
    throw cannotTell(`a Worker cannot run checks of type ${check.type}`);
  });
}

function fetchHops(
  run: Run,
  check: HttpCheck,
  own: OwnView,
  runtime: WorkerRuntime,
): Promise<Sight> {
  requirePlainHttp(check);
  const { ipFamily, auth } = check.http;
  requireAnyFamily(ipFamily);
  if (auth !== null && !['basic', 'bearer', 'digest'].includes(auth.scheme)) {
    throw cannotTell(`a Worker cannot sign in by ${auth.scheme}`);
  }
  return followHops(run, check, own, (hop) => fetchHop(run, hop, runtime));
}

async function fetchHop(run: Run, hop: Hop, runtime: WorkerRuntime): Promise<HopAnswer> {
  const { url, method, body } = hop;
  admit(run, hostAndPort(url).host);
  const controller = new AbortController();
  run.onClose(() => controller.abort());
  const init = { method, body, headers: headersToSend(hop), redirect: 'manual', cache: 'no-store' };
  const response = await within(run, 'exchange', () =>
    runtime.fetch(url.href, { ...init, signal: controller.signal }),
  );
  const { status, headers } = response;
  if (status >= 520 && status <= 530) {
    throw cannotTell(`HTTP ${status} is Cloudflare's answer, and may not be the target's`);
  }
  const names = new Set(headers.keys());
  return {
    head: {
      version: '1.1',
      status,
      headers: new Map([...names].map((name) => [name, headers.get(name) ?? ''])),
      cookies: headers.getSetCookie(),
    },
    body: 'whole',
    async read(add) {
      const reader = (response.body as ReadableStream<Uint8Array> | null)?.getReader();
      while (reader !== undefined) {
        const { value } = await within(run, 'exchange', () => reader.read());
        if (value === undefined || !add(Buffer.from(value))) return;
      }
    },
  };
}

async function openSocket(run: Run, check: TcpCheck, runtime: WorkerRuntime): Promise<Sight> {
  const { host, port, tcp } = check;
  requireAnyFamily(tcp.ipFamily);
  if (port === 25) throw cannotTell('a Worker cannot connect to port 25');
  admit(run, host);
  const socket = runtime.connect({ hostname: host, port });
  run.onClose(() => void socket.close().catch(() => undefined));
  await within(run, 'connect', () => socket.opened);
  const isBare = tcp.script.length === 0 && !tcp.implicitTls;
  return { sees: () => false, missed: isBare ? undefined : 'more than the connection' };
}

function requireAnyFamily(family: string): void {
  if (family !== 'any') throw cannotTell('a Worker cannot choose the address family');
}

function admit(run: Run, host: string): void {
  const refusal = whyPrivate(host, [], run.context.guard);
  if (refusal !== null) throw new ProbeFailure('blocked_target', refusal);
  // A result keeps its observations only if it has an address, and a Worker knows just the name.
  run.seen.address = host.slice(0, 64);
}

/** Only the deadline counts against the target. */
function within<T>(run: Run, stage: 'connect' | 'exchange', work: () => Promise<T>): Promise<T> {
  return run.step<T>(stage, (done, fail) => {
    Promise.resolve()
      .then(work)
      .then(done, (error: unknown) =>
        fail(cannotTell(`a Worker cannot tell why it failed: ${messageOf(error)}`)),
      );
  });
}
