/** Investigates a failure after the vote: DNS delegation and the network path. */
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import {
  checkKindOf,
  serviceEndpointsOf,
  lastOriginOf,
  type CheckDefinition,
  type Finding,
} from '@trustmonitor/protocol';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { Guard } from '../guard.ts';
import { hostAndPort } from '../net/host-name.ts';
import type { Attempt, ResolverSettings } from '../probe.ts';
import { compareNames } from './names.ts';
import { tracePath } from './path.ts';

export interface InvestigationContext {
  readonly guard: Guard;
  /** Aborting returns the findings so far. */
  readonly signal: AbortSignal;
  readonly resolver?: ResolverSettings;
}

/** Failures that call for a traceroute. */
const UNREACHED: ReadonlySet<string> = new Set(['connect_timeout', 'connect_unreachable']);

export interface Plan {
  readonly host: string;
  readonly port: number | null;
  readonly asksNames: boolean;
  readonly tracesPath: boolean;
}

/**
 * Null if there is nothing to investigate, as when the server responded. `isCompared`: other
 * regions cannot reach the target, so a working path is useful too.
 */
export function planFor(
  check: CheckDefinition,
  attempt: Attempt,
  isCompared: boolean,
): Plan | null {
  if (attempt.outcome === 'up' && !isCompared) return null;
  const endpoint = endpointOf(check, attempt);
  if (endpoint === null || check.expect === 'down') return null;
  const failure = attempt.outcome === 'down' ? (attempt.failure?.class ?? '') : '';
  const asksNames = /^(?:dns|connect|tls)_/.test(failure);
  const isConnected = attempt.outcome === 'up';
  const tracesPath = endpoint.port !== null && (UNREACHED.has(failure) || isConnected);
  return asksNames || tracesPath ? { ...endpoint, asksNames, tracesPath } : null;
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
  context: InvestigationContext,
): Promise<Finding[]> {
  const { guard, signal } = context;
  const isUnresolved = failure?.class.startsWith('dns_') === true;
  const names = {
    ...context,
    resolved: isUnresolved ? [failure.detail] : (response?.addresses ?? []),
    isRefused: failure?.class === 'dns_failure',
  };
  const address = response?.address ?? null;
  // The recorded address may be one that the guard refused.
  const mayTrace = address !== null && guard.refusal(address, host) === null;
  const found = await Promise.all([
    asksNames ? compareNames(host, names) : null,
    tracesPath && mayTrace && port !== null ? tracePath({ address, port }, signal) : null,
  ]);
  return found.filter((finding) => finding !== null);
}

/** The last endpoint contacted. Null for proxied, DNS and non-network checks. */
function endpointOf(check: CheckDefinition, attempt: Attempt): Pick<Plan, 'host' | 'port'> | null {
  const [service, another] = serviceEndpointsOf(check);
  // A replica set has no single host.
  const named = another === undefined ? (service ?? check) : check;
  if ('host' in named) {
    const { reachesBy } = checkKindOf(check);
    if (reachesBy === 'lookUp') return null;
    const host = isIP(named.host) === 0 ? domainToASCII(named.host) : named.host;
    return host === ''
      ? null
      : { host, port: 'port' in named && reachesBy === undefined ? named.port : null };
  }
  const origin = lastOriginOf(check, attempt);
  return origin !== null && URL.canParse(origin) ? hostAndPort(new URL(origin)) : null;
}
