/**
 * When subscribers are notified of maintenance. Pure. Announcements are immutable, so a change of a
 * window cancels one occurrence and announces another; for subscribers that is one change.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { BLIP_MS } from '../view/blips.ts';
import type { Named } from '../view/view.ts';

export const NOTICE_MS = 3 * DAY_MS;
/** A cancellation and its replacement carry one time, but round it differently. */
const SAME_CHANGE_MS = 1;

export interface Occurrence {
  readonly id: string;
  readonly window: string;
  readonly reason: string;
  readonly components: readonly Named[];
  readonly announcedAtMs: number;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly cancelledAtMs: number | null;
  /** When it was last extended. */
  readonly extendedAtMs?: number;
  /** The id of the occurrence that subscribers knew it as. */
  readonly replaces?: string;
}

export type Stage =
  | 'scheduled'
  | 'rescheduled'
  | 'in_progress'
  | 'extended'
  | 'completed'
  | 'cancelled';

export interface Due<T> {
  readonly dueMs: number;
  readonly what: T;
}

export interface MaintenanceTopic {
  readonly occurrence: Occurrence;
  readonly stages: readonly Due<Stage>[];
}

/** `occurrences`: in time order. */
export function maintenanceTopics(occurrences: readonly Occurrence[]): MaintenanceTopic[] {
  const successors = successorsAmong(occurrences);
  const before = new Map([...successors].map(([old, next]) => [next, old]));
  /** The latest of it and its predecessors that subscribers were notified of. */
  const knownAs = (one: Occurrence | undefined): Occurrence | undefined => {
    if (one === undefined) return undefined;
    const earlier = knownAs(before.get(one));
    const firstMs = earlier === undefined ? noticeAt(one) : one.announcedAtMs;
    return (one.cancelledAtMs ?? Infinity) >= firstMs + BLIP_MS ? one : earlier;
  };
  return occurrences.map((occurrence): MaintenanceTopic => {
    const { cancelledAtMs } = occurrence;
    if (cancelledAtMs === null) return upcoming(occurrence, knownAs(before.get(occurrence)));
    const kept = successors.get(occurrence)?.components ?? [];
    const components = occurrence.components.filter(({ id }) => !kept.some((one) => one.id === id));
    const known = components.length > 0 ? knownAs(occurrence) : undefined;
    if (known === undefined) return { occurrence, stages: [] };
    return {
      occurrence: { ...known, components },
      stages: [{ what: 'cancelled', dueMs: cancelledAtMs }],
    };
  });
}

const noticeAt = ({ announcedAtMs, fromMs }: Occurrence): number =>
  Math.max(announcedAtMs, fromMs - NOTICE_MS);

function upcoming(occurrence: Occurrence, known: Occurrence | undefined): MaintenanceTopic {
  const { announcedAtMs, fromMs, untilMs, extendedAtMs } = occurrence;
  const stages: Due<Stage>[] = [
    { what: 'scheduled', dueMs: noticeAt(occurrence) },
    { what: 'in_progress', dueMs: Math.max(announcedAtMs, fromMs) },
    ...(extendedAtMs === undefined ? [] : [{ what: 'extended' as const, dueMs: extendedAtMs }]),
    { what: 'completed', dueMs: untilMs },
  ];
  if (known === undefined) return { occurrence, stages };
  const later = stages.filter(({ what, dueMs }) => what !== 'scheduled' || dueMs > announcedAtMs);
  return {
    occurrence: { ...occurrence, replaces: known.id },
    stages: [{ what: 'rescheduled', dueMs: announcedAtMs }, ...later],
  };
}

/** Pairs each cancelled occurrence with one that the same change announced, first by equal starts. */
function successorsAmong(occurrences: readonly Occurrence[]): Map<Occurrence, Occurrence> {
  const pairs = new Map<Occurrence, Occurrence>();
  const taken = new Set<Occurrence>();
  for (const needsSameStart of [true, false]) {
    for (const old of occurrences) {
      const { window, cancelledAtMs, announcedAtMs, fromMs } = old;
      if (cancelledAtMs === null || pairs.has(old)) continue;
      const next = occurrences.find(
        (one) =>
          one.window === window &&
          !taken.has(one) &&
          one.announcedAtMs > announcedAtMs &&
          Math.abs(one.announcedAtMs - cancelledAtMs) <= SAME_CHANGE_MS &&
          (!needsSameStart || one.fromMs === fromMs),
      );
      if (next === undefined) continue;
      pairs.set(old, next);
      taken.add(next);
    }
  }
  return pairs;
}
