/**
 * Writes each turn's decisions in order, retrying while the database is unavailable.
 *
 *     decided -- committed -------------> written
 *     decided -- database unavailable --> waiting -- delay --> decided (same decisions)
 *     decided -- shards lost -----------> decided again, without their monitors
 *     decided -- permanent error -------> thrown
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { commitWrites, type CommitContext } from './commit.ts';
import type { CycleStats } from './cycle-stats.ts';
import type { Decisions } from '../votes/decide.ts';
import type { ShardOwnership } from './shard-ownership.ts';

const RETRY_MS = 500;
/** Epochs start at 1, so a shard that is not held is reported as lost. */
const NEVER_HELD = -1;

/** A turn's decisions, with the shards of its batches. */
export interface Decided {
  readonly decisions: Decisions;
  readonly shards: readonly number[];
}

export interface TurnWriterDeps {
  readonly ownership: Pick<ShardOwnership, 'held' | 'shed'>;
  readonly stats: CycleStats;
  readonly log: Logger;
}

export class TurnWriter {
  readonly #deps: TurnWriterDeps;
  #turns = 0;
  #isAway = false;
  #stopping = false;

  constructor(deps: TurnWriterDeps) {
    this.#deps = deps;
  }

  /** True while decisions cannot be written. */
  get isAway(): boolean {
    return this.#isAway;
  }

  /** Stops retrying: a pending write fails with `postgres.unavailable`. */
  stop(): void {
    this.#stopping = true;
  }

  /** Returns the decisions that were finally written. Throws on a permanent error. */
  async write(decide: () => Decided, context: CommitContext): Promise<Decisions> {
    // Retries keep the number even after shedding: an earlier attempt may have committed.
    const turn = ++this.#turns;
    let decided = decide();
    while (decided.decisions.mustBeWritten) {
      const lost = await this.#commit(turn, decided, context);
      if (lost === null) break;
      this.#deps.ownership.shed(lost);
      decided = decide();
    }
    return decided.decisions;
  }

  async #commit(
    turn: number,
    { decisions, shards }: Decided,
    context: CommitContext,
  ): ReturnType<typeof commitWrites> {
    const { held } = this.#deps.ownership;
    const concerned = [...new Set([...shards, ...decisions.shards()])];
    const epochs = new Map(concerned.map((shard) => [shard, held.get(shard) ?? NEVER_HELD]));
    for (;;) {
      try {
        const lost = await commitWrites({ turn, decisions, epochs }, context);
        this.#note(false);
        return lost;
      } catch (error) {
        if (!isTrustMonitorError(error, 'postgres.unavailable')) throw error;
        this.#note(true, error);
        this.#deps.stats.commitRetries += 1;
        if (this.#stopping) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  #note(isAway: boolean, error?: unknown): void {
    if (this.#isAway === isAway) return;
    this.#isAway = isAway;
    if (isAway)
      this.#deps.log.error({ err: error }, 'database is unavailable; decisions are paused');
    else this.#deps.log.info('database is back');
  }
}
