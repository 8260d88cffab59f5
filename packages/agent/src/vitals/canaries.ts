/**
 * Canaries: endpoints whose response shows that the agent's network works. They are checked at the start, and after a
 * failed probe, before the failure is blamed on the target.
 *
 * Configured canaries (`TM_CANARIES`) should be outside the region, at different providers, and
 * one of them given by a name with both families, so that DNS and IPv6 are covered too.
 *
 * The default is the broker. It detects a lost network or exhausted sockets, but not broken DNS, or
 * a lost internet route if the broker is reached another way. A refused connection counts as a
 * response, so a broker outage is harmless, but a local firewall that rejects everything goes
 * unnoticed.
 */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { once, setMaxListeners } from 'node:events';
import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { connect } from 'node:net';
import { chooseProxy, endpoint, racing } from '@trustmonitor/outbound';
import { isGatewayUrl } from '@trustmonitor/protocol';
import { bare, type CanaryTarget } from '../config.ts';
import { errnoOf, messageOf } from '../errors.ts';

/** Null if the canary responded, otherwise the error, or why it has no say. */
type Answer = string | null | { readonly untested: string };

/** Never rejects. */
export type Canary = (signal: AbortSignal) => Promise<Answer>;

export type Resolve = (host: string) => Promise<readonly LookupAddress[]>;

export interface CanaryReport {
  readonly state: 'ok' | 'failed' | 'untested';
  /** The errors of the failed canaries. */
  readonly detail: string;
}

interface CanaryRun {
  readonly beganAt: number;
  readonly endedAt: number;
  readonly report: CanaryReport;
}

/** Times use the same clock as `now`. */
export interface CanaryQuery {
  /** When the failed probe began. Default: now. */
  readonly probeBeganAt?: number | undefined;
  /** Ignore canary results from before this time. By default they may be seconds old. */
  readonly since?: number | undefined;
  /**
   * The probe timed out, so only a success from after it began counts. An earlier failure still does: behind a black
   * hole, waiting for another would make the abstention miss its round.
   */
  readonly hasTimedOut?: boolean;
}

export interface Canaries {
  /** Null until they have been asked. */
  readonly latest: CanaryReport | null;
  /**
   * Whether a majority of the canaries respond. Also fails if the probe began before they
   * recovered, since the local outage may have caused its failure.
   */
  ask(query?: CanaryQuery): Promise<CanaryReport>;
}

const NATS_PORT = 4_222;

/** A live canary answers in milliseconds; a vote has seconds. */
const TIMEOUT_MS = 2_000;

/**
 * Long enough for a thousand simultaneous failures to share one check, and shorter than failure
 * confirmation (5 s by default), so that no two rounds rely on the same result.
 */
const CACHE_MS = 2_000;

/**
 * Canaries are not watched all the time. If a success follows a failure within this time (the
 * default check interval), the network counts as down in between.
 */
const MAX_OUTAGE_GAP_MS = 30_000;

/** `now` is a monotonic clock in milliseconds. */
export function createCanaries(
  canaries: readonly Canary[],
  now: () => number = () => performance.now(),
): Canaries {
  let latest: CanaryRun | null = null;
  /** When the canaries last recovered, and their errors before that. */
  let recovery: { readonly at: number; readonly detail: string } | null = null;
  let running: Promise<CanaryRun> | null = null;

  async function checkAll(): Promise<CanaryRun> {
    const beganAt = now();
    const report = await askMajority(canaries);
    const run = { beganAt, endedAt: now(), report };
    if (latest !== null && endsOutage(latest, run)) {
      recovery = { at: run.endedAt, detail: latest.report.detail };
    }
    latest = run;
    running = null;
    return run;
  }

  async function recentReport(since: number): Promise<CanaryReport> {
    if (latest !== null && latest.beganAt >= since && now() - latest.endedAt < CACHE_MS) {
      return latest.report;
    }
    const run = await (running ??= checkAll());
    if (run.beganAt >= since) return run.report;
    // The running check began too early. All waiters share the next one.
    return (await (running ??= checkAll())).report;
  }

  return {
    get latest() {
      return latest?.report ?? null;
    },
    async ask({ probeBeganAt = now(), since = -Infinity, hasTimedOut = false } = {}) {
      const recent = await recentReport(since);
      const report =
        hasTimedOut && recent.state === 'ok' ? await recentReport(probeBeganAt) : recent;
      if (report.state !== 'ok' || recovery === null || probeBeganAt >= recovery.at) return report;
      return { state: 'failed', detail: `not yet when the probe began: ${recovery.detail}` };
    },
  };
}

function endsOutage(before: CanaryRun, run: CanaryRun): boolean {
  const hasRecovered = before.report.state !== 'ok' && run.report.state === 'ok';
  return hasRecovered && run.beganAt - before.endedAt < MAX_OUTAGE_GAP_MS;
}

/** Passes as soon as a majority has responded, so that one silent canary delays no vote. */
function askMajority(canaries: readonly Canary[]): Promise<CanaryReport> {
  if (canaries.length === 0) return Promise.resolve({ state: 'untested', detail: '' });
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  setMaxListeners(0, signal);
  const errors: string[] = [];
  const untested: string[] = [];
  let passed = 0;
  return new Promise((resolve) => {
    const count = (answer: Answer): void => {
      if (answer === null) passed += 1;
      else if (typeof answer === 'string') errors.push(answer);
      else untested.push(answer.untested);
      const tested = canaries.length - untested.length;
      if (passed * 2 > tested) resolve({ state: 'ok', detail: '' });
      else if (tested === 0) resolve({ state: 'untested', detail: untested.toSorted().join('; ') });
      else if (passed + errors.length === tested)
        resolve({ state: 'failed', detail: errors.toSorted().join('; ') });
    };
    for (const canary of canaries)
      canary(signal).then(count, (error: unknown) => count(messageOf(error)));
  });
}

export const hostOf = (target: CanaryTarget): string =>
  target.kind === 'tcp' ? target.host : bare(new URL(target.url).hostname);

/** The configured canaries, or else the broker, over each family. */
export function canariesOf(
  targets: readonly CanaryTarget[],
  brokerUrl: string,
  resolve: Resolve = sharedLookup(),
): Record<'ipv4' | 'ipv6', Canary[]> {
  const isBroker = targets.length === 0;
  const over = (family: 4 | 6): Canary[] =>
    (isBroker ? brokerTargets(brokerUrl) : targets).map((target) =>
      overFamily(family, hostOf(target), resolve, (addresses) =>
        target.kind === 'tcp'
          ? tcpCanary(target.host, target.port, isBroker, addresses)
          : httpCanary(target.url, addresses),
      ),
    );
  return { ipv4: over(4), ipv6: over(6) };
}

/** A name that does not resolve says nothing about a route. */
function overFamily(
  family: 4 | 6,
  host: string,
  resolve: Resolve,
  canaryAt: (addresses: Resolve) => Canary,
): Canary {
  return async (signal) => {
    const all = await Promise.race([
      resolve(host).catch((error: unknown) => errnoOf(error) ?? messageOf(error)),
      once(signal, 'abort').then(() => 'not resolved in time'),
    ]);
    if (typeof all === 'string') return { untested: `${host}: ${all}` };
    const own = all.filter((one) => one.family === family);
    if (own.length === 0) return { untested: `${host} has no IPv${family} address` };
    const answer = await canaryAt(() => Promise.resolve(own))(signal);
    // A server may listen on only one of its name's families.
    const isRefused = typeof answer === 'string' && answer.endsWith('ECONNREFUSED');
    return isRefused && own.length < all.length ? { untested: answer } : answer;
  };
}

/** The system's lookups cannot be cancelled, and would pile up behind a silent name server. */
function sharedLookup(): Resolve {
  const running = new Map<string, Promise<LookupAddress[]>>();
  return (host) => {
    const found =
      running.get(host) ?? lookup(host, { all: true }).finally(() => running.delete(host));
    running.set(host, found);
    return found;
  };
}

function brokerTargets(brokerUrl: string): CanaryTarget[] {
  if (isGatewayUrl(brokerUrl)) {
    // The first hop to the gateway may be a proxy.
    const url = new URL(brokerUrl.replace(/^ws/i, 'http'));
    const { host, port } = endpoint(chooseProxy(url, process.env) ?? url);
    return [{ kind: 'tcp', host, port }];
  }
  return brokerUrl.split(',').map((url) => {
    const { hostname, port } = new URL(url.trim());
    return { kind: 'tcp', host: bare(hostname), port: port === '' ? NATS_PORT : Number(port) };
  });
}

/** With `refusalCounts`, a refused connection also counts as a response. */
export function tcpCanary(
  host: string,
  port: number,
  refusalCounts = false,
  addresses?: Resolve,
): Canary {
  const name = `tcp://${host}:${port}`;
  return (signal) =>
    new Promise((resolve) => {
      const socket = connect({ host, port, signal, ...racing(port, addresses) });
      const end = (fault: string | null) => {
        socket.destroy();
        resolve(fault);
      };
      socket.once('connect', () => end(null));
      socket.on('error', (error: NodeJS.ErrnoException) => {
        const refused = error.code === 'ECONNREFUSED';
        end(refused && refusalCounts ? null : `${name}: ${reasonOf(error, signal)}`);
      });
    });
}

/** Any HTTP response counts, whatever its status. */
export function httpCanary(url: string, addresses?: Resolve): Canary {
  const get = url.startsWith('https:') ? httpsGet : httpGet;
  const port = Number(new URL(url).port || (get === httpsGet ? 443 : 80));
  return (signal) =>
    new Promise((resolve) => {
      // No shared agent: a connection that was kept open proves little about now.
      const request = get(url, { agent: false, signal, ...racing(port, addresses) }, (response) => {
        response.destroy();
        resolve(null);
      });
      request.on('error', (error) => resolve(`${url}: ${reasonOf(error, signal)}`));
    });
}

function reasonOf(error: NodeJS.ErrnoException, signal: AbortSignal): string {
  return signal.aborted ? 'no answer in time' : (error.code ?? error.message);
}
