/**
 * Tests quarantined regions with ordinary jobs in separate rounds, whose results are stored but never counted.
 *
 * Any vote passes, whatever the other regions see: an agent votes down only after testing itself. Silence fails, and so
 * does an agent that is unfit for every check. A check that the region cannot run is ignored.
 */
import {
  takesExtraChecks,
  checkKindOf,
  isPush,
  isUnfit,
  type CheckDefinition,
  type Member,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { MonitorEffect, Ask } from '../../core/rounds/effects.ts';
import { listMembers, type ScheduledMonitor, type Scheduler } from '../../core/rounds/scheduler.ts';
import type { ResultRow } from '../../platform/store/rounds/index.ts';

/** The number of monitors per region in each batch. */
const MONITORS_AT_ONCE = 3;
export const ASK_EVERY_MS = 10_000;
/** Polls come on ticks, so the one at the right time may be this early. */
export const ASK_EARLY_MS = 500;
/** The minimum pause per monitor, unless its interval is shorter. */
const MONITOR_EVERY_MS = 60_000;
/** After a timeout, the agent still tests itself. */
const SETTLE_MS = 5_000;

interface Question {
  readonly region: string;
  readonly monitor: string;
  readonly checkDigest: string;
  readonly untilMs: number;
}

export interface ProbationAnswer {
  readonly region: string;
  readonly passes: boolean;
}

/** Whether a region has an agent that can run such a check. */
type CanRun = (region: string, check: CheckDefinition) => boolean;

export class Probation {
  readonly #open = new Map<Uuid7, Question>();
  readonly #askedAt = new Map<string, number>();
  readonly #canRun: CanRun;

  constructor(canRun: CanRun = () => true) {
    this.#canRun = canRun;
  }

  /** The jobs that are due for these regions. */
  ask(
    regions: ReadonlySet<string>,
    scheduler: Pick<Scheduler, 'all'>,
    members: readonly Member[],
    nowMs: number,
    newRoundId: (atMs: number) => Uuid7,
  ): MonitorEffect<Ask>[] {
    if (regions.size === 0) return [];
    const usable = [...scheduler.all()].filter(takesProbation);
    return [...regions].flatMap((region) =>
      this.#choose(usable, region, members, nowMs).map((scheduled) => {
        const round = newRoundId(nowMs);
        const { id, check } = scheduled.definition;
        this.#askedAt.set(`${region}/${id}`, nowMs);
        const untilMs = nowMs + check.timeoutMs + SETTLE_MS;
        this.#open.set(round, {
          region,
          monitor: id,
          checkDigest: scheduled.checkDigest,
          untilMs,
        });
        return { scheduled, effect: askOf(round, region, check.timeoutMs, nowMs) };
      }),
    );
  }

  /** Picks the least recently used monitors. */
  #choose(
    usable: readonly ScheduledMonitor[],
    region: string,
    members: readonly Member[],
    nowMs: number,
  ): ScheduledMonitor[] {
    const lastAt = ({ definition }: ScheduledMonitor): number =>
      this.#askedAt.get(`${region}/${definition.id}`) ?? 0;
    const chosen: ScheduledMonitor[] = [];
    for (const scheduled of usable.toSorted((a, b) => lastAt(a) - lastAt(b))) {
      if (chosen.length === MONITORS_AT_ONCE) break;
      if (nowMs - lastAt(scheduled) < pauseOf(scheduled)) continue;
      const isAble = this.#canRun(region, scheduled.definition.check);
      if (isAble && isMember(scheduled, region, members)) chosen.push(scheduled);
    }
    return chosen;
  }

  has(round: Uuid7): boolean {
    return this.#open.has(round);
  }

  /** Evaluates these results, and expires overdue jobs. */
  take(results: readonly Pick<ResultRow, 'result'>[], nowMs: number): ProbationAnswer[] {
    const answers: ProbationAnswer[] = [];
    for (const { result } of results) {
      const question = this.#open.get(result.round);
      if (question === undefined || !result.final || result.region !== question.region) continue;
      this.#open.delete(result.round);
      const { region, monitor, checkDigest } = question;
      const isAnswer = result.monitor === monitor && result.check === checkDigest;
      if (!isAnswer || isUnfit(result.failure?.class)) answers.push({ region, passes: false });
      else if (result.outcome !== 'abstain') answers.push({ region, passes: true });
    }
    for (const [round, { region, untilMs }] of this.#open) {
      if (nowMs <= untilMs) continue;
      this.#open.delete(round);
      answers.push({ region, passes: false });
    }
    return answers;
  }

  /** Drops pending jobs, which may never have been sent. */
  forget(): void {
    this.#open.clear();
    this.#askedAt.clear();
  }
}

function takesProbation({ definition: { check }, state }: ScheduledMonitor): boolean {
  // Steps have side effects.
  if (!takesExtraChecks(check) || checkKindOf(check).stepsOf !== undefined) return false;
  // A target without a verdict may be limiting the rate of checks.
  return state.verdict !== null && state.unknown === null;
}

function pauseOf({ definition: { intervalMs } }: ScheduledMonitor): number {
  return Math.max(ASK_EVERY_MS, Math.min(intervalMs, MONITOR_EVERY_MS)) - ASK_EARLY_MS;
}

function isMember(
  { definition }: ScheduledMonitor,
  region: string,
  members: readonly Member[],
): boolean {
  return listMembers(definition, members).some((one) => one.region === region && !isPush(one));
}

function askOf(round: Uuid7, region: string, expiresInMs: number, at: number): Ask {
  return { type: 'ask', round, phase: 'verify', regions: [region], at, expiresInMs };
}
