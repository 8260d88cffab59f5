/** Re-evaluates the fleet brake every second, and stores its state. */
import { deleteHeldFleets, upsertHeldFleet } from './brake-table.ts';
import type { Registration } from '../../platform/leases/coordinators-table.ts';
import type { FleetBrake } from './brake.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

/** Other coordinators ignore a hold that is not refreshed for 30 s. */
const NOTE_EVERY_MS = 10_000;
const FORGET_AFTER_MS = 3_600_000;

export interface BrakeEvaluatorDeps extends TaskDeps {
  readonly brake: Pick<FleetBrake, 'hold' | 'look'>;
  readonly me: Pick<Registration, 'id'>;
}

export class BrakeEvaluator extends BackgroundJob<BrakeEvaluatorDeps> {
  protected readonly plan = {
    name: 'evaluate-brake',
    /** The brake still holds; only its notification is delayed. */
    failure: 'cannot store the state of the fleet brake',
    everyMs: 1_000,
    firstInMs: 1_000,
  };
  /** The stored hold, and when it was written. */
  #noted: { readonly sinceMs: number; readonly atMs: number } | null = null;

  /** The coordinators that take over its monitors start their own holds. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.#forget().catch((err: unknown) => this.deps.log.warn({ err }, this.plan.failure));
  }

  async run(): Promise<void> {
    const { brake, database, clock, me } = this.deps;
    brake.look();
    const { hold } = brake;
    const nowMs = clock();
    if (hold === null) return this.#forget();
    const { sinceMs } = hold;
    if (this.#noted?.sinceMs === sinceMs && nowMs - this.#noted.atMs < NOTE_EVERY_MS) return;
    await upsertHeldFleet(database, me.id, hold, new Date(nowMs));
    this.#noted = { sinceMs, atMs: nowMs };
  }

  async #forget(): Promise<void> {
    if (this.#noted === null) return;
    const { database, me } = this.deps;
    await deleteHeldFleets(database, me.id, FORGET_AFTER_MS);
    this.#noted = null;
  }
}
