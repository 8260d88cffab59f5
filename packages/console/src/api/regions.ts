import { matchRegions, type RegionResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { regionChoice } from '../model/region-name.ts';
import { useAll, type Resource } from './resource.ts';

const NONE: readonly RegionResource[] = [];

export function useRegionsRead(): Resource<readonly RegionResource[]> {
  return useAll('/v1/regions', 200, {
    everyMs: 15_000,
    on: ({ type }) => type.startsWith('region.') || type.startsWith('agent.'),
  });
}

export const isVoting = ({ empty }: RegionResource): boolean => empty !== true;

/** Those that vote. Empty until loaded. The array is stable between reloads. */
export function useRegions(): readonly RegionResource[] {
  const all = useRegionsRead().data ?? NONE;
  return useMemo(() => all.filter(isVoting), [all]);
}

/** Looks up the words for a region's id. */
export function useRegionWords(): (region: string) => string {
  const words = new Map(useRegionsRead().data?.map(regionChoice));
  return (region) => words.get(region) ?? region;
}

/** The names of the regions that match the patterns (`eu-*`). Stable while they are unchanged. */
export function useNamed(
  patterns: readonly string[],
  regions: readonly RegionResource[],
): readonly string[] {
  const names = matchRegions(patterns, regions).map(({ region }) => region);
  const joined = names.join(' ');
  return useMemo(() => joined.split(' ').filter(Boolean), [joined]);
}
