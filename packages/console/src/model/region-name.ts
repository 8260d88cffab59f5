import type { RegionResource } from '@trustmonitor/protocol';

type Named = Pick<RegionResource, 'region' | 'name'>;

/** `東京 (tokyo)`. Checks and evidence carry only the id, so it stays in sight. */
export const regionWords = ({ region, name }: Named): string =>
  name === undefined ? region : `${name} (${region})`;

export const regionChoice = (one: Named) => [one.region, regionWords(one)] as const;
