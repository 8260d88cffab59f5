/** Decides what one channel is notified of for one alert now, or what holds that back. */
import { awaitsHandover } from './handover.ts';
import { flappingHold, quietHold, type HoldContext } from './holds.ts';
import type { AlertState, Hold, ItemStep, Track } from './types.ts';

export interface Decision {
  readonly track: Track;
  /** In this order. */
  readonly steps: readonly ItemStep[];
}

const NOTHING_OWED = { againAtMs: undefined, isHandedOver: undefined };

/** `hold` applies to all channels of the alert. */
export function decide(
  alert: AlertState,
  track: Track,
  hold: Hold | null,
  around: HoldContext,
): Decision {
  if (alert.over !== null) return decideRecovery(alert, track, around);
  return track.knows === 'nothing'
    ? decideFirst(alert, track, hold, around)
    : decideFollowUp(alert, track, hold, around);
}

function decideFirst(
  alert: AlertState,
  track: Track,
  hold: Hold | null,
  around: HoldContext,
): Decision {
  const isHandover = alert.acknowledged !== null && awaitsHandover(alert, track);
  const wait = isHandover
    ? null
    : (acknowledgedHold(alert) ?? escalationHold(alert, track, around.atMs));
  const held = wait ?? holdOf(alert, track, hold ?? flappingHold(alert, track, around), around);
  if (held !== null) return silent(track, held);
  const { atMs } = around;
  const notified = { told: alert.newest, firstToldAtMs: atMs, toldAtMs: atMs };
  return {
    track: {
      ...track,
      ...notified,
      ...NOTHING_OWED,
      knows: 'open',
      knowsAck: isHandover,
      held: null,
    },
    steps: [isHandover ? 'reminder' : track.afterMs > 0 ? 'escalated' : 'opened'],
  };
}

function decideFollowUp(
  alert: AlertState,
  track: Track,
  hold: Hold | null,
  around: HoldContext,
): Decision {
  if (track.isLeft === true) return silent(track, null);
  const steps: ItemStep[] = [];
  const isNews = track.told === null || track.told < alert.newest;
  const isDue =
    awaitsHandover(alert, track) ||
    (alert.acknowledged === null && around.atMs >= (reminderAt(track) ?? Infinity));
  // A reminder carries the news, so a verdict that keeps changing cannot put it off.
  const flapping = isNews && !isDue ? flappingHold(alert, track, around) : null;
  const held = isNews || isDue ? holdOf(alert, track, hold ?? flapping, around) : null;
  if (held === null && isNews) steps.push('updated');
  else if (held === null && isDue)
    steps.push(track.againAtMs === undefined ? 'reminder' : 'escalated');
  const next = steps.length > 0 ? { ...track, ...NOTHING_OWED } : track;
  // An acknowledgement is always sent: others may be about to respond.
  const isAckNews = alert.acknowledged !== null && !track.knowsAck;
  if (isAckNews) steps.push('acknowledged');
  if (steps.length === 0) return silent(track, held);
  const notified = held === null && isNews ? alert.newest : track.told;
  const knowsAck = track.knowsAck || isAckNews;
  return { track: { ...next, told: notified, knowsAck, toldAtMs: around.atMs, held }, steps };
}

/** A channel that got the alert also gets the recovery, even during a silence. */
function decideRecovery(alert: AlertState, track: Track, around: HoldContext): Decision {
  if (track.knows !== 'open') return { track, steps: [] };
  if (!track.onResolve) return { track: { ...track, knows: 'over', held: null }, steps: [] };
  const held = holdOf(alert, track, null, around);
  if (held !== null) return silent(track, held);
  return {
    track: { ...track, knows: 'over', toldAtMs: around.atMs, held: null },
    steps: ['resolved'],
  };
}

function holdOf(
  { facts }: AlertState,
  track: Track,
  hold: Hold | null,
  around: HoldContext,
): Hold | null {
  const { held } = track;
  const { atMs } = around;
  if (hold !== null) return hold;
  // Reused until it expires, because time zone calculations are slow.
  if (held?.kind === 'quiet_hours' && (held.untilMs ?? 0) > atMs) return held;
  return quietHold(track, facts, atMs);
}

function acknowledgedHold({ acknowledged }: AlertState): Hold | null {
  if (acknowledged === null) return null;
  return { kind: 'acknowledged', why: 'it is acknowledged', by: null, untilMs: null };
}

/**
 * The delay counts from the first notification of an immediate channel, if any, but not from before
 * this channel was added.
 */
function escalationHold(
  { tracks, openedAtMs }: AlertState,
  track: Track,
  atMs: number,
): Hold | null {
  if (track.afterMs === 0) return null;
  const first = tracks.filter(({ afterMs }) => afterMs === 0);
  const notified = first.flatMap(({ firstToldAtMs }) => firstToldAtMs ?? []);
  const sinceMs =
    first.length === 0 ? openedAtMs : notified.length === 0 ? null : Math.min(...notified);
  const untilMs =
    sinceMs === null ? null : Math.max(sinceMs, track.namedAtMs ?? sinceMs) + track.afterMs;
  if (untilMs !== null && atMs >= untilMs) return null;
  const why = 'notified unless it is acknowledged by then';
  return { kind: 'escalation', why, by: null, untilMs };
}

export function reminderAt({ toldAtMs, remindEveryMs, againAtMs }: Track): number | null {
  if (againAtMs !== undefined) return againAtMs;
  return toldAtMs === null || remindEveryMs === null ? null : toldAtMs + remindEveryMs;
}

function silent(track: Track, held: Hold | null): Decision {
  return { track: isSame(track.held, held) ? track : { ...track, held }, steps: [] };
}

function isSame(a: Hold | null, b: Hold | null): boolean {
  if (a === null || b === null) return a === b;
  return a.kind === b.kind && a.by === b.by && a.untilMs === b.untilMs && a.why === b.why;
}
