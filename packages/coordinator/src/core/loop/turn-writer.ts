/**
 * Commits each turn's decisions in order, retrying while the database is unavailable.
 *
 *     decided -- committed -------------> written
 *     decided -- database unavailable --> waiting -- delay --> decided (same decisions)
 *     decided -- shards lost -----------> decided again, without their monitors
 *     decided -- permanent error -------> thrown
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { ReportKey } from '../keys/report-key.ts';
import type { Decisions } from '../rounds/decisions.ts';
import type { RingReference } from '../signing/sign-record.ts';
import { commitTurn, type CommitDeps } from './commit.ts';
import type { LoopStats } from './loop-stats.ts';
import { StaleDecision, type ShardOwnership } from './shard-ownership.ts';

const RETRY_MS = 500;
/** Epochs start at 1, so a shard that is not owned is reported as lost. */
const NOT_OWNED = -1;

export interface TurnWriterDeps {
  /** What stays the same from turn to turn. */
  readonly commit: Omit<CommitDeps, 'ring' | 'signer' | 'isDateDoubtful'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly ownership: Pick<ShardOwnership, 'owned' | 'shed'>;
  readonly stats: LoopStats;
  readonly log: Logger;
}

export class TurnWriter {
  readonly #deps: TurnWriterDeps;
  #turns = 0;
  #isUnavailable = false;
  #stopping = false;

  constructor(deps: TurnWriterDeps) {
    this.#deps = deps;
  }

  /** True while decisions cannot be written. */
  get isUnavailable(): boolean {
    return this.#isUnavailable;
  }

  /** Stops retrying: a pending commit fails with `postgres.unavailable`. */
  stop(): void {
    this.#stopping = true;
  }

  /** Returns the decisions that are in force, which may have needed no write. Throws on a permanent error. */
  async decideAndCommit(
    decide: () => Decisions,
    { version, digest }: RingReference,
  ): Promise<Decisions> {
    const { commit, reportKey, ownership } = this.#deps;
    const deps = { ...commit, ...reportKey.forRecords, ring: { version, digest } };
    // Retries keep the number even after shedding: an earlier attempt may have committed.
    const turn = ++this.#turns;
    for (;;) {
      const decisions = decide();
      try {
        if (decisions.mustBeWritten) await this.#commitOrWait(turn, decisions, deps);
        return decisions;
      } catch (error) {
        if (!(error instanceof StaleDecision)) throw error;
        this.#noteDatabase(false);
        ownership.shed(error);
      }
    }
  }

  async #commitOrWait(turn: number, decisions: Decisions, deps: CommitDeps): Promise<void> {
    const { owned } = this.#deps.ownership;
    const epochs = new Map([...decisions.shards].map((one) => [one, owned.get(one) ?? NOT_OWNED]));
    for (;;) {
      try {
        await commitTurn({ turn, decisions, epochs }, deps);
        this.#noteDatabase(false);
        return;
      } catch (error) {
        if (!isTrustMonitorError(error, 'postgres.unavailable')) throw error;
        this.#noteDatabase(true, error);
        this.#deps.stats.commitRetries += 1;
        if (this.#stopping) throw error;
        await sleep(RETRY_MS);
      }
    }
  }

  #noteDatabase(isUnavailable: boolean, error?: unknown): void {
    if (this.#isUnavailable === isUnavailable) return;
    this.#isUnavailable = isUnavailable;
    const { log } = this.#deps;
    if (isUnavailable) log.error({ err: error }, 'database is unavailable; decisions are paused');
    else log.info('database is back');
  }
}
