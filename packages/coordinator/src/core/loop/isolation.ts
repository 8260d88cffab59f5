/**
 * Handles a turn whose write fails permanently. Its inputs are retried one by one, so that a bad
 * input cannot block the others.
 *
 *     several inputs -- one at a time ------> written, or isolated further
 *     one batch      -- monitor by monitor -> stored, and its results vote
 *                    -- still rejected -----> stored, and its results do not vote
 *     one monitor    -----------------------> its round is abandoned
 */
import { isTrustMonitorError, traceIdOf } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { BatchAnswers } from './batch-answers.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { CycleStats } from './cycle-stats.ts';
import type { BatchPart, Decisions } from '../votes/decide.ts';
import type { Accepted, Intake } from '../votes/verify-batch.ts';
import { RingSuperseded, type KeyRingSnapshot } from '../keys/keyrings.ts';
import type { Scheduler } from '../rounds/scheduler.ts';

export interface Turn {
  /** The key rings for this turn. A newer version applies from the next turn. */
  readonly keys: KeyRingSnapshot;
  readonly intakes: readonly Intake[];
  readonly due: readonly string[];
  readonly atMs: number;
}

export interface IsolationDeps {
  readonly scheduler: Pick<Scheduler, 'get' | 'giveUpRound'>;
  readonly stats: CycleStats;
  readonly answers: BatchAnswers;
  readonly clock: Clock;
  readonly log: Logger;
  readonly isHeld: (batch: { readonly shard: number }) => boolean;
  /** Runs a turn, which may recurse into isolation. */
  readonly turn: (turn: Turn) => Promise<void>;
  /** Decides and writes; `fill` returns the batches' shards. */
  readonly decide: (
    turn: Pick<Turn, 'keys'>,
    fill: (decisions: Decisions) => number[],
  ) => Promise<Decisions>;
  readonly carryOut: (decisions: Decisions) => void;
  readonly refreshedKeys: () => Promise<KeyRingSnapshot>;
}

export class Isolation {
  readonly #deps: IsolationDeps;

  constructor(deps: IsolationDeps) {
    this.#deps = deps;
  }

  async isolate(turn: Turn, error: unknown): Promise<void> {
    const isSingle = turn.intakes.length + turn.due.length === 1;
    if (!isSingle) this.#deps.log.warn({ err: error }, 'a turn is written in parts');
    for (const intake of turn.intakes) {
      if (isSingle && intake.accepted) await this.#storeApart(turn, intake, error);
      else await this.#deps.turn({ ...turn, intakes: [intake], due: [] });
    }
    for (const id of turn.due) {
      if (isSingle) this.#giveUpRound(id, error);
      else await this.#deps.turn({ ...turn, intakes: [], due: [id] });
    }
  }

  #giveUpRound(id: string, error: unknown): void {
    const { scheduler, stats, clock, log } = this.#deps;
    stats.setAside += 1;
    const round = scheduler.get(id)?.state.round?.id;
    const trace = round === undefined ? {} : { round, traceId: traceIdOf(round) };
    log.error(
      { err: error, monitor: id, ...trace },
      'cannot store a decision; abandoning its round',
    );
    scheduler.giveUpRound(id, clock());
  }

  /**
   * Stores a batch monitor by monitor, and if that fails, without counting its votes. Evidence is
   * rejected only if the database accepts it in neither form.
   */
  async #storeApart(turn: Turn, intake: Accepted, error: unknown): Promise<void> {
    const { log, answers, isHeld } = this.#deps;
    const { opened } = intake;
    log.error({ err: error, agent: opened.batch.agent }, 'a batch is stored in parts');
    let isStored = true;
    for (const monitor of new Set(opened.leaves.map(({ result }) => result.monitor))) {
      const store = (counts: boolean): Promise<boolean> =>
        this.#storePart(turn, intake, { monitor, counts });
      isStored = ((await store(true)) || (await store(false))) && isStored;
    }
    if (isHeld(intake)) answers.answerParts(opened, isStored);
  }

  async #storePart(turn: Turn, intake: Accepted, part: BatchPart): Promise<boolean> {
    const { decide, carryOut, isHeld, refreshedKeys, stats, log } = this.#deps;
    const { shard, opened, arrivedAtMs } = intake;
    try {
      const decisions = await decide(turn, (empty) => {
        if (!isHeld({ shard })) return [];
        empty.takeBatch(opened, arrivedAtMs, part);
        return [shard];
      });
      carryOut(decisions);
      return true;
    } catch (error) {
      if (isPassing(error)) throw error;
      if (error instanceof RingSuperseded) {
        // Verified against an outdated key ring: store it without counting it.
        const keys = await refreshedKeys();
        return this.#storePart({ ...turn, keys }, intake, { ...part, counts: false });
      }
      stats.setAside += 1;
      log.error({ err: error, ...part }, 'cannot store these results');
      return false;
    }
  }
}

/** Whether the error is transient, as opposed to data that can never be written. */
export function isPassing(error: unknown): boolean {
  return isTrustMonitorError(error, 'postgres.unavailable');
}
