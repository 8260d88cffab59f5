/** Compressed copies of the monitors that a coordinator may have to stand in for, which cannot be read once they are needed. */
import { promisify } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { deflate, inflateSync } from 'node:zlib';
import { HOUR_MS } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob, type JobPlan } from '../../platform/runtime/background-job.ts';
import { selectShardMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';
import { selectMonitorsStamp, selectShardStamps } from './snapshot-table.ts';

/** A state holds what rounds have learnt, such as the regions that cannot reach a private target. */
const READ_AGAIN_MS = HOUR_MS;
/** Keeps a large apply from being read over and over. */
const REST_MS_PER_MONITOR = 1;

interface Deps extends TaskDeps {
  readonly listWanted: () => readonly number[];
}

export interface ShardCopy {
  readonly stamp: string | undefined;
  /** By the monotonic clock. */
  readonly readAt: number;
  readonly bytes: Uint8Array;
}

export const unpack = ({ bytes }: ShardCopy): StoredMonitor[] =>
  deserialize(inflateSync(bytes)) as StoredMonitor[];

export class MonitorCopies extends BackgroundJob<Deps> {
  protected readonly plan: JobPlan;
  readonly #copies = new Map<number, ShardCopy>();
  #stamps = { of: '', byShard: new Map<number, string>() };

  constructor(deps: Deps, everyMs: number) {
    super(deps);
    this.plan = { name: 'copy-monitors-to-memory', level: 'debug', everyMs };
  }

  get(shard: number): ShardCopy | undefined {
    return this.#copies.get(shard);
  }

  /** The next run that reaches the database reads these shards again. */
  forget(shards: readonly number[]): void {
    for (const shard of shards) this.#copies.delete(shard);
  }

  async run(): Promise<number> {
    const { database, listWanted } = this.deps;
    const wanted = listWanted();
    for (const shard of this.#copies.keys())
      if (!wanted.includes(shard)) this.#copies.delete(shard);
    if (wanted.length === 0) return this.plan.everyMs;
    const stamps = await this.#readStamps(wanted);
    let count = 0;
    for (const shard of wanted) {
      const [known, stamp, readAt] = [
        this.#copies.get(shard),
        stamps.get(shard),
        performance.now(),
      ];
      const isCurrent =
        known !== undefined && known.stamp === stamp && readAt - known.readAt < READ_AGAIN_MS;
      if (isCurrent || this.isStopping) continue;
      const monitors = stamp === undefined ? [] : await selectShardMonitors(database, shard);
      this.#copies.set(shard, {
        stamp,
        readAt,
        bytes: await promisify(deflate)(serialize(monitors)),
      });
      count += monitors.length;
    }
    return Math.max(this.plan.everyMs, count * REST_MS_PER_MONITOR);
  }

  /** A split moves monitors without changing them, so the shards count too. */
  async #readStamps(shards: readonly number[]): Promise<ReadonlyMap<number, string>> {
    const { database } = this.deps;
    const of = `${await selectMonitorsStamp(database)} ${shards.join()}`;
    if (of !== this.#stamps.of) this.#stamps = { of, byShard: await selectShardStamps(database) };
    return this.#stamps.byShard;
  }
}
