/**
 * Makes this coordinator's shortages and signing problems known, although only the coordinator with the
 * duties sends notices. It stores them whenever they change. A full disk may prevent that write: then
 * this coordinator notifies the channels directly, as the one with the duties does. It also does so if that one was lost
 * together with the database.
 */
import { finishesWithin } from '@trustmonitor/timeouts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import { upsertCoordinatorState, type CoordinatorState } from './coordinator-state-table.ts';
import { DatabaseAwayNotice, type DirectDeps } from './notices/database-away.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob, type JobPlan } from '../../platform/runtime/background-job.ts';

/** A slower write counts as failed. */
const WRITE_MS = 5_000;
const STOP_MS = 1_000;

export interface StateReporterDeps extends TaskDeps, DirectDeps {
  /** Null until it is known. */
  readonly state: () => CoordinatorState | null;
  readonly isUnwritable: () => boolean;
  readonly standsInForLeader: () => boolean;
  /** As last read. */
  readonly channels: () => readonly StoredChannel[];
}

export class StateReporter extends BackgroundJob<StateReporterDeps> {
  protected readonly plan: JobPlan;
  readonly #direct: DatabaseAwayNotice;
  #stored = '';
  #writing: Promise<void> | null = null;
  #awaySinceMs: number | null = null;

  constructor(deps: StateReporterDeps, everyMs: number) {
    super(deps);
    this.plan = { name: 'report-state', level: 'debug', everyMs };
    this.#direct = new DatabaseAwayNotice(deps);
  }

  async run(): Promise<void> {
    const { isUnwritable, standsInForLeader, direct, channels, clock } = this.deps;
    const state = this.deps.state();
    const text = JSON.stringify(state);
    if (state !== null && text !== this.#stored) await finishesWithin(WRITE_MS, this.#write(state));
    const disk = state?.shortages.find(({ kind }) => kind === 'disk');
    const isFull = disk !== undefined && (text !== this.#stored || isUnwritable());
    if (direct.hasWatch || !(isFull || standsInForLeader())) {
      this.#awaySinceMs = null;
      this.#direct.reset();
      return;
    }
    this.#awaySinceMs ??= clock();
    this.#direct.channels = channels();
    await this.#direct.notify(this.#awaySinceMs, clock(), disk?.detail);
  }

  /** The last write dates the state, so that its notices stay open during a restart. */
  override async stop(): Promise<void> {
    const state = this.deps.state();
    const stopped = super.stop().then(() => state && this.#write(state));
    await finishesWithin(STOP_MS, stopped);
  }

  /** Joins a write that still hangs. Never rejects. */
  #write(state: CoordinatorState): Promise<void> {
    const { database, name } = this.deps;
    return (this.#writing ??= upsertCoordinatorState(database, name, state)
      .then(
        () => void (this.#stored = JSON.stringify(state)),
        (err: unknown) => this.fail(err),
      )
      .finally(() => (this.#writing = null)));
  }
}
