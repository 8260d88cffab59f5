/** `regions:` at the top level: names for sets of regions, which monitors and defaults may use. */
import { Monitor, Slug, parserOf, type MonitorDefaults } from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Fault } from './fault.ts';
import { at } from './pointer.ts';
import { checkValue } from './sections.ts';

/** The regions and region patterns of each named set. */
export type RegionSets = ReadonlyMap<string, readonly string[]>;

export const RegionSet = Monitor.properties.regions;

const setParser = parserOf(RegionSet);
const nameParser = parserOf(Slug);

/** Sets are shared by all files of a folder. */
export function readRegionSets(sources: readonly SourceDocument[], faults: Fault[]): RegionSets {
  const placed = sources.flatMap((source) => setsOf(source, faults));
  const names = new Set(placed.map(({ name }) => name));
  const sets = new Map<string, readonly string[]>();
  for (const { source, name, regions } of placed) {
    const path = ['regions', name];
    if (sets.has(name)) faults.push(source.keyFault(path, 'is the name of a set already'));
    for (const [i, region] of regions.entries()) {
      const isExclusion = region.startsWith('!');
      if (!names.has(region) && !isExclusion) continue;
      const what = isExclusion
        ? `a set cannot leave regions out; write that in the monitor: regions: [${name}, '${region}']`
        : `"${region}" is a set itself; write its regions out`;
      faults.push(source.fault([...path, String(i)], what));
    }
    sets.set(name, regions);
  }
  return sets;
}

interface PlacedSet {
  readonly source: SourceDocument;
  readonly name: string;
  readonly regions: readonly string[];
}

function setsOf(source: SourceDocument, faults: Fault[]): PlacedSet[] {
  const value = at(source.value, ['regions']);
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object' || Array.isArray(value)) {
    const what =
      'must be a map from the name of a set to its regions: "europe: [eu-west, eu-north]"';
    faults.push(source.fault(['regions'], what));
    return [];
  }
  return Object.entries(value).flatMap(([name, regions]): PlacedSet[] => {
    const path = ['regions', name];
    if (!nameParser.check(name)) {
      const what = 'must be a name of 1 to 63 lower-case letters, digits and dashes';
      faults.push(source.keyFault(path, what));
      return [];
    }
    const isValid = checkValue(source, path, RegionSet, faults, (rest) => setParser.parse(rest));
    return isValid ? [{ source, name, regions: regions as string[] }] : [];
  });
}

/** Expands set names to regions, without duplicates. `!name` leaves out the whole set. */
export function withRegionsOf<T extends Pick<MonitorDefaults, 'regions'>>(
  settings: T,
  sets: RegionSets,
): T {
  const { regions } = settings;
  if (!Array.isArray(regions)) return settings;
  const written = regions.flatMap((region) => {
    // The monitor's schema is applied later, and names what is no text.
    const mark = typeof region === 'string' && region.startsWith('!') ? '!' : '';
    const set = sets.get(mark === '' ? region : region.slice(1));
    return set?.map((one) => mark + one) ?? [region];
  });
  return { ...settings, regions: [...new Set(written)] };
}
