/**
 * Which of a turn's states need to be written, and which only a sign of life (`store/signs-of-life.ts`).
 *
 *     alone     -- a steady round ------------------------> candidate   (its state is written)
 *     candidate -- a steady round, in time, same state ---> member      (its state is written, with its slot)
 *     candidate -- the database refuses its slot ---------> alone, and does not join for an hour
 *     member    -- a steady round, in time, same state ---> member      (a sign of life)
 *     any       -- any other round, or a failed commit ---> alone       (its state is written)
 *     any       -- an edit, or its shard is loaded again -> alone
 *     all       -- the database refuses a sign of life ---> alone, and none joins for a minute
 *
 * Forgetting is always safe, because the next round then writes the state.
 */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { fnv1a, HOUR_MS, MINUTE_MS, uuid7Time, type Monitor } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { StateRow } from '../../platform/store/monitor-states.ts';
import type { Joiner, SignOfLife } from '../../platform/store/signs-of-life.ts';
import { expireAt, type TimelineEnd } from '../rounds/timeline.ts';

/** A reader searches a cohort's rows for its monitor, so cohorts have between this many and twice as many. */
const COHORT_SIZE = 128;
/** Rarer rounds seldom share a commit with others of their cohort. */
const LONGEST_INTERVAL_MS = 5 * MINUTE_MS;
const PAUSE_MS = MINUTE_MS;
/** What a sign of life carries of the engine's state. */
const CARRIED = new Set<string>(['clock', 'rotation', 'pastRounds', 'pace']);

/** A monitor's state after a turn. Its definition is a new object whenever the scheduler has loaded it. */
export interface DecidedState extends StateRow, TimelineEnd {
  readonly definition: Monitor;
}

interface Cohort {
  readonly id: string;
  readonly holdMs: number;
  /** Slots and numbers are never used twice, even if their commit failed. */
  slots: number;
  numbers: number;
  committed: SignOfLife | null;
}

interface Seat {
  readonly cohort: Cohort;
  readonly slot: number;
}

interface Known {
  readonly last: DecidedState;
  /** Null unless it is a member. */
  readonly seat: Seat | null;
}

export interface StatePlan {
  readonly signs: readonly SignOfLife[];
  /** The states that the signs do not cover. */
  readonly states: readonly DecidedState[];
  /** What the last commit left of those monitors, where that is known. */
  readonly previous: ReadonlyMap<string, DecidedState>;
  readonly joiners: readonly Joiner[];
  /** Call after the commit: with the joiners that were accepted, or null if the signs were refused. */
  readonly adopt: (joined: ReadonlySet<string> | null) => void;
}

export const withoutCohorts = (states: readonly DecidedState[]): StatePlan => ({
  signs: [],
  states,
  previous: new Map(),
  joiners: [],
  adopt: () => undefined,
});

interface Draft {
  readonly signs: Map<Cohort, SignOfLife>;
  readonly states: DecidedState[];
  readonly previous: Map<string, DecidedState>;
  readonly joiners: Map<string, Joiner>;
  readonly known: Known[];
}

export class Cohorts {
  readonly #countMonitors: () => number;
  readonly #open = new Map<string, Cohort>();
  readonly #turnedAwayAtMs = new WeakMap<Monitor, number>();
  #known = new WeakMap<Monitor, Known>();
  #refusedAtMs = -Infinity;

  constructor(countMonitors: () => number) {
    this.#countMonitors = countMonitors;
  }

  /** For one attempt to commit. Its monitors are forgotten until the plan is adopted. */
  plan(all: readonly DecidedState[], nowMs: number): StatePlan {
    const draft: Draft = {
      signs: new Map(),
      states: [],
      previous: new Map(),
      joiners: new Map(),
      known: [],
    };
    for (const next of all) this.#place(next, draft, nowMs);
    return {
      signs: [...draft.signs.values()],
      states: draft.states,
      previous: draft.previous,
      joiners: [...draft.joiners.values()],
      adopt: (joined) =>
        joined === null ? this.#disband(nowMs) : this.#adopt(draft, joined, nowMs),
    };
  }

  #place(next: DecidedState, draft: Draft, nowMs: number): void {
    const known = this.#known.get(next.definition);
    this.#known.delete(next.definition);
    const continues = known !== undefined && isContinued(known.last, next, nowMs);
    if (continues && known.seat !== null) {
      addRound(signOf(known.seat.cohort, next, draft), known.seat.slot, next);
      draft.known.push({ last: next, seat: known.seat });
      return;
    }
    draft.states.push(next);
    if (known !== undefined) draft.previous.set(next.monitor, known.last);
    const joins = continues && this.#mayJoin(next.definition, nowMs);
    draft.known.push({ last: next, seat: joins ? this.#seat(next, draft, nowMs) : null });
  }

  #mayJoin(monitor: Monitor, nowMs: number): boolean {
    return (
      monitor.intervalMs <= LONGEST_INTERVAL_MS &&
      Math.abs(nowMs - this.#refusedAtMs) >= PAUSE_MS &&
      Math.abs(nowMs - (this.#turnedAwayAtMs.get(monitor) ?? -Infinity)) >= HOUR_MS
    );
  }

  #seat(next: DecidedState, draft: Draft, nowMs: number): Seat {
    const cohort = this.#cohortOf(next.definition, nowMs);
    const slot = ++cohort.slots;
    // Even without rounds, so that the next sign finds out if this commit is lost.
    signOf(cohort, next, draft);
    const { monitor, lastRound: round } = next;
    draft.joiners.set(monitor, { monitor, round, cohort: cohort.id, slot });
    return { cohort, slot };
  }

  /** By where the monitor's ticks fall in its interval (`schedule.ts`). */
  #cohortOf(monitor: Monitor, nowMs: number): Cohort {
    const { id, intervalMs } = monitor;
    const parts = 2 ** Math.floor(Math.log2(Math.max(1, this.#countMonitors() / COHORT_SIZE)));
    const part = Math.floor(((fnv1a(id) % intervalMs) / intervalMs) * parts);
    const key = `${intervalMs} ${part}/${parts}`;
    const open = this.#open.get(key);
    if (open !== undefined && !hasExpired(open, nowMs)) return open;
    for (const [name, one] of this.#open) if (hasExpired(one, nowMs)) this.#open.delete(name);
    const holdMs = expireAt(0, monitor);
    const cohort = { id: randomUUID(), holdMs, slots: 0, numbers: 0, committed: null };
    this.#open.set(key, cohort);
    return cohort;
  }

  #adopt({ signs, joiners, known }: Draft, joined: ReadonlySet<string>, nowMs: number): void {
    for (const [cohort, sign] of signs) cohort.committed = sign;
    for (const one of known) {
      const { monitor, definition } = one.last;
      if (!joiners.has(monitor) || joined.has(monitor)) this.#known.set(definition, one);
      else this.#turnedAwayAtMs.set(definition, nowMs);
    }
  }

  #disband(nowMs: number): void {
    this.#known = new WeakMap();
    this.#open.clear();
    this.#refusedAtMs = nowMs;
  }
}

/** Its signs may have been deleted. */
const hasExpired = ({ committed }: Cohort, nowMs: number): boolean =>
  committed !== null && committed.expires_ms < nowMs;

/** Once a verdict has expired, another writer may store that in the timeline, even if the round began in time. */
function isContinued(last: DecidedState, next: DecidedState, nowMs: number): boolean {
  return (
    last.isSteady &&
    next.isSteady &&
    next.lastRound > last.lastRound &&
    next.lastRoundAtMs >= last.lastRoundAtMs &&
    Math.max(nowMs, uuid7Time(next.lastRound)) <= last.standsUntilMs &&
    isCovered(last.state, next.state) &&
    isCovered(next.state, last.state)
  );
}

function isCovered(state: MonitorState, by: MonitorState): boolean {
  let name: keyof MonitorState;
  for (name in state) {
    const isSame = state[name] === by[name] || CARRIED.has(name);
    if (!isSame && !isDeepStrictEqual(state[name], by[name])) return false;
  }
  return true;
}

/** The cohort's sign in this commit. It lasts until `next` has expired. */
function signOf(cohort: Cohort, next: DecidedState, { signs }: Draft): SignOfLife {
  const sign = signs.get(cohort) ?? {
    cohort: cohort.id,
    number: ++cohort.numbers,
    follows: cohort.committed?.number ?? null,
    hold_ms: cohort.holdMs,
    expires_ms: cohort.committed?.expires_ms ?? 0,
    slots: [],
    rounds: [],
    closed_ms: [],
    rotations: [],
    paces: [],
  };
  sign.expires_ms = Math.max(sign.expires_ms, next.standsUntilMs);
  signs.set(cohort, sign);
  return sign;
}

function addRound(sign: SignOfLife, slot: number, next: DecidedState): void {
  sign.slots.push(slot);
  sign.rounds.push(next.lastRound);
  sign.closed_ms.push(Math.trunc(next.lastRoundAtMs));
  sign.rotations.push(next.state.rotation);
  sign.paces.push(next.state.pace);
}
