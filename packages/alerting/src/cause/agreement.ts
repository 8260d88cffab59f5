/** How many regions support a finding. Regions that saw something else weaken it. */
import type { Scene, Witness } from './scene.ts';

/** One region's finding. Regions with the same `key` agree, even if their texts differ. */
export interface Claim {
  readonly key: string;
  readonly text: string;
}

export interface Consensus extends Claim {
  readonly regions: readonly string[];
  /** Whether all regions with relevant data agree. */
  readonly isAgreed: boolean;
}

/**
 * The strict majority's finding, in its first region's words, or null. `claimOf` returns null for a region that saw
 * something else, and undefined for one without relevant data.
 */
export function consensusOf(
  { witnesses }: Scene,
  claimOf: (witness: Witness) => Claim | null | undefined,
): Consensus | null {
  const all = witnesses.flatMap((witness) => {
    const claim = claimOf(witness);
    return claim === undefined ? [] : [{ region: witness.region, claim }];
  });
  const claims = new Map<string, { readonly text: string; readonly regions: string[] }>();
  for (const { region, claim } of all) {
    if (claim === null) continue;
    const known = claims.get(claim.key);
    if (known === undefined) claims.set(claim.key, { text: claim.text, regions: [region] });
    else known.regions.push(region);
  }
  const [most] = [...claims].toSorted(([, a], [, b]) => b.regions.length - a.regions.length);
  if (most === undefined || most[1].regions.length * 2 <= all.length) return null;
  const [key, { text, regions }] = most;
  return { key, text, regions, isAgreed: regions.length === all.length };
}

const MAX_LISTED = 3;

/** `in all regions`, `in eu-west and us-east`, `in 5 of 7 regions`. */
export function describeRegions(all: number, regions: readonly string[]): string {
  if (regions.length === all && regions.length > 1) return 'in all regions';
  if (regions.length > MAX_LISTED) return `in ${regions.length} of ${all} regions`;
  return `in ${listed(regions)}`;
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(all: readonly string[]): string {
  return all.length < 2 ? all.join() : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
