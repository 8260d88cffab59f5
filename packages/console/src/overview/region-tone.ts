/** The mark of a region on the overview. */
import type { RegionResource } from '@trustmonitor/protocol';
import type { Tone } from '../parts/mark.tsx';

/** The last result of a region without agents is stale. */
export function toneOf({ alive, quarantine, drain }: RegionResource, seen: Tone): Tone {
  if (drain !== null) return 'paused';
  return alive === 0 || quarantine !== null ? 'unknown' : seen;
}
