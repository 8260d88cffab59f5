/**
 * Checks the monitoring itself and notifies once of each problem. It runs on one coordinator at a time;
 * if two overlap, the lock on the notices serialises them.
 *
 * It keeps running while the database is unreachable, since no coordinator may be able to take over.
 * If only this one was cut off, it loses the duty when it reconnects, but still sends the recovery for
 * the outage that it reported.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import type { Clock } from '../../runtime/clock.ts';
import type { Duty } from '../../lease/duties.ts';
import { Repeater } from '../../runtime/repeater.ts';
import { enqueue, enqueueForAll } from '../../alerts/channels/enqueue.ts';
import { selectSealedChannels } from '../../store/channels.ts';
import type { Database, Queryable } from '../../store/database.ts';
import { DirectNotifier, type DirectParts, type NotifiedOutage } from './direct.ts';
import { messagesOf, recoveredMessages } from './message.ts';
import {
  endNotices,
  isStored,
  lockNotices,
  selectFailing,
  upsertNotices,
} from './notices-table.ts';
import { evaluate, type Evaluation, type Failing, type Pending, type Trouble } from './notices.ts';
import { findTroubles, type TroubleParts } from './troubles.ts';
import {
  hasUnknown,
  selectUnknown,
  selectUnknownDetail,
  unknownTroubles,
} from './unknown-table.ts';

const CHECK_EVERY_MS = 5_000;
/** The first monitor that turns unknown, or the last that recovers, triggers a check this quickly. */
const POLL_EVERY_MS = 1_000;
const RETRY_RECOVERY_MS = 2_000;
const IDLE_MS = 3_600_000;
/** A slower database counts as unreachable. */
const DATABASE_TIMEOUT_MS = 10_000;

export interface NoticeWatchParts extends TroubleParts, DirectParts {
  readonly database: Database;
  readonly clock: Clock;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
}

export class NoticeWatch implements Duty {
  readonly #parts: NoticeWatchParts;
  readonly #direct: DirectNotifier;
  readonly #repeater = new Repeater(async () => {
    if (await this.#isCheckDue()) await this.look();
    return POLL_EVERY_MS;
  });
  /** Runs after the duty is lost, until the database's recovery is queued. */
  readonly #recovery = new Repeater(async () => {
    await this.#notifyRecovery();
    return this.#direct.notified === null ? IDLE_MS : RETRY_RECOVERY_MS;
  });
  #pending: readonly Pending[] = [];
  #nextCheckAt = 0;
  #hadUnknown = false;
  #awaySinceMs: number | null = null;
  #inFlight: Promise<void> | null = null;

  constructor(parts: NoticeWatchParts) {
    this.#parts = parts;
    this.#direct = new DirectNotifier(parts);
  }

  /** Forgets pending problems: another coordinator may have had the duty in between. */
  async start(): Promise<void> {
    await this.#recovery.stop();
    this.#pending = [];
    this.#nextCheckAt = 0;
    this.#repeater.start();
  }

  async stop(): Promise<void> {
    await this.#repeater.stop();
    this.#awaySinceMs = null;
    if (this.#direct.notified === null) this.#direct.reset();
    else this.#recovery.start();
  }

  /** Call after `stop`, at shutdown: makes a last attempt to send an outstanding recovery. */
  async close(): Promise<void> {
    await this.#recovery.stop();
    await this.#notifyRecovery();
  }

  /** Runs one check. Never rejects. */
  async look(): Promise<void> {
    const { clock, log, own } = this.#parts;
    const nowMs = clock();
    try {
      // A database on a full disk can still answer reads.
      if (own?.isOutboxUnwritable === true) throw new DatabaseTimeout('it cannot be written');
      await this.#exclusively(() => this.#check(nowMs));
      this.#awaySinceMs = null;
    } catch (error) {
      if (isTrustMonitorError(error, 'postgres.unavailable') || error instanceof DatabaseTimeout) {
        this.#awaySinceMs ??= nowMs;
        const disk = own?.machines[0].shortages?.find(({ kind }) => kind === 'disk');
        await this.#direct.notify(this.#awaySinceMs, clock(), disk?.detail);
      } else {
        log.error({ err: error }, 'the self-monitoring check failed');
      }
    }
    this.#nextCheckAt = performance.now() + CHECK_EVERY_MS;
  }

  async #isCheckDue(): Promise<boolean> {
    if (performance.now() >= this.#nextCheckAt) return true;
    if (this.#awaySinceMs !== null) return false;
    const hasChanged = hasUnknown(this.#parts.database).then((has) => has !== this.#hadUnknown);
    // The next regular check reports a database that fails or hangs.
    return within(CHECK_EVERY_MS, hasChanged, () => false).catch(() => false);
  }

  /** Starts `work` unless earlier work still hangs, in which case it waits for that instead. */
  #exclusively(work: () => Promise<void>): Promise<void> {
    this.#inFlight ??= work().finally(() => {
      this.#inFlight = null;
    });
    return within(DATABASE_TIMEOUT_MS, this.#inFlight, () => {
      throw new DatabaseTimeout('the database does not answer');
    });
  }

  async #check(nowMs: number): Promise<void> {
    const { database, onQueued, log } = this.#parts;
    this.#direct.channels = await selectSealedChannels(database);
    const stored = await selectFailing(database);
    const { count } = await selectUnknown(database);
    this.#hadUnknown = count > 0;
    const troubles = await findTroubles(this.#parts, stored, nowMs);
    const before = { pending: this.#pending, failing: stored };
    const preview = evaluate([...troubles, ...this.#unknown(count)], before, nowMs);
    this.#pending = preview.pending;
    const outage = this.#direct.notified;
    if (outage === null) this.#direct.reset();
    if (outage === null && !hasChanges(preview, stored)) return;
    const messages = await database.transaction(async (tx) => {
      if (outage !== null) await this.#recordOutage(tx, outage, nowMs);
      return this.#commit(tx, troubles, nowMs);
    });
    this.#direct.reset();
    if (outage !== null || messages.length > 0) onQueued();
    for (const { type, links: _links, ...facts } of messages) {
      log[type === 'monitoring.recovered' ? 'info' : 'warn'](facts, type.replace('.', ' '));
    }
  }

  #unknown(count: number): Trouble[] {
    return unknownTroubles(count, this.#parts.own?.isSettling);
  }

  /** Evaluates again under the lock, then stores the state with its notifications. */
  async #commit(tx: Queryable, troubles: readonly Trouble[], nowMs: number) {
    const before = { pending: this.#pending, failing: await lockNotices(tx) };
    const unknown = { ...(await selectUnknown(tx)), ...(await selectUnknownDetail(tx)) };
    const after = evaluate([...troubles, ...this.#unknown(unknown.count)], before, nowMs);
    const messages = messagesOf(after, unknown, nowMs, this.#parts.apiUrl);
    for (const message of messages) await enqueueForAll(tx, message);
    await endNotices(tx, after.ended, new Date(nowMs));
    await upsertNotices(tx, after.failing);
    return messages;
  }

  /** Notifies that the database is reachable again, if its outage was notified. Never rejects. */
  async #notifyRecovery(): Promise<void> {
    const { database, clock, onQueued, log } = this.#parts;
    const outage = this.#direct.notified;
    if (outage === null) return;
    try {
      await this.#exclusively(async () => {
        await database.transaction((tx) => this.#recordOutage(tx, outage, clock()));
        this.#direct.reset();
        onQueued();
      });
    } catch (error) {
      log.warn({ err: error }, "cannot queue the notification of the database's recovery yet");
    }
  }

  /** The start of a database outage bypassed the outbox; its end goes through it. */
  async #recordOutage(
    tx: Queryable,
    { failing, channels }: NotifiedOutage,
    nowMs: number,
  ): Promise<void> {
    await lockNotices(tx);
    await upsertNotices(tx, [failing]);
    await endNotices(tx, [failing], new Date(nowMs));
    for (const message of recoveredMessages([failing], nowMs, this.#parts.apiUrl)) {
      await enqueue(tx, channels, message);
    }
  }
}

function hasChanges({ failing, notify, ended }: Evaluation, stored: readonly Failing[]): boolean {
  return notify.length + ended.length > 0 || !failing.every((one) => isStored(one, stored));
}

class DatabaseTimeout extends Error {}
