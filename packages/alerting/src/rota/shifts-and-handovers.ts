/**
 * Who is on call when. The turns of a rotation, or the events of its calendar, lie under its overrides,
 * of which the last one wins. Its hours limit all of them. Every span includes its start and excludes its end.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { instantOf, wallTimeOf } from '../wall-time.ts';
import { listOffHours, type Hours, type Period } from './hours.ts';

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly person: string;
  /** Of an override: who is next while it lasts. */
  readonly backup?: string | undefined;
}

/** Counted on the zone's clocks, so that a handover keeps its local time all year. */
export interface Turns {
  readonly people: readonly string[];
  readonly timezone: string;
  readonly startWallMs: number;
  readonly everyMs: number;
}

export interface Rota {
  readonly turns: Turns | null;
  /** Where they overlap, all of their people are on call. */
  readonly events: readonly Span[];
  readonly overrides: readonly Span[];
  readonly hours?: Hours | undefined;
}

export interface Shift {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Empty for a gap, and for off hours. */
  readonly people: readonly string[];
  readonly isOverride: boolean;
  /** The override's, if it names one. */
  readonly backup?: string;
  /** Outside the rotation's hours, which is no gap. */
  readonly isOffHours?: true;
}

/** Covers the period without holes, in order. Shifts keep their own edges; the rest is cut to the period. */
export function shiftsBetween(rota: Rota, fromMs: number, untilMs: number): Shift[] {
  const isWithin = (one: Period) => one.untilMs > fromMs && one.fromMs < untilMs;
  const turns = rota.turns === null ? [] : turnsAround(rota.turns, fromMs, untilMs);
  const regular = [...turns, ...rota.events].filter(isWithin);
  const offHours = rota.hours === undefined ? [] : listOffHours(rota.hours, fromMs, untilMs);
  const spans = [...regular, ...rota.overrides, ...offHours];
  const edges = [
    ...new Set([fromMs, untilMs, ...spans.flatMap((one) => [one.fromMs, one.untilMs])]),
  ];
  edges.sort((a, b) => a - b);
  const parts: (Omit<Shift, 'people' | 'untilMs'> & { untilMs: number; of: Span[] })[] = [];
  for (const [i, endMs] of edges.slice(1).entries()) {
    const atMs = edges[i] ?? endMs;
    const covers = (span: Period): boolean => span.fromMs <= atMs && atMs < span.untilMs;
    const isOff = offHours.some(covers);
    const override = isOff ? undefined : rota.overrides.findLast(covers);
    const of = isOff ? [] : override === undefined ? regular.filter(covers) : [override];
    const last = parts.at(-1);
    const isSame = last?.of.length === of.length && last.of.every((span, n) => span === of[n]);
    if (isSame && (last.isOffHours ?? false) === isOff) last.untilMs = endMs;
    else {
      const kind = {
        isOverride: override !== undefined,
        ...(override?.backup !== undefined && { backup: override.backup }),
        ...(isOff && { isOffHours: true as const }),
      };
      parts.push({ fromMs: atMs, untilMs: endMs, of, ...kind });
    }
  }
  return parts.filter(isWithin).map(({ of, ...part }) => ({
    ...part,
    ...(of.length === 0 && {
      fromMs: Math.max(part.fromMs, fromMs),
      untilMs: Math.min(part.untilMs, untilMs),
    }),
    people: [...new Set(of.map(({ person }) => person))],
  }));
}

/** Whether the whole period lies outside the hours. */
export function isOffHours(hours: Hours | undefined, { fromMs, untilMs }: Period): boolean {
  const rota = { turns: null, events: [], overrides: [], hours };
  return shiftsBetween(rota, fromMs, untilMs).every((shift) => shift.isOffHours);
}

function turnsAround(turns: Turns, fromMs: number, untilMs: number): Span[] {
  const { people, timezone, startWallMs, everyMs } = turns;
  const handover = (turn: number): number => instantOf(startWallMs + turn * everyMs, timezone);
  // One earlier, for a handover that a change of the clocks has moved.
  const first = Math.max(0, Math.floor((wallTimeOf(fromMs, timezone) - startWallMs) / everyMs) - 1);
  const spans: Span[] = [];
  for (let turn = first, atMs = handover(first); atMs < untilMs; turn++) {
    const endMs = handover(turn + 1);
    spans.push({ fromMs: atMs, untilMs: endMs, person: people[turn % people.length] ?? '' });
    atMs = endMs;
  }
  return spans;
}

/** The first of the later shifts that brings somebody who is not on call in the first, nor `away`. */
export function nextShift(
  [now, ...later]: readonly Shift[],
  away: readonly string[] = [],
): Shift | null {
  const isNew = (one: string): boolean => now?.people.includes(one) !== true;
  const present = later.map((shift) => ({
    ...shift,
    people: shift.people.filter((one) => !away.includes(one)),
  }));
  return present.find(({ people }) => people.some(isNew)) ?? null;
}

/** The near one is cheaper. The far one holds three of the longest turns: one replaced, one covering, one next. */
const HORIZONS_MS = [8 * DAY_MS, 100 * DAY_MS];

/** The backup of an override is next. Without one, this skips the people whom the override replaces. */
export function findNextShift(rota: Rota, atMs: number): Shift | null {
  const { backup, ...now } = shiftsBetween(rota, atMs, atMs + 1)[0] as Shift;
  if (backup !== undefined) return { ...now, people: [backup] };
  const peopleOf = (one: Rota) => shiftsBetween(one, atMs, atMs + 1)[0]?.people ?? [];
  const layers = { ...rota, events: [...rota.events, ...rota.overrides], overrides: [] };
  const replaced = peopleOf(layers).filter((one) => !now.people.includes(one));
  for (const aheadMs of HORIZONS_MS) {
    const next = nextShift(shiftsBetween(rota, atMs, atMs + aheadMs), replaced);
    if (next !== null) return next;
  }
  return null;
}
