/** Words for who is affected, which incidents and warnings share. */
import { listSome } from '../platform/runtime/text.ts';

const MAX_NAMED = 6;

/** `eu-west and eu-north` */
export function nameRegions(regions: readonly string[]): string {
  if (regions.length < 2 || regions.length > MAX_NAMED) return listSome(regions, MAX_NAMED);
  return `${regions.slice(0, -1).join(', ')} and ${regions.at(-1) ?? ''}`;
}

export const UNOBSERVED = 'no longer observed';

export const describeUnobserved = (regions: readonly string[]): string =>
  `${UNOBSERVED} from ${nameRegions(regions)}, where it may still fail`;
