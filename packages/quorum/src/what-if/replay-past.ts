/**
 * Runs the engine over a stretch of a monitor's past.
 *
 * Other settings would have asked at other moments, so stored rounds cannot be fed as they are: that hides outages.
 * The engine runs on its own schedule instead, and `answers.ts` answers what it asks.
 */
import type { Member } from '@trustmonitor/protocol';
import type { Effect } from '../events.ts';
import { initialState } from '../step.ts';
import type { EngineConfig, MonitorState } from '../types.ts';
import { countUntil, findPrimary, isPlainUp, PastAnswers } from './answers.ts';
import type { PastRound, Reading } from './answers.ts';
import { EngineRun } from './engine-run.ts';

/** A monitor's settings, and a stretch of its rounds as these settings judge them. */
export interface PastSetup {
  readonly config: EngineConfig;
  /** Oldest first. */
  readonly rounds: readonly PastRound[];
  /** The interval at which the rounds were made. */
  readonly storedIntervalMs: number;
  /** The first tick of the settings' schedule after that time. */
  readonly nextTick: (after: number) => number;
  /** The stored members that these settings leave out. */
  readonly without?: readonly string[];
  /** What the live engine has learnt about who can reach the target. */
  readonly reach?: Pick<MonitorState, 'lan' | 'reached'>;
}

export type ReplayedStep = Extract<Effect, { type: 'incident' }>;

export interface IncidentTimes {
  /** When the first of the rounds that confirmed it closed. */
  readonly failedAt: number;
  readonly openedAt: number;
  /** Null if it is open at the end. */
  readonly resolvedAt: number | null;
}

export interface ReplayedIncident extends IncidentTimes {
  readonly steps: readonly ReplayedStep[];
}

export interface PresentReplay {
  readonly incidents: readonly ReplayedIncident[];
  /** When rounds opened that neither the schedule nor the engine asked for, as by "Check now". */
  readonly requestedAt: readonly number[];
}

export interface EditReplay {
  /** With the target up, and down, wherever nobody looked. */
  readonly best: readonly ReplayedIncident[];
  readonly worst: readonly ReplayedIncident[];
}

/** A round may open this long after it was due. */
const LATE_MS = 2_000;

/** The settings under which the rounds were made. Each yield is a moment at which the caller may let other work run. */
export function* replayPresent(setup: PastSetup): Generator<void, PresentReplay> {
  const run = startRun(setup, 'nearest');
  const ticks = new Set(listTicks(setup));
  const requestedAt: number[] = [];
  for (const at of merge(
    ticks,
    setup.rounds.map(({ openedAt }) => openedAt),
  )) {
    run.advanceTo(at);
    if (ticks.has(at)) run.openRound(at);
    else if (run.isIdleSince(at - LATE_MS / 2)) {
      requestedAt.push(at);
      run.openRound(at);
    }
    yield;
  }
  return { incidents: finishRun(run, setup), requestedAt };
}

export function* replayEdit(setup: PastSetup, present: PresentReplay): Generator<void, EditReplay> {
  const dueAt = merge(listTicks(setup), present.requestedAt);
  function* replay(reading: Reading): Generator<void, ReplayedIncident[]> {
    const run = startRun(setup, reading);
    for (const at of dueAt) {
      run.advanceTo(at);
      run.openRound(at);
      yield;
    }
    return finishRun(run, setup);
  }
  return { best: yield* replay('best'), worst: yield* replay('worst') };
}

const merge = (some: Iterable<number>, others: Iterable<number>): number[] =>
  [...new Set([...some, ...others])].toSorted((a, b) => a - b);

/** The ticks while the monitor was watched. One that has its stored round takes that round's time. */
function listTicks({ rounds, nextTick, storedIntervalMs }: PastSetup): number[] {
  const [first, last] = [rounds[0]?.openedAt ?? 0, rounds.at(-1)?.openedAt ?? -1];
  const lateMs = Math.min(LATE_MS, storedIntervalMs / 4);
  const ticks: number[] = [];
  for (let tick = nextTick(first - lateMs); tick <= last; tick = nextTick(tick)) {
    const next = countUntil(rounds, ({ openedAt }) => openedAt >= tick);
    const waitMs = (rounds[next]?.openedAt ?? Infinity) - tick;
    const isBusy = (rounds[next - 1]?.closedAt ?? -Infinity) >= tick;
    if (waitMs <= lateMs) ticks.push(tick + waitMs);
    else if (isBusy || waitMs < storedIntervalMs) ticks.push(tick);
  }
  return ticks;
}

function startRun({ config, rounds, without = [], reach }: PastSetup, reading: Reading): EngineRun {
  const answers = new PastAnswers(rounds, reading);
  const roundAt = (at: number): PastRound | undefined =>
    rounds[Math.max(countUntil(rounds, ({ openedAt }) => openedAt > at) - 1, 0)];
  const membersAt = (at: number): Member[] =>
    roundAt(at)?.members.filter(({ region }) => !without.includes(region)) ?? [];
  const failsAt = (region: string, at: number): boolean => {
    const answer = answers.answer(region, at);
    return answer !== undefined && answer.vote.vote !== 'abstain' && !isPlainUp(answer);
  };
  let wasFailing = false;
  return new EngineRun(
    { ...initialState(1, config), ...reach },
    {
      answer: (region, at) => answers.answer(region, at),
      membersAt,
      // Other settings would have shifted the regions' turns. At worst, one that fails is next, and at best, last.
      primaryAt(at) {
        const regions = membersAt(at).map(({ region }) => region);
        const failing = regions.filter((region) => failsAt(region, at));
        const isNew = !wasFailing;
        wasFailing = failing.length > 0;
        if (reading === 'worst') return failing[0];
        if (reading === 'nearest') return findAsked(roundAt(at));
        const followsFailure = (_region: string, i: number) =>
          failing.includes(regions.at(i - 1) ?? '');
        return isNew
          ? regions.filter(followsFailure).find((one) => !failing.includes(one))
          : undefined;
      },
    },
  );
}

const findAsked = (round: PastRound | undefined): string | undefined =>
  round && (findPrimary(round) ?? round.checks[0])?.vote.region;

function finishRun(run: EngineRun, { rounds }: PastSetup): ReplayedIncident[] {
  run.advanceTo((rounds.at(-1)?.closedAt ?? 0) + LATE_MS);
  return listIncidents(run.effects);
}

export function listIncidents(effects: readonly Effect[]): ReplayedIncident[] {
  const all: ReplayedStep[][] = [];
  for (const effect of effects) {
    if (effect.type !== 'incident') continue;
    if (effect.step === 'open') all.push([]);
    all.at(-1)?.push(effect);
  }
  return all.map((steps) => ({
    failedAt: steps[0]?.rounds[0]?.closedAt ?? 0,
    openedAt: steps[0]?.at ?? 0,
    resolvedAt: steps.find(({ step }) => step === 'resolve')?.at ?? null,
    steps,
  }));
}
