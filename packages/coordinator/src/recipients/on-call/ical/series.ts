/** The occurrences of an event: its start, RRULE and RDATE, without those that are deleted or edited. */
import { DAY_MS } from '@trustmonitor/protocol';
import { Unreadable, type Component } from './components.ts';
import { measure, readTiming, type Timing } from './timing.ts';
import { readRule, readTime, splitValues, type Time } from './values.ts';
import type { Zones } from './zones.ts';

/** More than one an hour, over the months that are read. */
const MAX_OCCURRENCES = 4_000;
/** More than any two clocks differ. */
export const MARGIN_MS = 2 * DAY_MS;

export interface Instance extends Timing {
  readonly event: Component;
}

/** An event with a RECURRENCE-ID, which replaces an occurrence. */
export interface Edit {
  readonly id: Time;
  /** RANGE=THISANDFUTURE: it also applies to the later ones. */
  readonly isOnward: boolean;
  /** Null if it is cancelled or cannot be read. */
  readonly instance: Instance | null;
}

export interface Scope {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly zones: Zones;
}

/** Includes some just outside the period. */
export function expandSeries(event: Component, edits: readonly Edit[], scope: Scope): Instance[] {
  const { zones } = scope;
  const first = { ...readTiming(event, zones), event };
  const onClock = (time: Time): number => toSeriesClock(time, first.start, zones);
  const onward = edits
    .filter(({ isOnward }) => isOnward)
    .map(({ id, instance }) => ({
      idMs: onClock(id),
      instance,
      byMs: instance ? onClock(instance.start) - onClock(id) : 0,
    }))
    .sort((a, b) => a.idMs - b.idMs);
  const reachMs =
    MARGIN_MS +
    Math.max(0, ...onward.map(({ byMs, instance }) => Math.abs(byMs) + (instance?.clockMs ?? 0)));
  const near = {
    zones,
    fromMs: scope.fromMs - first.clockMs - reachMs,
    untilMs: scope.untilMs + reachMs,
  };
  const all = listInstances(first, near);
  const starts = [...all.keys()];
  const isNear = ({ wallMs }: Time): boolean =>
    all.has(wallMs) || (wallMs >= near.fromMs && wallMs <= near.untilMs);
  const onDayOf = (ms: number) =>
    starts.filter((one) => Math.floor(one / DAY_MS) === Math.floor(ms / DAY_MS));

  for (const time of event.all('EXDATE').flatMap(splitValues).map(readTime).filter(isNear)) {
    for (const ms of time.isDate ? onDayOf(time.wallMs) : [onClock(time)]) all.delete(ms);
  }
  for (const idMs of edits
    .map(({ id }) => id)
    .filter(isNear)
    .map(onClock)) {
    // Some programs give only the day, or keep the old time when the series has moved.
    const [only = idMs, ...others] = onDayOf(idMs);
    all.delete(others.length === 0 ? only : idMs);
  }
  return [...all].flatMap(([wallMs, instance]) => {
    const edit = onward.findLast(({ idMs }) => idMs < wallMs);
    if (edit === undefined) return [instance];
    const start = { ...first.start, wallMs: wallMs + edit.byMs };
    return edit.instance === null ? [] : [{ ...edit.instance, start }];
  });
}

/** By their wall time in the series' zone. A time that the clocks skip counts as the one they jump to. */
function listInstances(first: Instance, { fromMs, untilMs, zones }: Scope): Map<number, Instance> {
  const { event, start } = first;
  const expand = (name: string, always: readonly number[]): number[] =>
    event
      .all(name)
      .map(readRule)
      .flatMap((rule) => {
        const lastMs = findLastStart(rule.until, start, zones);
        return [...always, ...rule.expand(start.wallMs, fromMs, untilMs)].filter(
          (ms) => ms <= lastMs,
        );
      });
  const starts = event.all('RRULE').length === 0 ? [start.wallMs] : expand('RRULE', [start.wallMs]);
  if (starts.length > MAX_OCCURRENCES) throw new Unreadable('it repeats too often');
  const excluded = new Set(expand('EXRULE', []));
  const repeated = starts
    .filter((ms) => !excluded.has(ms))
    .map((wallMs) => ({ ...first, start: { ...start, wallMs } }));
  const added = event
    .all('RDATE')
    .flatMap(splitValues)
    .map((property): Instance => {
      const [value = '', end] = property.value.split('/');
      const time = readTime({ ...property, value });
      const own = time.isDate
        ? { ...start, wallMs: time.wallMs + (start.wallMs % DAY_MS) }
        : { ...time, tzid: time.tzid ?? start.tzid };
      if (end !== undefined) return { ...measure(own, { ...property, value: end }, zones), event };
      return { ...first, start: { ...start, wallMs: toSeriesClock(own, start, zones) } };
    });
  return new Map(
    [...repeated, ...added].map((one) => [toSeriesClock(one.start, start, zones), one]),
  );
}

function findLastStart(until: Time | null, start: Time, zones: Zones): number {
  if (until === null) return Infinity;
  if (until.isDate) return until.wallMs + DAY_MS - 1;
  // For whole days, the last midnight is on the hour, and the end of the last day is a second short of one.
  const isEndOfDay = start.isDate && until.wallMs % 60_000 === 59_000;
  if (!isEndOfDay) return toSeriesClock(until, start, zones);
  return until.tzid === null ? until.wallMs : toSeriesClock(until, start, zones) - 1;
}

function toSeriesClock(time: Time, start: Time, zones: Zones): number {
  if (time.isDate) return time.wallMs;
  // Exchange names a whole day by its midnight, in the author's zone or converted to UTC.
  if (start.isDate && (time.tzid !== 'UTC' || time.wallMs % DAY_MS === 0)) {
    return Math.floor(time.wallMs / DAY_MS) * DAY_MS;
  }
  const wallMs = zones.get(start.tzid)(zones.instant({ ...time, tzid: time.tzid ?? start.tzid }));
  return start.isDate ? Math.round(wallMs / DAY_MS) * DAY_MS : wallMs;
}
