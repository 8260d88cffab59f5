/**
 * Listens for changes by other coordinators, such as a written monitor or a shutdown, through
 * PostgreSQL notifications and their copies from the broker.
 *
 *     listening -- connection lost --> away -- connected again --> listening
 *
 * Both ways can be down, and other clients send no copies, so monitors are also polled. Rows carry the start time
 * of their transaction, so polls overlap. A new version of the settings stands in for a lost `change`.
 */
import type { Logger } from 'pino';
import type { Database } from '../store/database.ts';
import type { Epochs } from './lease-table.ts';
import { openListener, type Listener } from './listener.ts';
import { selectChangedMonitors, selectPausedIds } from '../store/monitors.ts';
import type { DatabaseAddress } from '../store/connector.ts';
import type { Signal } from '../store/notifications.ts';
import type { SignalRelay } from './signal-relay.ts';
import { backgroundJob, type PlainJob } from '../runtime/background-job.ts';
import { BEAT_MS } from '../runtime/tick.ts';
import { readVersion } from '../store/has-rows.ts';
import { isSetting, LONG_REST_MS, ONLY_SETTINGS, type CalmDeps } from '../runtime/calm.ts';

const LISTEN = { name: 'listen-for-database-notifications', everyMs: 1_000, firstInMs: 1_000 };
const POLL = {
  name: 'read-changed-monitors',
  level: 'debug',
  everyMs: 5_000,
  firstInMs: 5_000,
  mayOverlap: true,
} as const;
const COMPARE = { name: 'find-missed-changes', level: 'debug', everyMs: BEAT_MS } as const;
/** Longer than a transaction that writes monitors takes. */
const REACH_BACK_MS = 60_000;

export interface PeerNotificationDeps extends CalmDeps {
  readonly database: Database;
  readonly address: DatabaseAddress;
  readonly signals: Pick<SignalRelay, 'deliverTo' | 'take'>;
  readonly owned: () => Epochs;
  /** The loaded revision of a monitor, if any. */
  readonly revisionOf: (monitor: string) => number | undefined;
  readonly on: Readonly<Record<Signal['channel'], (payload: string) => void>>;
  readonly log: Logger;
}

export class PeerNotifications {
  readonly #deps: PeerNotificationDeps;
  readonly #listening: PlainJob;
  readonly #polling: PlainJob;
  readonly #comparing: PlainJob;
  #version: number | undefined;
  #listener: Listener | null = null;
  #polledAtMs: number | null = null;

  constructor(deps: PeerNotificationDeps) {
    this.#deps = deps;
    this.#listening = backgroundJob(deps.log, LISTEN, () => this.#listen());
    const rest = deps.calm.rest(LONG_REST_MS, ONLY_SETTINGS);
    this.#polling = backgroundJob(deps.log, { ...POLL, rest }, () => this.#poll());
    this.#comparing = backgroundJob(deps.log, COMPARE, () => this.#compare());
  }

  async start(): Promise<void> {
    const { signals, on } = this.#deps;
    signals.deliverTo(({ channel, payload }) => on[channel](payload));
    await this.#listen();
    await this.#poll();
    this.#listening.start();
    this.#polling.start();
    this.#comparing.start();
  }

  async stop(): Promise<void> {
    this.#deps.signals.deliverTo(null);
    await Promise.all([this.#listening.stop(), this.#polling.stop(), this.#comparing.stop()]);
    this.#deps.calm.note('listening', false);
    await this.#listener?.close();
  }

  async #listen(): Promise<void> {
    if (this.#listener?.isOpen === true) return;
    const { address, signals, calm } = this.#deps;
    try {
      this.#listener = await openListener(
        address,
        (channel, payload) =>
          channel === 'change'
            ? calm.noteWrite(payload)
            : signals.take({ channel, payload }, 'database'),
        () => calm.note('listening', false),
      );
      calm.note('listening', this.#listener.isOpen && this.#listener.isDirect);
    } catch (error) {
      this.#listening.fail(error);
    }
  }

  async #compare(): Promise<void> {
    const { database, calm } = this.#deps;
    if (!calm.isCalm) return;
    const version = await readVersion(database, isSetting);
    // Also after a change that was announced: another one may have been lost since.
    if (version !== this.#version) calm.stir(0);
    this.#version = version;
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
