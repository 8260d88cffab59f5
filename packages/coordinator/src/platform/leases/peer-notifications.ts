/**
 * Listens for changes by other coordinators, such as a written monitor or a shutdown, through
 * PostgreSQL notifications.
 *
 *     listening -- connection lost --> away -- connected again --> listening
 *
 * Notifications are lost while disconnected, so monitors are also polled. Rows carry the start time
 * of their transaction, so polls overlap.
 */
import type { Logger } from 'pino';
import type { Database } from '../store/database.ts';
import type { Epochs } from './lease-table.ts';
import { openListener, type Listener } from './listener.ts';
import { selectChangedMonitors, selectPausedIds } from '../store/monitors.ts';
import type { Channel } from '../store/notifications.ts';
import { backgroundJob, type PlainJob } from '../runtime/background-job.ts';

const PLAN = {
  name: 'read-changed-monitors',
  level: 'debug',
  everyMs: 5_000,
  firstInMs: 5_000,
  mayOverlap: true,
} as const;
/** Longer than a transaction that writes monitors takes. */
const REACH_BACK_MS = 60_000;
const RECONNECT_MS = 1_000;

export interface PeerNotificationDeps {
  readonly database: Database;
  readonly databaseUrl: string;
  readonly owned: () => Epochs;
  /** The loaded revision of a monitor, if any. */
  readonly revisionOf: (monitor: string) => number | undefined;
  readonly on: Readonly<Record<Channel, (payload: string) => void>>;
  readonly log: Logger;
}

export class PeerNotifications {
  readonly #deps: PeerNotificationDeps;
  readonly #job: PlainJob;
  #listener: Listener | null = null;
  #polledAtMs: number | null = null;
  #retry: NodeJS.Timeout | null = null;
  #connecting: Promise<void> = Promise.resolve();

  constructor(deps: PeerNotificationDeps) {
    this.#deps = deps;
    this.#job = backgroundJob(deps.log, PLAN, () => this.#poll());
  }

  async start(): Promise<void> {
    await this.#connect();
    await this.#poll();
    this.#job.start();
  }

  async stop(): Promise<void> {
    const stopped = this.#job.stop();
    if (this.#retry !== null) clearTimeout(this.#retry);
    await this.#connecting;
    await stopped;
    await this.#listener?.close();
  }

  async #connect(): Promise<void> {
    const { databaseUrl, on, log } = this.#deps;
    try {
      this.#listener = await openListener(databaseUrl, {
        onNotice: (channel, payload) => on[channel](payload),
        onLost: () => this.#reconnect(),
      });
    } catch (error) {
      log.warn({ err: error }, 'cannot listen for database notifications');
      this.#reconnect();
    }
  }

  #reconnect(): void {
    this.#listener = null;
    if (this.#job.isStopping) return;
    this.#retry = setTimeout(() => {
      this.#connecting = this.#connect();
    }, RECONNECT_MS);
  }

  /** Finds monitors whose loaded revision is outdated. */
  async #poll(): Promise<void> {
    const { database, owned, revisionOf, on } = this.#deps;
    try {
      const sinceMs = (this.#polledAtMs ?? Date.now()) - REACH_BACK_MS;
      const found = await selectChangedMonitors(database, [...owned().keys()], sinceMs);
      const outdated = found.changed
        .filter(
          ({ id, revision, isDeleted }) => revisionOf(id) !== (isDeleted ? undefined : revision),
        )
        .map(({ id }) => id);
      const paused = await selectPausedIds(database, outdated);
      this.#polledAtMs = found.nowMs;
      for (const id of outdated) {
        // A paused monitor is not loaded.
        if (revisionOf(id) !== undefined || !paused.has(id)) on.monitor(id);
      }
    } catch (error) {
      this.#job.fail(error);
    }
  }
}
