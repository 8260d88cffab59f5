/** Stores what the pacer has learned, for a restart, a takeover and the notice. While nothing changes, it runs no statement. */
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../../platform/runtime/tick.ts';
import { deleteLimited, selectLimited, upsertLimited } from './limits-table.ts';
import type { Pacer } from './pacer.ts';

interface Deps extends TaskDeps {
  readonly scheduler: { readonly pacer: Pacer; get(monitor: string): unknown };
}

export class LimitKeeper extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'store-server-limits', everyMs: BEAT_MS };
  /** The text of each stored row, by monitor. */
  #stored = new Map<string, string>();
  #mustRead = true;

  /** The shard's previous owner may have learned more. */
  noteShardTaken(): void {
    this.#mustRead = true;
  }

  async run(): Promise<void> {
    const { database, scheduler, clock } = this.deps;
    if (this.#mustRead) await this.#read();
    const limited = scheduler.pacer.listLimited(clock());
    const texts = new Map(limited.map((one) => [one.monitor, JSON.stringify(one)]));
    const changed = limited.filter(
      ({ monitor }) => texts.get(monitor) !== this.#stored.get(monitor),
    );
    const gone = [...this.#stored.keys()].filter((monitor) => !texts.has(monitor));
    if (changed.length > 0) await upsertLimited(database, changed);
    // The others may now belong to another coordinator.
    const own = gone.filter((monitor) => scheduler.get(monitor) !== undefined);
    if (gone.length > 0) await deleteLimited(database, own);
    this.#stored = texts;
  }

  async #read(): Promise<void> {
    const { database, scheduler } = this.deps;
    this.#mustRead = false;
    const rows = await selectLimited(database).catch((error: unknown) => {
      this.#mustRead = true;
      throw error;
    });
    scheduler.pacer.recall(rows);
    this.#stored = new Map(rows.map((one) => [one.monitor, JSON.stringify(one)]));
  }
}
