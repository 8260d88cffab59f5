/** One outage as its reader asks about it: what was down, from when to when, seen by whom, and why. */
import { formatTimestamp } from '@trustmonitor/protocol';
import { isConfirmedLate, timeIn } from '../bundle/phases.ts';
import type { Sighting } from '../bundle/sightings.ts';
import type { Story } from '../bundle/story.ts';
import { dayOf, timeOf } from '../bundle/story-words.ts';

export interface Outage {
  readonly incident: string;
  readonly headline: string;
  /** The first failed check. */
  readonly beganAt: string;
  /** The first good check, or when the incident was closed without one. Null if it was still open. */
  readonly endedAt: string | null;
  readonly downMs: number;
  readonly partialMs: number;
  /** By the operator's word, no check saw this much of it, and the two lengths leave that out. Absent if there is none. */
  readonly unobservedMs?: number;
  /** `12 March 2026, 03:12:04 to 03:31:10 UTC`. */
  readonly period: string;
  /** When further checks confirmed each end, in words. */
  readonly confirmed: string;
  /** The regions that signed a failure. */
  readonly seenBy: readonly string[];
  /** What they saw, with the regions' names if they differ. */
  readonly reason: string;
  /** What a gap means for its times, in a sentence. Absent if it has none. */
  readonly gap?: string;
  /** The operator's word, oldest first. Absent if there are none. */
  readonly corrections?: Story['corrections'];
  readonly regions: readonly {
    readonly region: string;
    readonly group: string;
    readonly beginning: Sighting | null;
    readonly end: Sighting | null;
  }[];
}

export function describeOutage(story: Story): Outage {
  const { incident, headline, beganAtMs, endedAtMs, phases, regions } = story;
  const failed = regions.filter(({ beginning }) => beginning?.vote === 'down');
  return {
    incident,
    headline,
    beganAt: formatTimestamp(beganAtMs),
    endedAt: endedAtMs === null ? null : formatTimestamp(endedAtMs),
    downMs: timeIn(phases, 'down'),
    partialMs: timeIn(phases, 'partial'),
    ...(story.unobserved && { unobservedMs: story.unobserved.totalMs }),
    ...describeTimes(story),
    seenBy: failed.map(({ region }) => region),
    reason: describeReasons(failed),
    ...describeGap(story),
    ...(story.corrections.length > 0 && { corrections: story.corrections }),
    regions: regions.map(({ region, group, beginning, end }) => ({
      region,
      group,
      beginning,
      end,
    })),
  };
}

function describeGap(story: Story): Pick<Outage, 'gap'> {
  const { isReplaced, awaitsResults, isRestated, statedStartMs } = story;
  if (isReplaced) return { gap: 'These records were replaced. Ask for the newer file.' };
  if (awaitsResults) {
    return {
      gap: 'Results of agents that were cut off were still to come, and may change these times. Ask for a newer file.',
    };
  }
  if (statedStartMs !== null) {
    const start = `${dayOf(statedStartMs)}, ${timeOf(statedStartMs)} UTC`;
    return {
      gap: `By the operator's word, it began during a gap, on ${start}. This file does not prove that part.`,
    };
  }
  if (!isRestated) return {};
  return { gap: "These times are the operator's word, from its members' results during a gap." };
}

/** The most common first. */
function describeReasons(failed: Story['regions']): string {
  const regionsBy = new Map<string, string[]>();
  for (const { region, beginning } of failed) {
    const seen = beginning?.seen ?? '';
    regionsBy.set(seen, [...(regionsBy.get(seen) ?? []), region]);
  }
  if (regionsBy.size <= 1) return failed[0]?.beginning?.seen ?? 'not in this file';
  return [...regionsBy]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([seen, regions]) => `${seen} (${regions.join(', ')})`)
    .join('; ');
}

function describeTimes(story: Story): Pick<Outage, 'period' | 'confirmed'> {
  const { beganAtMs, endedAtMs, openedAtMs, resolvedAtMs, recordedAtMs, isSeenUp } = story;
  const day = dayOf(beganAtMs);
  const moment = (atMs: number): string =>
    `${dayOf(atMs) === day ? '' : `${dayOf(atMs)}, `}${timeOf(atMs)} UTC`;
  const start = `${day}, ${timeOf(beganAtMs)}`;
  const confirmed = `the outage at ${moment(openedAtMs)}`;
  if (endedAtMs === null || resolvedAtMs === null) {
    return { period: `${start} UTC; not over when signed at ${moment(recordedAtMs)}`, confirmed };
  }
  const late = isConfirmedLate(endedAtMs, resolvedAtMs)
    ? `; confirmed up only at ${moment(resolvedAtMs)}`
    : '';
  const edit =
    story.laterTarget === null
      ? ''
      : `; by then the check had been changed to ${story.laterTarget}`;
  const period = `${start} to ${moment(endedAtMs)}${late}${edit}`;
  return isSeenUp
    ? { period, confirmed: `${confirmed}, the recovery at ${moment(resolvedAtMs)}` }
    : { period: `${period}; closed without being seen up again`, confirmed };
}

export const SIGHTING_COLUMNS = ['Seen from', 'At the beginning', 'At the end'] as const;

export const sightingInWords = (sighting: Sighting | null): string =>
  sighting === null ? 'not in this file' : `${timeOf(sighting.at)} ${sighting.seen}`;
