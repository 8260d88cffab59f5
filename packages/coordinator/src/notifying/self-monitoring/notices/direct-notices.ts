/**
 * The notices that were sent past the outbox, and still need their recovery. They wait here until
 * they can be stored as open notices; `watch.ts` then ends them like any other.
 *
 * People fix a full disk or a hung database with a restart, so the list is also kept in a file. Its
 * room is reserved at the start, and it is overwritten in place, which works on a full disk.
 */
import { finishesWithin } from '@trustmonitor/timeouts';
import type { LeaderTask, TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { lockNotices, upsertNotices } from './notices-table.ts';
import { keyOf, type FiringNotice } from './notices.ts';
import { readStateFile, writeStateFile } from './state-file.ts';
import { backgroundJob, type PlainJob } from '../../../platform/runtime/background-job.ts';

/** Room for about a thousand notices. */
const RESERVED_BYTES = 256 * 1024;
const PLAN = { name: 'store-direct-notices', level: 'debug', everyMs: 2_000 } as const;
const IDLE_MS = 3_600_000;
const STOP_MS = 1_000;

export class DirectNotices implements LeaderTask {
  /** While alerts are routed in memory, that router sends the recoveries of its outages. */
  keepsOutages = false;
  /** Whether `watch.ts` runs on this coordinator, and so notifies of its database. */
  hasWatch = false;
  readonly #deps: Pick<TaskDeps, 'database' | 'log'>;
  readonly #file: string | null;
  readonly #open: Map<string, FiringNotice>;
  readonly #job: PlainJob;
  #storing: Promise<void> | null = null;
  #saving: Promise<void> = Promise.resolve();

  /** Without a `file`, a restart forgets them. */
  constructor(
    deps: Pick<TaskDeps, 'database' | 'log'>,
    file: string | null = null,
    open = new Map<string, FiringNotice>(),
  ) {
    this.#open = open;
    this.#deps = deps;
    this.#file = file;
    this.#job = backgroundJob(deps.log, PLAN, async () => {
      await this.store();
      return this.#open.size === 0 ? IDLE_MS : PLAN.everyMs;
    });
  }

  async start(): Promise<void> {
    const stored = this.#file === null ? [] : await readStateFile(this.#file);
    for (const notice of stored) this.#open.set(keyOf(notice), notice);
    await this.#save(RESERVED_BYTES);
    this.#job.start();
  }

  async stop(): Promise<void> {
    this.keepsOutages = false;
    const stored = this.#job.stop().then(() => this.store());
    await finishesWithin(STOP_MS, Promise.allSettled([stored]));
    await finishesWithin(STOP_MS, this.#saving);
  }

  /** The channel has got these notices. */
  add(notices: readonly FiringNotice[], channel: string): void {
    for (const notice of notices) {
      const channels = new Set([...(this.#open.get(keyOf(notice))?.channels ?? []), channel]);
      this.#open.set(keyOf(notice), { ...notice, isNotified: true, channels: [...channels] });
    }
    void this.#save();
    this.#job.wake();
  }

  list(topic: FiringNotice['topic']): FiringNotice[] {
    return [...this.#open.values()].filter((notice) => notice.topic === topic);
  }

  /** Takes over the recoveries that a lost coordinator owes. */
  inherit(notices: readonly FiringNotice[]): void {
    for (const notice of notices)
      for (const channel of notice.channels ?? []) this.add([notice], channel);
  }

  /** The channel has got their recovery. */
  remove(notices: readonly FiringNotice[], channel: string): void {
    for (const key of notices.map(keyOf)) {
      const known = this.#open.get(key);
      const channels = known?.channels?.filter((one) => one !== channel) ?? [];
      if (known === undefined || channels.length === 0) this.#open.delete(key);
      else this.#open.set(key, { ...known, channels });
    }
    void this.#save();
  }

  /** Moves them to the database. Calls share one transaction: a second could reopen what has ended. */
  store(): Promise<void> {
    return (this.#storing ??= this.#store().finally(() => (this.#storing = null)));
  }

  async #store(): Promise<void> {
    const due = [...this.#open.values()].filter(
      ({ topic }) => topic !== 'outage.unrecorded' || !this.keepsOutages,
    );
    if (due.length === 0) return;
    await this.#deps.database.transaction(async (tx) => {
      await lockNotices(tx);
      await upsertNotices(tx, due);
    });
    for (const one of due) if (this.#open.get(keyOf(one)) === one) this.#open.delete(keyOf(one));
    void this.#save();
  }

  /** Never rejects. */
  #save(leastBytes = 0): Promise<void> {
    const path = this.#file;
    if (path === null) return this.#saving;
    const write = () => writeStateFile(path, [...this.#open.values()], leastBytes);
    this.#saving = this.#saving.then(write).catch((err: unknown) => {
      this.#deps.log.warn({ err }, 'cannot write TM_STATE_FILE: a restart may lose recoveries');
    });
    return this.#saving;
  }
}
