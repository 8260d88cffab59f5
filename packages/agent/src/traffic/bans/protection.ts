/** Clients that are never banned. A network is protected if any address in it is. */
import { interfaceAddresses } from '../../vitals/addresses.ts';
import type { Client } from '../floods/window.ts';
import type { LogSource } from '../settings.ts';
import type { Crawlers } from '../crawlers.ts';
import { PRIVATE_RANGES, overlaps, rangeOf, rangesOf } from '../../address-ranges.ts';

/** Why an address or network is protected; null if it is not. */
export type Protection = (name: string) => string | null;

/** The lists of all sources apply to each, because a ban closes shared ports. */
export function protectionOf(sources: readonly LogSource[], fleet: readonly string[]): Protection {
  const lists = [
    ['it is on the allow list', rangesOf(sources.flatMap(({ ban }) => ban?.allow ?? []))],
    ['it is a trusted proxy', rangesOf(sources.flatMap(({ trustedProxies }) => trustedProxies))],
    ['it is a private address', PRIVATE_RANGES],
    ['it is an agent or an operator', rangesOf([...fleet, ...interfaceAddresses()])],
  ] as const;
  return (name) => {
    const range = rangeOf(name);
    if (range === null) return 'it is not an address';
    return lists.find(([, ranges]) => overlaps(range, ranges))?.[0] ?? null;
  };
}

/** Whether the operator has agreed to ban this proxy. One confirmed address does not confirm its network. */
export function isConfirmed(name: string, isNetwork: boolean, listed: readonly string[]): boolean {
  const range = rangeOf(name);
  if (range === null) return false;
  const covering = rangesOf(listed).filter(([, bits]) => !isNetwork || bits <= range[1]);
  return overlaps(range, covering);
}

/** Per network. */
const MAX_LOOKUPS = 4;

/** Protects search engines, including those that cannot be verified right now. */
export async function crawlerProtection(
  name: string,
  clients: readonly Client[],
  crawlers: Crawlers,
  nowMs: number,
): Promise<string | null> {
  const claiming = clients
    .filter((client) => client.name === name || client.network === name)
    .flatMap(({ crawler }) => crawler ?? [])
    .slice(0, MAX_LOOKUPS);
  const verdicts = await Promise.all(claiming.map((address) => crawlers.verify(address, nowMs)));
  if (verdicts.includes('genuine')) return 'it is a search engine';
  return verdicts.includes('unknown') ? 'it may be a search engine, and DNS is failing' : null;
}
