/** What may explain a failure, looked for after the vote: names, and the path of packets. */
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { lastOriginOf, type CheckDefinition, type Finding } from '@trustmonitor/protocol';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { Guard } from '../guard.ts';
import type { Attempt, ResolverSettings } from '../probe.ts';
import { compareNames } from './names.ts';
import { tracePath } from './path.ts';

export interface InvestigationContext {
  readonly guard: Guard;
  /** Ends it; what was found by then counts. */
  readonly signal: AbortSignal;
  readonly resolver?: ResolverSettings;
}

/** Where packets go without an answer. */
const UNREACHED: ReadonlySet<string> = new Set(['connect_timeout', 'connect_unreachable']);

export interface Plan {
  readonly host: string;
  readonly port: number | null;
  readonly asksNames: boolean;
  readonly tracesPath: boolean;
}

/**
 * Null where there is nothing to look for: a server that answers says itself what is wrong. `isCompared`:
 * others do not reach it, so that a path which works is of use too.
 */
export function planFor(
  check: CheckDefinition,
  attempt: Attempt,
  isCompared: boolean,
): Plan | null {
  const place = placeOf(check, attempt);
  if (place === null || check.expect === 'down') return null;
  const failure = attempt.outcome === 'down' ? (attempt.failure?.class ?? '') : '';
  const asksNames = /^(?:dns|connect|tls)_/.test(failure);
  const isConnected = attempt.outcome === 'up' && isCompared;
  const tracesPath = place.port !== null && (UNREACHED.has(failure) || isConnected);
  return asksNames || tracesPath ? { ...place, asksNames, tracesPath } : null;
}

/** Less than the default wait for the confirming round, so that its votes carry the findings. */
const BUDGET_MS = 4_000;

export function investigate(
  plan: Plan,
  attempt: Attempt,
  context: InvestigationContext,
): Promise<Finding[]> {
  return withTimeLimit(BUDGET_MS, context.signal, (signal) =>
    collect(plan, attempt, { ...context, signal }),
  );
}

async function collect(
  { host, port, asksNames, tracesPath }: Plan,
  { response, failure }: Attempt,
  { guard, signal, resolver }: InvestigationContext,
): Promise<Finding[]> {
  const isUnresolved = failure?.class.startsWith('dns_') === true;
  const names = {
    ...{ guard, signal, ...(resolver === undefined ? {} : { resolver }) },
    resolved: isUnresolved ? [failure.detail] : (response?.addresses ?? []),
    isRefused: failure?.class === 'dns_failure',
  };
  const address = response?.address ?? null;
  // The address may be one that was only tried, and was refused.
  const mayTrace = address !== null && guard.refusal(address, host) === null;
  const found = await Promise.all([
    asksNames ? compareNames(host, names) : null,
    tracesPath && mayTrace && port !== null ? tracePath({ address, port }, signal) : null,
  ]);
  return found.filter((finding) => finding !== null);
}

/** Where it was last sent. Null for what is reached by way of others, or not over the network at all. */
function placeOf(check: CheckDefinition, attempt: Attempt): Pick<Plan, 'host' | 'port'> | null {
  if ('host' in check) {
    if (check.type === 'dns') return null;
    const host = isIP(check.host) === 0 ? domainToASCII(check.host) : check.host;
    return host === '' ? null : { host, port: 'port' in check ? check.port : null };
  }
  const origin = lastOriginOf(check, attempt);
  if (origin === null || !URL.canParse(origin)) return null;
  const { protocol, hostname, port } = new URL(origin);
  const usual = protocol === 'https:' || protocol === 'wss:' ? 443 : 80;
  return { host: bare(hostname), port: port === '' ? usual : Number(port) };
}

const bare = (hostname: string): string => hostname.replace(/^\[(.*)\]$/, '$1');
