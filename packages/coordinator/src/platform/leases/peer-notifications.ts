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
import { selectChangedMonitors } from '../store/monitors.ts';
import type { Channel } from '../store/notifications.ts';
import { onTicks, type Ticker } from '../runtime/tick.ts';

const POLL_EVERY_MS = 5_000;
/** Longer than a transaction that writes monitors takes. */
const REACH_BACK_MS = 60_000;
const RECONNECT_MS = 1_000;

export interface PeerNotificationDeps {
  readonly database: Database;
  readonly databaseUrl: string;
  readonly held: () => Epochs;
  /** The loaded revision of a monitor, if any. */
  readonly revisionOf: (monitor: string) => number | undefined;
  readonly on: Readonly<Record<Channel, (payload: string) => void>>;
  readonly log: Logger;
}

export class PeerNotifications {
  readonly #deps: PeerNotificationDeps;
  #listener: Listener | null = null;
  #polledAtMs: number | null = null;
  #ticker: Ticker | null = null;
  #retry: NodeJS.Timeout | null = null;
  #looking: Promise<void> = Promise.resolve();
  #connecting: Promise<void> = Promise.resolve();
  #stopping = false;

  constructor(deps: PeerNotificationDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    await this.#connect();
    await this.#poll();
    this.#ticker = onTicks(POLL_EVERY_MS, () => {
      this.#looking = this.#poll();
    });
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#ticker?.stop();
    if (this.#retry !== null) clearTimeout(this.#retry);
    await this.#connecting;
    await this.#looking;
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
    if (this.#stopping) return;
    this.#retry = setTimeout(() => {
      this.#connecting = this.#connect();
    }, RECONNECT_MS);
  }

  /** Finds monitors whose loaded revision is outdated. */
  async #poll(): Promise<void> {
    const { database, held, revisionOf, on, log } = this.#deps;
    try {
      const sinceMs = (this.#polledAtMs ?? Date.now()) - REACH_BACK_MS;
      const found = await selectChangedMonitors(database, [...held().keys()], sinceMs);
      this.#polledAtMs = found.nowMs;
      for (const { id, revision, there } of found.changed) {
        if (revisionOf(id) !== (there ? revision : undefined)) on.monitor(id);
      }
    } catch (error) {
      log.debug({ err: error }, 'cannot poll for changed monitors');
    }
  }
}
