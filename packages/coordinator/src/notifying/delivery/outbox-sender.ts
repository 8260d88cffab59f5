/**
 * Carries messages from an outbox to their receivers, with the database and without it: see `outbox-store.ts`.
 *
 * Each channel has its own worker, so one that hangs delays no other. The worker sends one message
 * after another, and leaves a slow attempt running beside the next. `turns.ts` has the rules of order, and
 * `owed-pages.ts` says whether a page is still sent.
 *
 * A message is claimed by moving its next attempt ahead, sent, then marked; a process that dies in
 * between leaves a claim that runs out, and the message is sent again under the same id: at least once.
 * A process that lives sends nothing twice that a service has accepted: see `unrecorded.ts`.
 */
import { failedDelivery, SLOW_MS, type Delivery } from '@trustmonitor/channels';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { Message as Payload } from '../../messages/story.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { dropMessage, type Undelivered } from '../../recipients/channels/outbox-errors.ts';
import { SELF_CHECK_CHANNEL, type ClaimedRow } from '../../recipients/channels/outbox-table.ts';
import type { Message } from '../../recipients/channels/registry.ts';
import { buildMessage, type BuilderDeps, type Built } from './build-message.ts';
import { CLAIM_SECONDS, ClaimKeeper } from './claim-keeper.ts';
import { namesOf } from './log-fields.ts';
import { nextTryOf } from './next-try.ts';
import type { Outcome } from './outbox-store.ts';
import type { OverduePages } from './overdue-pages.ts';
import { findOwedNews, type Postponed } from './owed-pages.ts';
import { createSend, hasReached, type Send } from './send-message.ts';
import { canHurry, dropSuperseded, yieldSeconds } from './turns.ts';
import { UnrecordedDeliveries } from './unrecorded.ts';

/** Slow attempts of one channel. Retries and the alerts of sources leave room for a new outage. */
const MAX_AT_ONCE = { all: 16, others: 8 };
/** How often a message checks whether the later one that went ahead of it has arrived. */
const PASSED_POLL_SECONDS = 5;
/** With so long a time between two polls, the coordinator stood still. */
const STANDSTILL_MS = 20_000;
/** The outbox is polled this often, even without a wake-up. */
const POLL_EVERY_MS = 5_000;
/** `timestamptz` is finer than a timer, so polling slightly late ensures that the message is due. */
const POLL_LATE_MS = 2;

export interface Attempt extends Pick<Message, 'id' | 'payload'> {
  readonly channel: string;
  /** `uncertain`: it may have arrived, or has reached only some. */
  readonly outcome: 'sending' | 'failed' | 'uncertain' | 'delivered';
}

export interface OutboxSenderDeps extends BuilderDeps {
  readonly log: Logger;
  /** Default: by the channel's type. */
  readonly send?: Send;
  /** For the jitter of retries. */
  readonly random?: () => number;
  /** Called before each attempt, and again before its outcome is recorded. */
  readonly onAttempt?: (attempt: Attempt) => void;
  /** Called with what the channel has answered, unless the attempt was ended before it had an answer. */
  readonly onAnswer?: (row: ClaimedRow, delivery: Delivery) => void;
  /** True while the outbox lacks what was sent from memory. An old alert could then follow its recovery. */
  readonly isBehind?: () => boolean;
  readonly overdue?: OverduePages;
}

export class OutboxSender extends BackgroundJob<OutboxSenderDeps> {
  protected readonly plan = {
    name: 'send-messages',
    failure: 'the outbox cannot be read',
    level: 'error',
    everyMs: POLL_EVERY_MS,
  } as const;
  readonly #workers = new Map<string, Promise<void>>();
  /** The attempts that run, by message. */
  readonly #running = new Map<string, { channel: string; done: Promise<void> }>();
  readonly #send: Send;
  readonly #unrecorded = new UnrecordedDeliveries((row, delivery) => this.#record(row, delivery));
  #givenUp = 0;
  /** After a wake-up, asking whether any message waits would only delay it. */
  #expectsWork = false;
  #polledAtMs = -Infinity;

  constructor(deps: OutboxSenderDeps) {
    super(deps);
    this.#send = deps.send ?? createSend(deps);
  }

  /** Messages given up since this process started. */
  get givenUp(): number {
    return this.#givenUp;
  }

  override wake(): void {
    this.#expectsWork = true;
    super.wake();
  }

  /** For an owner that does not start it. Resolves when each due message has had its attempt, or that has turned out to be slow. */
  async sendDue(): Promise<void> {
    await this.run();
    await Promise.all(this.#workers.values());
  }

  /** Aborts running deliveries; they are retried after the next start. */
  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#workers.values());
    await Promise.all([...this.#running.values()].map(({ done }) => done));
    await this.#retryRecords();
  }

  #retryRecords(): Promise<void> {
    return this.#unrecorded
      .retry()
      .catch((err: unknown) => this.deps.log.error({ err }, 'cannot record a delivery'));
  }

  /** Starts a worker for each channel with due messages. Returns the delay until the next poll. */
  async run(): Promise<number> {
    const nowMs = this.deps.clock();
    if (nowMs - this.#polledAtMs > STANDSTILL_MS) this.deps.overdue?.noteResumed();
    this.#polledAtMs = nowMs;
    if (this.deps.isBehind?.() === true) return POLL_EVERY_MS;
    await this.#retryRecords();
    if (!this.#expectsWork && !(await this.deps.store.hasWaiting())) return POLL_EVERY_MS;
    this.#expectsWork = false;
    const due = await this.deps.store.listDue();
    for (const { channel, dueInMs } of due) {
      if (dueInMs > 0 || this.#workers.has(channel) || this.isStopping) continue;
      this.#workers.set(channel, this.#work(channel));
    }
    const idle = due.filter(({ channel }) => !this.#workers.has(channel));
    return Math.min(POLL_EVERY_MS, ...idle.map(({ dueInMs }) => dueInMs + POLL_LATE_MS));
  }

  /** Starts a channel's due messages in order. */
  async #work(channel: string): Promise<void> {
    const listRunning = () =>
      [...this.#running].flatMap(([id, one]) => (one.channel === channel ? id : []));
    try {
      let hasClaimed = false;
      while (!this.isStopping) {
        const except = listRunning();
        const limits = { except, isUrgentOnly: except.length >= MAX_AT_ONCE.others };
        const recordIfSent = this.#unrecorded.beforeClaim();
        const row = await (except.length < MAX_AT_ONCE.all
          ? this.deps.store.claim(channel, CLAIM_SECONDS, limits)
          : Promise.resolve(null));
        if (row === null) break;
        hasClaimed = true;
        await (recordIfSent(row) ?? this.#start(row));
      }
      // What is due but has no room waits for the end of an attempt, or for the next poll.
      if (hasClaimed || listRunning().length === 0) this.wake();
    } catch (error) {
      // Retried at the next poll, to avoid a busy loop while the database is down.
      this.deps.log.error({ err: error, channel }, 'cannot process the messages of a channel');
    } finally {
      this.#workers.delete(channel);
    }
  }

  /** Resolves when the attempt has ended, or has turned out to be slow. */
  async #start(row: ClaimedRow): Promise<void> {
    if (row.channel === SELF_CHECK_CHANNEL) return this.deps.store.markDelivered(row.id);
    const prepared = await this.#prepare(row);
    if ('afterSeconds' in prepared)
      return this.deps.store.release(row, prepared.afterSeconds, prepared.note);
    if ('error' in prepared) return this.#recordFailure(row, prepared);
    const attempt = this.#attempt(row, prepared);
    if (await finishesWithin(SLOW_MS, attempt)) return;
    const done = attempt
      .then(() => this.wake())
      .catch((err: unknown) =>
        this.deps.log.error({ err, ...namesOf(row) }, 'cannot record a delivery'),
      )
      .finally(() => this.#running.delete(row.id));
    this.#running.set(row.id, { channel: row.channel, done });
  }

  async #prepare(row: ClaimedRow): Promise<Built | Undelivered | Postponed> {
    const { store, directory } = this.deps;
    const passers = row.passedBy.length === 0 ? [] : await store.listPassers(row);
    // A later message makes its own calls.
    const superseded = row.isRedial
      ? await store.listKeysToldLater(row.id)
      : passers.flatMap(({ keys, hasArrived }) => (hasArrived ? keys : []));
    const news = dropSuperseded(row.payload as Payload, new Set(superseded));
    if (news === null) return dropMessage(row.isRedial ? 'not_redialled' : 'superseded');
    if (passers.some(({ isSending }) => isSending)) return { afterSeconds: PASSED_POLL_SECONDS };
    const addressee = await directory.findAddressee(row.channel);
    if (addressee === null) return failedDelivery('never', 'the channel is gone');
    const owed = await findOwedNews(this.deps, row, addressee.stored.definition, news);
    if (!('news' in owed)) return owed;
    return (await buildMessage(this.deps, row, addressee, owed.news)) ?? dropMessage('withheld');
  }

  async #attempt(row: ClaimedRow, { stored, message, chat }: Built): Promise<void> {
    const { store, directory, clock, onAttempt, onAnswer } = this.deps;
    const fromName = await directory.findFromName(stored);
    const claim = new ClaimKeeper(this.deps, row, this.stopSignal);
    const { signal, onWait } = claim;
    const attempt = { id: row.id, channel: row.channel, payload: row.payload as Payload };
    onAttempt?.({ ...attempt, outcome: 'sending' });
    const delivery = await this.#send(stored, message, {
      signal,
      onWait,
      fromName,
      nowMs: clock(),
    });
    const mayHave = hasReached(delivery) || signal.aborted;
    onAttempt?.({
      ...attempt,
      outcome: delivery.ok ? 'delivered' : mayHave ? 'uncertain' : 'failed',
    });
    if (!signal.aborted || hasReached(delivery)) onAnswer?.(row, delivery);
    await claim.end();
    const isCutShort = signal.aborted && !claim.hasGivenWay;
    if (isCutShort && !delivery.ok && !delivery.hasClosed) {
      await store.keepFollowUps(row.id, delivery);
      await store.release(row);
    } else await this.#unrecorded.record(row, { ...delivery, chat });
  }

  async #record(row: ClaimedRow, delivery: Outcome): Promise<void> {
    const { store, log } = this.deps;
    await store.keepFollowUps(row.id, delivery);
    if (delivery.ok) {
      await store.markDelivered(row.id);
      log.info(namesOf(row), 'message delivered');
    } else await this.#recordFailure(row, delivery);
    const hasArrived = delivery.ok || delivery.retry === 'unconfirmed';
    // They find themselves superseded, and stop holding back the next message.
    if (hasArrived && row.passes.length > 0) await store.hurry(row.passes);
  }

  async #recordFailure(row: ClaimedRow, delivery: Undelivered): Promise<void> {
    const { error, code, refusedFor = null } = delivery;
    const retryIn = nextTryOf(row, delivery, this.deps.random);
    const ageMs = this.deps.clock() - row.createdAt.getTime();
    const yieldsFor = yieldSeconds(delivery, ageMs, retryIn ?? 0);
    await this.deps.store.markFailed(row, {
      error,
      code,
      retryInSeconds: retryIn,
      refusedFor,
      yieldSeconds: yieldsFor,
      canHurry: canHurry(delivery, yieldsFor),
      isUnconfirmed: delivery.retry === 'unconfirmed',
      hasClosed: delivery.hasClosed === true,
    });
    if (code !== undefined) {
      this.deps.log.info({ ...namesOf(row), error }, 'message dropped');
      return;
    }
    if (retryIn === null) this.#givenUp += 1;
    this.deps.log.warn(
      { ...namesOf(row), error, retryIn },
      retryIn === null ? 'message given up' : 'message not delivered',
    );
  }
}
