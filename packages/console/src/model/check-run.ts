/** Reduces the events of a one-off check to each region's state. */
import type { CheckEvent, Vote } from '@trustmonitor/protocol';
import { plural } from './words.ts';

type Started = Extract<CheckEvent, { type: 'check.started' }>;
type ResultStep = Extract<CheckEvent, { type: 'check.result' }>;
type VerdictStep = Extract<CheckEvent, { type: 'check.verdict' }>;

export interface RegionRun {
  readonly region: string;
  readonly group: string;
  /** `waiting`: no result yet. `silent`: no result before the deadline. */
  readonly state: Vote | 'waiting' | 'silent';
  readonly attempts: readonly ResultStep[];
}

export interface CheckRun {
  readonly started: Started | null;
  readonly regions: readonly RegionRun[];
  readonly verdict: VerdictStep | null;
}

export const NOT_STARTED: CheckRun = { started: null, regions: [], verdict: null };

export function advance(run: CheckRun, event: CheckEvent): CheckRun {
  switch (event.type) {
    case 'check.started':
      return {
        started: event,
        regions: event.members
          .map(({ region, group }) => ({ region, group, state: 'waiting' as const, attempts: [] }))
          .toSorted((a, b) => a.region.localeCompare(b.region)),
        verdict: null,
      };
    case 'check.result':
      return inRegion(run, event.region, (before) => ({
        ...before,
        state: event.vote ?? before.state,
        attempts: [...before.attempts, event],
      }));
    case 'check.silent':
      return inRegion(run, event.region, (before) => ({ ...before, state: 'silent' }));
    case 'check.verdict':
      return { ...run, verdict: event };
  }
}

function inRegion(run: CheckRun, region: string, change: (r: RegionRun) => RegionRun): CheckRun {
  const regions = run.regions.map((one) => (one.region === region ? change(one) : one));
  return { ...run, regions };
}

/** Summarises the verdict and the vote count. */
export function outcomeOf({ verdict, up, down, required }: VerdictStep): string {
  if (up.length + down.length === 0) return 'No region could check it';
  if (required === 1 && up.length + down.length === 1)
    return `${up.length === 1 ? 'Up' : 'Down'} from 1 region`;
  const total = plural(up.length + down.length, 'region');
  const counted = verdict === 'down' ? `Down from ${down.length}` : `Up from ${up.length}`;
  return `${counted} of ${total} that answered; ${required} must agree`;
}
