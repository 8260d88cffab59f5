/**
 * Tests quarantined regions on monitors with a stable verdict. These are ordinary jobs in separate
 * rounds, whose results are stored but never counted.
 */
import {
  takesExtraChecks,
  checkKindOf,
  isPush,
  isTurnedAway,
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
const SETTLE_MS = 2_000;

type StableVerdict = 'up' | 'down' | null;

interface Question {
  readonly region: string;
  readonly monitor: string;
  readonly expected: StableVerdict;
  readonly untilMs: number;
}

/** `agent` is null if the job timed out. */
export interface ProbationAnswer {
  readonly region: string;
  readonly monitor: string;
  readonly agent: string | null;
  readonly stance: 'agrees' | 'disagrees' | 'abstains';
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
    const sure = [...scheduler.all()].filter((scheduled) => stableVerdictOf(scheduled) !== null);
    return [...regions].flatMap((region) =>
      this.#choose(sure, region, members, nowMs).map((scheduled) => {
        const round = newRoundId(nowMs);
        const { id, check } = scheduled.definition;
        this.#askedAt.set(`${region}/${id}`, nowMs);
        const untilMs = nowMs + check.timeoutMs + SETTLE_MS;
        this.#open.set(round, {
          region,
          monitor: id,
          expected: stableVerdictOf(scheduled),
          untilMs,
        });
        return { scheduled, effect: askOf(round, region, check.timeoutMs, nowMs) };
      }),
    );
  }

  /** Picks the least recently used monitors. */
  #choose(
    sure: readonly ScheduledMonitor[],
    region: string,
    members: readonly Member[],
    nowMs: number,
  ): ScheduledMonitor[] {
    const lastAt = ({ definition }: ScheduledMonitor): number =>
      this.#askedAt.get(`${region}/${definition.id}`) ?? 0;
    const chosen: ScheduledMonitor[] = [];
    for (const scheduled of sure.toSorted((a, b) => lastAt(a) - lastAt(b))) {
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
  take(
    results: readonly Pick<ResultRow, 'result'>[],
    scheduler: Pick<Scheduler, 'get'>,
    nowMs: number,
  ): ProbationAnswer[] {
    const answers: ProbationAnswer[] = [];
    for (const { result } of results) {
      const question = this.#open.get(result.round);
      if (question === undefined || !result.final || result.region !== question.region) continue;
      this.#open.delete(result.round);
      const { region, monitor, expected } = question;
      const scheduled = scheduler.get(monitor);
      // The result proves nothing if the monitor's verdict has changed meanwhile.
      if (scheduled === undefined || stableVerdictOf(scheduled) !== expected) continue;
      // Nor does it if the target turned the region away.
      if (isTurnedAway(result.failure?.class)) continue;
      const isAnswer = result.monitor === monitor && result.check === scheduled.checkDigest;
      const { outcome, agent } = result;
      const stance = outcome === expected ? 'agrees' : 'disagrees';
      answers.push({
        region,
        monitor,
        agent,
        stance: isAnswer && outcome !== 'abstain' ? stance : 'abstains',
      });
    }
    for (const [round, { region, monitor, untilMs }] of this.#open) {
      if (nowMs <= untilMs) continue;
      this.#open.delete(round);
      answers.push({ region, monitor, agent: null, stance: 'abstains' });
    }
    return answers;
  }

  /** Drops pending jobs, which may never have been sent. */
  forget(): void {
    this.#open.clear();
    this.#askedAt.clear();
  }
}

/** The monitor's verdict, if it is stable. */
function stableVerdictOf({ definition, state }: ScheduledMonitor): StableVerdict {
  const kind = checkKindOf(definition.check);
  // Steps have side effects, and old agents do not support them.
  if (!takesExtraChecks(definition.check) || kind.stepsOf !== undefined) return null;
  const { verdict, streak, unknown, grey } = state;
  if (streak !== null || unknown !== null || grey.score !== 0) return null;
  return verdict === 'up' || verdict === 'down' ? verdict : null;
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
