/**
 * Flap detection.
 *
 * Each beginning and each end of an incident is a turn; these and each change of an open incident's
 * verdict are changes.
 *
 *     calm     -- the third turn, or the fifth change, within an hour --> flapping
 *     flapping -- no change for CALM_AFTER --------------------------> calm, and counts again
 *
 * A calm monitor is reported at once: an outage and its recovery always. The change that makes it
 * flap is notified at once, as a separate flapping alert. After that, incidents are still recorded,
 * but notified only once they are stable for LASTS_AFTER, so a lasting outage is still reported.
 *
 * Once flapping affects a channel, it is notified at most twice an hour, until an hour passes without
 * a notification. The second slot is reserved for bad news: anything else (a recovery, the start or
 * end of flapping) waits for a quiet hour. So a channel that last saw "up" can always be notified of
 * "down". A delayed notification carries the current state, and is dropped if it no longer applies.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { AlertFacts, Hold, MonitorMemory } from './types.ts';

const TURNS = 3;
const CHANGES = 5;
/** Slower changes make at most two turns an hour, which is not flapping. */
const CALM_AFTER_MS = 1_800_000;
const LASTS_AFTER_MS = 600_000;
/** Longer than any dependent needs to recover. */
const RECOVERED_FOR_MS = 24 * HOUR_MS;

/** How often per hour a channel is notified of a flapping monitor. */
export const LIMIT = { badNews: 2, other: 1 } as const;

export const CALM: MonitorMemory = {
  changes: [],
  flappingSinceMs: null,
  lastTurn: null,
  notices: [],
  recoveredAtMs: null,
};

export const flappingKey = (monitor: string): string => `flapping/${monitor}`;

/** The flapping alert, routed like the incident that triggered it. */
export function flappingFacts(incident: AlertFacts, monitor: string): AlertFacts {
  return { ...incident, key: flappingKey(monitor), kind: 'flapping' };
}

/** Records that an incident opened, resolved or changed its verdict. */
export function noteChange(
  memory: MonitorMemory,
  { news, isTurn }: { readonly news: number; readonly isTurn: boolean },
  atMs: number,
): MonitorMemory {
  const recent = memory.changes.filter((change) => atMs - change.atMs < HOUR_MS);
  const changes = [...recent, { atMs, isTurn }].slice(-CHANGES);
  const turns = changes.filter((change) => change.isTurn).length;
  const isOften = turns >= TURNS || changes.length >= CHANGES;
  const flappingSinceMs = memory.flappingSinceMs ?? (isOften ? atMs : null);
  return { ...memory, changes, flappingSinceMs, lastTurn: news };
}

/** Applies elapsed time. Null once the memory can be dropped. */
export function calmDown(memory: MonitorMemory, atMs: number): MonitorMemory | null {
  const { changes, flappingSinceMs, recoveredAtMs } = memory;
  if (flappingSinceMs !== null) {
    const isOver = atMs >= (calmAt(memory) ?? Infinity);
    return isOver ? { ...memory, flappingSinceMs: null, changes: [] } : memory;
  }
  const isForgotten =
    changes.every((change) => atMs - change.atMs >= HOUR_MS) &&
    recentNotices(memory, atMs).length === 0 &&
    (recoveredAtMs === null || atMs - recoveredAtMs >= RECOVERED_FOR_MS);
  return isForgotten ? null : memory;
}

/** When flapping ends; null if the monitor is not flapping. */
export function calmAt(memory: MonitorMemory): number | null {
  const changedAtMs = lastChangeAt(memory);
  return changedAtMs === null ? null : changedAtMs + CALM_AFTER_MS;
}

/** Until when flapping holds back an incident's notifications; null if the monitor is not flapping. */
export function lastsAt(memory: MonitorMemory): number | null {
  const changedAtMs = lastChangeAt(memory);
  return changedAtMs === null ? null : changedAtMs + LASTS_AFTER_MS;
}

/** Counts a notification towards the channel's hourly limit. */
export function noteNotice(
  memory: MonitorMemory,
  channel: string,
  isOfFlapping: boolean,
  atMs: number,
): MonitorMemory {
  const notices = recentNotices(memory, atMs);
  const own = notices.filter((notice) => notice.channel === channel);
  const isCounted = isOfFlapping || memory.flappingSinceMs !== null || own.length > 0;
  if (!isCounted || own.at(-1)?.atMs === atMs) return memory;
  return { ...memory, notices: [...notices, { channel, atMs }] };
}

/** The hold from the hourly limit, if any. Notifications sent at the same moment count once. */
export function tooManyNotices(
  memory: MonitorMemory,
  channel: string,
  limit: number,
  atMs: number,
): Hold | null {
  const notified = recentNotices(memory, atMs).filter((notice) => notice.channel === channel);
  const first = notified.at(-limit);
  if (first === undefined || notified.at(-1)?.atMs === atMs) return null;
  const why = 'the hourly limit of notifications for a flapping monitor is reached';
  return { kind: 'flapping', why, by: null, untilMs: first.atMs + HOUR_MS };
}

/** When a flapping monitor last changed. */
function lastChangeAt({ changes, flappingSinceMs }: MonitorMemory): number | null {
  return flappingSinceMs === null ? null : (changes.at(-1)?.atMs ?? flappingSinceMs);
}

function recentNotices({ notices }: MonitorMemory, atMs: number): MonitorMemory['notices'] {
  return notices.filter((notice) => atMs - notice.atMs < HOUR_MS);
}
