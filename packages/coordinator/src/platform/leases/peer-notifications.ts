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

const LISTEN = { name: 'listen-for-database-notifications', everyMs: 1_000, firstInMs: 1_000 };
const POLL = {
  name: 'read-changed-monitors',
  level: 'debug',
  everyMs: 5_000,
  firstInMs: 5_000,
  mayOverlap: true,
} as const;
/** Longer than a transaction that writes monitors takes. */
const REACH_BACK_MS = 60_000;

export interface PeerNotificationDeps {
  readonly database: Database;
  readonly databaseUrl: string;
  readonly databaseUrlFile?: string | null | undefined;
  readonly owned: () => Epochs;
  /** The loaded revision of a monitor, if any. */
  readonly revisionOf: (monitor: string) => number | undefined;
  readonly on: Readonly<Record<Channel, (payload: string) => void>>;
  readonly log: Logger;
}

export class PeerNotifications {
  readonly #deps: PeerNotificationDeps;
  readonly #listening: PlainJob;
  readonly #polling: PlainJob;
  #listener: Listener | null = null;
  #polledAtMs: number | null = null;

  constructor(deps: PeerNotificationDeps) {
    this.#deps = deps;
    this.#listening = backgroundJob(deps.log, LISTEN, () => this.#listen());
    this.#polling = backgroundJob(deps.log, POLL, () => this.#poll());
  }

  async start(): Promise<void> {
    await this.#listen();
    await this.#poll();
    this.#listening.start();
    this.#polling.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#listening.stop(), this.#polling.stop()]);
    await this.#listener?.close();
  }

  async #listen(): Promise<void> {
    if (this.#listener?.isOpen === true) return;
    const { databaseUrl: url, databaseUrlFile: urlFile, on } = this.#deps;
    try {
      this.#listener = await openListener({ url, urlFile }, (channel, payload) =>
        on[channel](payload),
      );
    } catch (error) {
      this.#listening.fail(error);
    }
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
      this.#polling.fail(error);
    }
  }
}
