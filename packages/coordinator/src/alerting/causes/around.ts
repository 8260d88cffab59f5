/** The context of a failure: other incidents, and maintenance. */
import type { Neighbour, PlannedWindow, PlannedWork } from '@trustmonitor/alerting';
import { isIP } from 'node:net';
import { isSelected, areApart, type Monitor } from '@trustmonitor/protocol';
import ipaddr from 'ipaddr.js';
import { runningWindows } from '../../history/maintenance/running.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOthers, type OtherIncident } from './around-table.ts';
import { selectMemberships, type Memberships } from '../../platform/teams/index.ts';

export interface Around {
  readonly others: readonly OtherIncident[];
  readonly windows: readonly PlannedWindow[];
  readonly memberships: Memberships;
}

/** Stands for a monitor that some who read the explanation may not see. */
export const UNNAMED = 'a monitor of another team';

/** Related failures are confirmed within a few minutes of each other. */
const BEFORE_MS = 5 * 60_000;

/** Read once for all monitors that fail at that time. */
export async function lookAround(db: Queryable, atMs: number): Promise<Around> {
  const all = await selectOthers(db, atMs - BEFORE_MS);
  // Only the newest incident of each monitor.
  const others = all.filter(
    ({ monitor }, i) => all.findIndex((one) => one.monitor.id === monitor.id) === i,
  );
  return {
    others,
    windows: await runningWindows(db, atMs),
    memberships: await selectMemberships(db),
  };
}

/** `addresses`: the IP addresses that were probed. */
export function neighboursOf(
  monitor: Monitor,
  addresses: readonly string[],
  { others, memberships }: Around,
): Neighbour[] {
  const readers = memberships.get(monitor.id) ?? [];
  return others.flatMap((other): Neighbour[] => {
    const { id, name } = other.monitor;
    if (id === monitor.id) return [];
    const teams = memberships.get(id) ?? [];
    if (areApart({ teams: readers }, { teams }) && monitor.dependsOn?.includes(id) !== true)
      return [];
    const shared = sharedWith(monitor, addresses, other);
    if (shared === null) return [];
    const isKnown = readers.every((team) => teams.includes(team));
    const { shares, place } = shared;
    const reason = isKnown ? other.reason : 'it is down';
    return [
      { name: isKnown ? name : UNNAMED, reason, shares, place, failedAtMs: other.failedAtMs },
    ];
  });
}

function sharedWith(
  { dependsOn = [] }: Monitor,
  addresses: readonly string[],
  other: OtherIncident,
): Pick<Neighbour, 'shares' | 'place'> | null {
  const isNeeded = dependsOn.some((one) =>
    typeof one === 'string' ? one === other.monitor.id : isSelected(other.monitor, one),
  );
  if (isNeeded) return { shares: 'dependency', place: null };
  const address = addresses.find((one) => other.addresses.includes(one));
  if (address !== undefined) return { shares: 'address', place: address };
  const network = networksOf(addresses).find((one) => networksOf(other.addresses).includes(one));
  return network === undefined ? null : { shares: 'network', place: network };
}

/** Parsing an address is slow, and a wide outage compares each with hundreds. */
const parsedNetworks = new WeakMap<readonly string[], readonly string[]>();

function networksOf(addresses: readonly string[]): readonly string[] {
  const networks =
    parsedNetworks.get(addresses) ?? addresses.flatMap((one) => networkOf(one) ?? []);
  parsedNetworks.set(addresses, networks);
  return networks;
}

/** The smallest routable prefix: a /24, or a /48 for IPv6. Null for an invalid address. */
function networkOf(address: string): string | null {
  if (isIP(address) === 0) return null;
  const parsed = ipaddr.process(address);
  const [bits, kind] = parsed.kind() === 'ipv4' ? [24, ipaddr.IPv4] : [48, ipaddr.IPv6];
  const cidr = `${parsed.toNormalizedString().replace(/%.*/, '')}/${bits}`;
  return `${kind.networkAddressFromCIDR(cidr).toString()}/${bits}`;
}

/** The monitor's maintenance in progress at that time. */
export function plannedFor(
  monitor: Monitor,
  atMs: number,
  { windows, memberships }: Around,
): PlannedWork[] {
  const teams = memberships.get(monitor.id) ?? [];
  return windows
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && untilMs > atMs)
    .filter(({ selector }) => isSelected({ ...monitor, teams }, selector))
    .map(({ reason, fromMs }) => ({ reason, fromMs }));
}
