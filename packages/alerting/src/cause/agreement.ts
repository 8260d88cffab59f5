/** How many regions support a finding. Regions that saw something else weaken it. */
import type { Scene, Witness } from './scene.ts';

/** One region's finding. Regions with the same `key` agree, even if their texts differ. */
export interface Saying {
  readonly key: string;
  readonly text: string;
}

export interface Said extends Saying {
  readonly regions: readonly string[];
  /** Whether every region that could say it does. */
  readonly isAgreed: boolean;
}

/**
 * What most regions say, in the words of the first; null where it is no more than half of those that could
 * know. `says`: null for a region that saw something else, undefined for one that cannot know.
 */
export function saidBy(
  { witnesses }: Scene,
  says: (witness: Witness) => Saying | null | undefined,
): Said | null {
  const all = witnesses.flatMap((witness) => {
    const saying = says(witness);
    return saying === undefined ? [] : [{ region: witness.region, saying }];
  });
  const sayings = new Map<string, { readonly text: string; readonly regions: string[] }>();
  for (const { region, saying } of all) {
    if (saying === null) continue;
    const known = sayings.get(saying.key);
    if (known === undefined) sayings.set(saying.key, { text: saying.text, regions: [region] });
    else known.regions.push(region);
  }
  const [most] = [...sayings].toSorted(([, a], [, b]) => b.regions.length - a.regions.length);
  if (most === undefined || most[1].regions.length * 2 <= all.length) return null;
  const [key, { text, regions }] = most;
  return { key, text, regions, isAgreed: regions.length === all.length };
}

const MOST_NAMED = 3;

/** `in all regions`, `in eu-west and us-east`, `in 5 of 7 regions`. */
export function whereWords({ witnesses }: Scene, regions: readonly string[]): string {
  if (regions.length === witnesses.length && regions.length > 1) return 'in all regions';
  if (regions.length > MOST_NAMED) return `in ${regions.length} of ${witnesses.length} regions`;
  return `in ${listed(regions)}`;
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(all: readonly string[]): string {
  return all.length < 2 ? all.join() : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
