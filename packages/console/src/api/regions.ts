import { matchRegions, type RegionResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useAll, type Resource } from './resource.ts';

const NONE: readonly RegionResource[] = [];

/** All regions, with what went wrong. */
export function useRegionsRead(): Resource<readonly RegionResource[]> {
  return useAll<RegionResource>('/v1/regions', 200, {
    everyMs: 15_000,
    on: ({ type }) => type.startsWith('region.') || type.startsWith('agent.'),
  });
}

/** All regions; none before they have been read. The same array until it is read again. */
export function useRegions(): readonly RegionResource[] {
  return useRegionsRead().data ?? NONE;
}

/** Names of the regions that a monitor's patterns (`eu-*`) mean; the same array while they are the same. */
export function useNamed(
  patterns: readonly string[],
  regions: readonly RegionResource[],
): readonly string[] {
  const names = matchRegions(patterns, regions).map(({ region }) => region);
  const said = names.join(' ');
  return useMemo(() => said.split(' ').filter(Boolean), [said]);
}
