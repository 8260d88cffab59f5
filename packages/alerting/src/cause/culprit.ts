/** Compares failures by region and by address, and finds which of the two separates them from the successes. */

/** What one check of one region saw at one address. */
export interface Sighting {
  readonly region: string;
  readonly host: string;
  readonly address: string;
  /** All addresses of the host, as the region resolved it. */
  readonly offered: readonly string[];
  /** In words; null if it passed. */
  readonly failure: string | null;
  readonly round: string;
  readonly atMs: number;
}

/** A region's latest sighting of an address. */
export interface Tally extends Sighting {
  /** The rounds in a row with that outcome. `atMs` is the first of them. */
  readonly rounds: number;
  /** Grows while the region sees only other addresses. */
  readonly staleness: number;
}

export interface FailingAddresses {
  readonly failing: readonly string[];
  readonly working: readonly string[];
  /** The latest failure, in words. */
  readonly reason: string;
}

export type Culprit =
  | { readonly by: 'region'; readonly failing: readonly string[] }
  | (FailingAddresses & {
      readonly by: 'address';
      /** How often they have failed without a success in between, and since when. */
      readonly failures: number;
      readonly sinceMs: number;
    });

/** Agents try a failing address at least every tenth check. One that three answers of the DNS lack is gone. */
const STALENESS = { limit: 60, notOffered: 20 };

/** `sightings` are those of one result. */
export function tallySightings(before: readonly Tally[], sightings: readonly Sighting[]): Tally[] {
  const [first] = sightings;
  const isSame = (a: Sighting, b: Sighting): boolean =>
    a.region === b.region && a.address === b.address;
  const others = before.flatMap((tally) => {
    if (tally.region !== first?.region) return tally;
    if (sightings.some((one) => isSame(one, tally))) return [];
    // A host often redirects to another at the same addresses.
    const offered = sightings.find(
      ({ host, address }) => host === tally.host || tally.offered.includes(address),
    )?.offered;
    const isGone = offered?.includes(tally.address) === false;
    const staleness = tally.staleness + (isGone ? STALENESS.notOffered : 1);
    return staleness < STALENESS.limit ? { ...tally, staleness } : [];
  });
  const seen = sightings.map((one): Tally => {
    const last = before.find((tally) => isSame(one, tally) && hasFailed(tally) === hasFailed(one));
    const rounds = (last?.rounds ?? 0) + Number(last?.round !== one.round);
    return { ...one, rounds, atMs: last?.atMs ?? one.atMs, staleness: 0 };
  });
  return [...others, ...seen];
}

export const hasFailed = ({ failure }: Sighting): boolean => failure !== null;

/**
 * Null if neither separates them. If both do, it is the regions, unless each has failed twice at its address and could
 * have had a working one: an agent that fails everywhere takes another address each time.
 */
export function findCulprit(tallies: readonly Tally[]): Culprit | null {
  const byRegion = separate(tallies, 'region');
  // A region may take long to return to an address that has recovered, and must not hide the next that fails.
  const current = byRegion === null ? tallies.filter((one) => !isOver(one, tallies)) : tallies;
  for (const ofHost of Map.groupBy(current, ({ host }) => host).values()) {
    const byAddress = separate(ofHost, 'address');
    const failed = ofHost.filter(hasFailed);
    const hadChoice = ({ rounds, offered }: Tally): boolean =>
      rounds > 1 && offered.some((address) => byAddress?.working.includes(address));
    if (byAddress === null || (byRegion !== null && !failed.every(hadChoice))) continue;
    return {
      by: 'address',
      ...byAddress,
      reason: failed.at(-1)?.failure ?? '',
      failures: failed.reduce((sum, { rounds }) => sum + rounds, 0),
      sinceMs: Math.min(...failed.map(({ atMs }) => atMs)),
    };
  }
  return byRegion && { by: 'region', failing: byRegion.failing };
}

/** Whether it is a failure at an address that has passed since. */
const isOver = (tally: Tally, all: readonly Tally[]): boolean =>
  hasFailed(tally) &&
  all.some((one) => one.address === tally.address && !hasFailed(one) && one.round > tally.round);

/** Null unless some values only fail, and the others only pass. */
function separate(tallies: readonly Tally[], key: 'region' | 'address') {
  const list = (hasToFail: boolean): string[] =>
    [
      ...new Set(tallies.flatMap((one) => (hasFailed(one) === hasToFail ? one[key] : []))),
    ].toSorted();
  const [failing, working] = [list(true), list(false)];
  const isMixed = failing.some((value) => working.includes(value));
  return failing.length === 0 || working.length === 0 || isMixed ? null : { failing, working };
}

const MAX_NAMED = 2;

/** `192.0.2.1 and 192.0.2.2`, or `192.0.2.1 and 3 other addresses`. */
export function nameAddresses(addresses: readonly string[]): string {
  const [first, ...others] = addresses;
  return addresses.length > MAX_NAMED
    ? `${first} and ${others.length} other addresses`
    : addresses.join(' and ');
}

/** `192.0.2.1 works` */
export const describeWorking = ({ working }: FailingAddresses): string =>
  `${nameAddresses(working)} ${working.length === 1 ? 'works' : 'work'}`;

/** `192.0.2.2 fails (HTTP 502 Bad Gateway), and 192.0.2.1 works`. A short title keeps what is before the parentheses. */
export function describeAddresses(found: FailingAddresses): string {
  const { failing, reason } = found;
  const verb = failing.length === 1 ? 'fails' : 'fail';
  return `${nameAddresses(failing)} ${verb} (${reason}), and ${describeWorking(found)}`;
}
