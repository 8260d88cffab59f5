/** What the agent itself knows of a name that it asks a proxy for. The agent may have no name server that knows it. */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { finishesWithin } from '@trustmonitor/timeouts';
import { ProbeFailure } from '../failure.ts';
import { lookUp } from '../net/look-up.ts';
import { MAX_ADDRESSES } from '../net/resolve.ts';
import { addressesFromHosts, hostsPath } from '../net/system-names.ts';
import type { Run } from '../run.ts';

/** Short, because the proxy resolves the target itself. */
const LOOKUP_MS = 1_000;
/** The name does not exist, or has no such record. */
const DENIALS: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);

interface Lookup {
  readonly addresses: readonly string[];
  /** A name server said that there is no address. */
  readonly isDenied: boolean;
}

/** By host, so that a lost query is waited for once in a chain of redirects. */
const lookups = new WeakMap<Run, Map<string, Lookup>>();

/**
 * The guard checks the target's address as this agent resolves it. Any further restriction is up to
 * the proxy.
 */
export async function requirePermitted(run: Run, host: string): Promise<void> {
  const addresses = isIP(host) === 0 ? (await lookUpOnce(run, host)).addresses : [host];
  const refusals = addresses.map((address) => run.context.guard.refusal(address, host));
  const [first] = refusals;
  if (typeof first === 'string' && !refusals.includes(null)) {
    throw new ProbeFailure('blocked_target', first);
  }
}

/** The permitted IPv4 addresses, or null if the agent knows of no address at all. Throws as a direct check does if neither the proxy nor the agent finds the name. */
export async function listIpv4(
  run: Run,
  host: string,
  isKnownToProxy: boolean,
): Promise<string[] | null> {
  const known = await lookUpOnce(run, host);
  // The full lookup also tries the search list.
  const { addresses } = known.isDenied && !isKnownToProxy ? await lookUp(run, host, 'any') : known;
  if (addresses.length === 0) return null;
  return addresses
    .filter((address) => isIP(address) === 4 && run.context.guard.refusal(address, host) === null)
    .slice(0, MAX_ADDRESSES);
}

async function lookUpOnce(run: Run, host: string): Promise<Lookup> {
  const asked = lookups.get(run) ?? new Map<string, Lookup>();
  const lookup = asked.get(host) ?? (await lookUpBriefly(run, host));
  lookups.set(run, asked.set(host, lookup));
  return lookup;
}

async function lookUpBriefly(run: Run, host: string): Promise<Lookup> {
  const { servers, hostsFile = hostsPath() } = run.context.resolver ?? {};
  const known = await addressesFromHosts(host, hostsFile);
  if (known.length > 0) return { addresses: known, isDenied: false };
  const resolver = new Resolver({ timeout: LOOKUP_MS, tries: 1 });
  if (servers !== undefined) resolver.setServers(servers);
  const asked = Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
  // The target must keep nearly all of its timeout.
  const waitMs = Math.max(0, Math.min(LOOKUP_MS, run.remainingMs() / 10));
  if (!(await finishesWithin(waitMs, asked))) resolver.cancel();
  const answers = await asked;
  return {
    addresses: answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : [])),
    isDenied: answers.every(
      (answer) =>
        answer.status === 'rejected' && DENIALS.has((answer.reason as NodeJS.ErrnoException).code),
    ),
  };
}
