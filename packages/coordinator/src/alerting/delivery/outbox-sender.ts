/**
 * Carries messages from the outbox to their receivers.
 *
 * Each channel has its own worker, so one that hangs delays no other. A message is claimed by
 * moving its next attempt ahead, sent, then marked; a process that dies in between leaves a
 * claim that runs out, and the message is sent again under the same id: at least once.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Message as Payload } from '../messages/story.ts';
import { personalMessage } from './personal-message.ts';
import { unsealChannel } from '../channels/channels.ts';
import { loadPicture } from '../../history/screenshots/index.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { selectChannel } from '../../platform/store/channels.ts';
import type { Database } from '../../platform/store/database.ts';
import {
  hasWaitingMessages,
  SELF_CHECK_CHANNEL,
  WITHHELD,
  claimOutbox,
  markDelivered,
  markFailed,
  releaseClaim,
  selectOutboxDue,
  type OutboxRow,
} from '../channels/outbox-table.ts';
import { Repeater } from '../../platform/runtime/repeater.ts';
import {
  failedDelivery,
  type Delivery,
  type FailedDelivery,
  type VapidKeys,
} from '@trustmonitor/channels';
import { insertReceipts } from '../channels/receipts-table.ts';
import { ReceiptChecker } from './receipts.ts';
import { deliver } from '../channels/registry.ts';
import { vapidKeysOf } from '../channels/vapid.ts';
import { findPersonalChannel } from '../on-call/people.ts';
import { reachOfChannel, teamMessage } from './team-message.ts';
import { retryInSeconds } from '../channels/delivery-backoff.ts';
import { markOvertaken } from './late-message.ts';

const SEND_TIMEOUT_MS = 10_000;
/** Longer than sending one message can take, so that none is sent twice at once. */
const CLAIM_SECONDS = 20;
/** The outbox is polled this often, even without a wake-up. */
const POLL_EVERY_MS = 5_000;
/** `timestamptz` is finer than a timer, so polling slightly late ensures that the message is due. */
const POLL_LATE_MS = 2;
/**
 * After a partial delivery, failed recipients are retried for about 15 minutes, longer than
 * greylisting takes. Later messages on the same subject wait for this, so one dead address must not
 * block them for days.
 */
const MAX_ATTEMPTS_IN_PART = 10;

interface OutboxSenderDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly clock: () => number;
  readonly apiUrl: string;
}

export class OutboxSender {
  readonly #database: Database;
  readonly #secretBox: SecretBox;
  readonly #log: Logger;
  readonly #clock: () => number;
  readonly #apiUrl: string;
  readonly #repeater = new Repeater(() => this.#startWorkers());
  readonly #workers = new Map<string, Promise<void>>();
  readonly #stop = new AbortController();
  readonly #vapid: VapidKeys;
  readonly #receipts: ReceiptChecker;
  #givenUp = 0;

  constructor({ database, secretBox, log, clock, apiUrl }: OutboxSenderDeps) {
    this.#apiUrl = apiUrl;
    this.#clock = clock;
    this.#database = database;
    this.#secretBox = secretBox;
    this.#vapid = vapidKeysOf(secretBox);
    this.#log = log;
    this.#receipts = new ReceiptChecker({ database, secretBox, log });
  }

  /** Messages given up since this process started. */
  get givenUp(): number {
    return this.#givenUp;
  }

  start(): void {
    this.#repeater.start();
    this.#receipts.start();
  }

  /** Something was written to the outbox. */
  wake(): void {
    this.#repeater.wake();
  }

  /** Aborts running deliveries; they are retried after the next start. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#repeater.stop();
    await this.#receipts.stop();
    await Promise.all(this.#workers.values());
  }

  /** Starts a worker for each channel with due messages. Returns the delay until the next poll. */
  async #startWorkers(): Promise<number> {
    try {
      if (!(await hasWaitingMessages(this.#database))) return POLL_EVERY_MS;
      const due = await selectOutboxDue(this.#database);
      for (const { channel, dueInMs } of due) {
        if (dueInMs > 0 || this.#workers.has(channel) || this.#stop.signal.aborted) continue;
        this.#workers.set(channel, this.#work(channel));
      }
      const idle = due.filter(({ channel }) => !this.#workers.has(channel));
      return Math.min(POLL_EVERY_MS, ...idle.map(({ dueInMs }) => dueInMs + POLL_LATE_MS));
    } catch (error) {
      this.#log.error({ err: error }, 'the outbox cannot be read');
      return POLL_EVERY_MS;
    }
  }

  /** Delivers a channel's due messages in order. */
  async #work(channel: string): Promise<void> {
    try {
      while (!this.#stop.signal.aborted) {
        const row = await claimOutbox(this.#database, channel, CLAIM_SECONDS);
        if (row === null) break;
        await this.#deliver(row);
      }
      this.#repeater.wake();
    } catch (error) {
      // Retried at the next poll, to avoid a busy loop while the database is down.
      this.#log.error({ err: error, channel }, 'cannot process the messages of a channel');
    } finally {
      this.#workers.delete(channel);
    }
  }

  async #deliver(row: OutboxRow): Promise<void> {
    if (row.channel === SELF_CHECK_CHANNEL) return markDelivered(this.#database, row.id);
    const delivery = await this.#attempt(row);
    if (delivery.receipts !== undefined) {
      await insertReceipts(this.#database, row.id, delivery.receipts);
      this.#receipts.wake();
    }
    if (delivery.ok) {
      await markDelivered(this.#database, row.id);
      this.#log.info(namesOf(row), 'message delivered');
      return;
    }
    if (this.#stop.signal.aborted) {
      await releaseClaim(this.#database, row.id);
      return;
    }
    const { error, refusedFor = null } = delivery;
    const retryIn = nextTryOf(row, delivery);
    await markFailed(this.#database, row.id, { error, retryInSeconds: retryIn, refusedFor });
    if (retryIn === null) this.#givenUp += 1;
    this.#log.warn(
      { ...namesOf(row), error, retryIn },
      retryIn === null ? 'message given up' : 'message not delivered',
    );
  }

  async #attempt(row: OutboxRow): Promise<Delivery> {
    const personal = await findPersonalChannel(this.#database, row.channel);
    const stored = personal?.stored ?? (await selectChannel(this.#database, row.channel));
    if (stored === null) return failedDelivery('never', 'the channel is gone');
    const signal = timeLimit(SEND_TIMEOUT_MS, this.#stop.signal);
    const { id, createdAt, recipients } = row;
    const queued = {
      id,
      payload: await markOvertaken(this.#database, row, this.#clock()),
    };
    const parts = { database: this.#database, secretBox: this.#secretBox, apiUrl: this.#apiUrl };
    const payload = personal
      ? await personalMessage(parts, queued, personal.person)
      : await teamMessage(
          this.#database,
          queued.payload,
          await reachOfChannel(this.#database, row.channel),
          this.#apiUrl,
        );
    if (payload === null) return failedDelivery('never', WITHHELD);
    const message = { id, createdAt, payload, ...(recipients !== null && { recipients }) };
    try {
      const channel = unsealChannel(stored, this.#secretBox);
      const picture = await this.#pictureFor(payload, row.attempts);
      return await deliver(
        channel,
        { ...message, picture },
        signal,
        this.#vapid,
        this.#clock(),
        stored,
      );
    } catch (error) {
      // One message that cannot be sent must not keep the channel's others waiting.
      this.#log.error({ err: error, ...namesOf(row) }, 'message not sent');
      const isKey = isTrustMonitorError(error, 'key.invalid');
      return failedDelivery('slowly', isKey ? error.message : 'internal error, see the log');
    }
  }

  /** Only at the first attempt: a receiver that refuses the picture must still get the alert. */
  async #pictureFor(payload: Payload, attempts: number): Promise<Buffer | undefined> {
    const isFirstNews = payload.type === 'incident.opened' || payload.type === 'incident.escalated';
    if (!isFirstNews || attempts > 1) return undefined;
    return loadPicture(this.#database, payload.incident).catch(() => undefined);
  }
}

/** Log fields for a message, with the trace ids of its rounds. */
function namesOf({ id, channel, payload }: OutboxRow): object {
  const [traceId, ...others] = traceIdsOf(payload as Payload);
  if (traceId === undefined) return { channel, message: id };
  if (others.length === 0) return { channel, message: id, traceId };
  return { channel, message: id, traceIds: [traceId, ...others] };
}

/** Deduplicated; for a group, the trace ids of its alerts. */
function traceIdsOf(payload: Payload): string[] {
  const all = payload.type === 'alerts.grouped' ? payload.alerts : [payload];
  return [...new Set(all.flatMap((one) => ('trace' in one ? (one.trace?.id ?? []) : [])))];
}

/** The delay in seconds; null to give up. */
function nextTryOf({ recipients, attempts }: OutboxRow, delivery: FailedDelivery): number | null {
  if (delivery.refusedFor === undefined) return retryInSeconds(attempts, delivery);
  // The first partial failure is always retried, regardless of earlier attempts.
  if (recipients !== null && attempts >= MAX_ATTEMPTS_IN_PART) return null;
  return retryInSeconds(attempts, { ...delivery, retry: 'soon' });
}
