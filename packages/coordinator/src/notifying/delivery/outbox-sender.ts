/**
 * Carries messages from the outbox to their receivers.
 *
 * Each channel has its own worker, so one that hangs delays no other. The worker sends one message
 * after another, and leaves a slow attempt running beside the next. `turns.ts` has the rules of order, and
 * `owed-pages.ts` says whether a page is still sent.
 *
 * A message is claimed by moving its next attempt ahead, sent, then marked; a process that dies in
 * between leaves a claim that runs out, and the message is sent again under the same id: at least once.
 * A process that lives sends nothing twice that a service has accepted: see `unrecorded.ts`.
 */
import { isTrustMonitorError, type Selector } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Message as Payload } from '../../messages/story.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';
import { personalMessage, writeAckUrl } from './personal-message.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { noteAlertMail } from '../../recipients/channels/mail/turn.ts';
import { findFromName } from '../../recipients/channels/send-mail.ts';
import { loadPicture } from '../../history/screenshots/index.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Database } from '../../platform/store/database.ts';
import {
  hasWaitingMessages,
  SELF_CHECK_CHANNEL,
  selectKeysToldLater,
  claimOutbox,
  hurryMessages,
  markDelivered,
  markFailed,
  releaseClaim,
  selectOutboxDue,
  selectPassers,
  type ClaimedRow,
  type OutboxRow,
} from '../../recipients/channels/outbox-table.ts';
import { dropMessage, type Undelivered } from '../../recipients/channels/outbox-errors.ts';
import { failedDelivery, SLOW_MS, type Delivery, type VapidKeys } from '@trustmonitor/channels';
import { insertReceipts } from '../../recipients/channels/receipts-table.ts';
import { ReceiptChecker } from './receipts.ts';
import { deliver, type Message } from '../../recipients/channels/registry.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';
import { insertQuestions } from '../../recipients/channels/questions-table.ts';
import { findAddressee, type Addressee } from './addressee.ts';
import { AnswerChecker } from './answer-checker.ts';
import { storedQuestions } from './stored-questions.ts';
import { findAnswerWays } from './answer-ways.ts';
import type { AlertStore } from '../alerts/alert.ts';
import type { OverduePages } from './overdue-pages.ts';
import { findOwedNews, type Postponed } from './owed-pages.ts';
import { limitedMessage } from './limited-message.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';
import { teamMessage } from './team-message.ts';
import { nextTryOf } from './next-try.ts';
import { markOvertaken } from './late-message.ts';
import { draftChatMessage, recordChatMessage, type ChatDraft } from './chat-thread.ts';
import { namesOf } from './log-fields.ts';
import { CLAIM_SECONDS, ClaimKeeper } from './claim-keeper.ts';
import { canHurry, dropSuperseded, yieldSeconds } from './turns.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { spareAcknowledger } from './spare-acknowledger.ts';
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

interface OutboxSenderDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly clock: () => number;
  readonly apiUrl: string;
  readonly stored: AlertStore;
  /** Called before each attempt, and again before its outcome is recorded. */
  readonly onAttempt?: (attempt: Attempt) => void;
  /** True while the outbox lacks what was sent from memory. An old alert could then follow its recovery. */
  readonly isBehind?: () => boolean;
  /** Called when a chat has news that its earlier messages should show. */
  readonly onChatNews?: () => void;
  readonly overdue?: OverduePages;
}

interface Prepared {
  readonly stored: StoredChannel;
  readonly message: Message;
  readonly chat: ChatDraft | undefined;
}

type Outcome = Delivery & Partial<Pick<Prepared, 'chat'>>;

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
  readonly #vapid: VapidKeys;
  readonly #receipts: ReceiptChecker;
  readonly #answers: AnswerChecker;
  readonly #unrecorded = new UnrecordedDeliveries((row, delivery) => this.#record(row, delivery));
  #givenUp = 0;
  /** After a wake-up, asking whether any message waits would only delay it. */
  #expectsWork = false;
  #polledAtMs = -Infinity;

  constructor(deps: OutboxSenderDeps) {
    super(deps);
    this.#vapid = vapidKeysOf(deps.secretBox);
    this.#receipts = new ReceiptChecker(deps);
    this.#answers = new AnswerChecker(deps, storedQuestions(deps));
  }

  /** Messages given up since this process started. */
  get givenUp(): number {
    return this.#givenUp;
  }

  override wake(): void {
    this.#expectsWork = true;
    super.wake();
  }

  override start(): void {
    super.start();
    this.#receipts.start();
    this.#answers.start();
  }

  /** Call when questions were stored past this sender. */
  readAnswers(): void {
    this.#answers.wake();
  }

  /** Resolves when the answers that wait at the services have been taken. */
  takeAnswers(): Promise<void> {
    return this.#answers.catchUp();
  }

  /** Aborts running deliveries; they are retried after the next start. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.#receipts.stop();
    await this.#answers.stop();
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
    if (!this.#expectsWork && !(await hasWaitingMessages(this.deps.database))) return POLL_EVERY_MS;
    this.#expectsWork = false;
    const due = await selectOutboxDue(this.deps.database);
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
          ? claimOutbox(this.deps.database, channel, CLAIM_SECONDS, limits)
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
    if (row.channel === SELF_CHECK_CHANNEL) return markDelivered(this.deps.database, row.id);
    const prepared = await this.#prepare(row);
    if ('afterSeconds' in prepared)
      return releaseClaim(this.deps.database, row, prepared.afterSeconds, prepared.note);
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

  async #prepare(row: ClaimedRow): Promise<Prepared | Undelivered | Postponed> {
    const { database } = this.deps;
    const passers = row.passedBy.length === 0 ? [] : await selectPassers(database, row);
    // A later message makes its own calls.
    const superseded = row.isRedial
      ? await selectKeysToldLater(database, row.id)
      : passers.flatMap(({ keys, hasArrived }) => (hasArrived ? keys : []));
    const news = dropSuperseded(row.payload as Payload, new Set(superseded));
    if (news === null) return dropMessage(row.isRedial ? 'not_redialled' : 'superseded');
    if (passers.some(({ isSending }) => isSending)) return { afterSeconds: PASSED_POLL_SECONDS };
    const addressee = await findAddressee(database, row.channel);
    if (addressee === null) return failedDelivery('never', 'the channel is gone');
    const owed = await findOwedNews(this.deps, row, addressee.stored.definition, news);
    return 'news' in owed ? this.#write(row, addressee, owed.news) : owed;
  }

  async #write(
    row: ClaimedRow,
    addressee: Addressee,
    news: Payload,
  ): Promise<Prepared | Undelivered> {
    const { database, clock } = this.deps;
    const { person } = addressee;
    const stored = inheritWording(addressee.stored, await selectRouting(database));
    const { only } = stored.definition;
    const { id, createdAt, hasClosed } = row;
    const queued = {
      id,
      payload: await markOvertaken(database, { ...row, payload: news }, clock()),
    };
    const payload = person
      ? await personalMessage(this.deps, queued, person)
      : await this.#fitToShared(row.channel, only, queued.payload);
    if (payload === null) return dropMessage('withheld');
    const picture = await this.#pictureFor(payload, row.attempts);
    const recipients = row.recipients ?? spareAcknowledger(addressee, payload);
    const rest = recipients !== null && { recipients };
    const answers = await findAnswerWays(this.deps, row, addressee, payload);
    const chat = await draftChatMessage(this.deps, row, addressee, payload);
    const ways = {
      ...chat?.fields,
      ...(answers && { answers }),
      ...(!person && !only && { ackPageUrl: writeAckUrl(this.deps, id) }),
    };
    return {
      stored,
      chat,
      message: { id, createdAt, payload, picture, hasClosed, ...rest, ...ways },
    };
  }

  async #fitToShared(channel: string, only: Selector | undefined, payload: Payload) {
    const { database, apiUrl } = this.deps;
    const reach = await reachOfChannel(database, channel);
    return only
      ? limitedMessage(database, payload, only, reach)
      : teamMessage(database, payload, reach, apiUrl);
  }

  async #attempt(row: ClaimedRow, prepared: Prepared): Promise<void> {
    const claim = new ClaimKeeper(this.deps, row, this.stopSignal);
    const attempt = { id: row.id, channel: row.channel, payload: row.payload as Payload };
    this.deps.onAttempt?.({ ...attempt, outcome: 'sending' });
    const delivery = await this.#send(row, prepared, claim);
    const hasArrived = delivery.ok || delivery.retry === 'unconfirmed';
    const mayHave = hasArrived || delivery.refusedFor !== undefined || claim.signal.aborted;
    const outcome = delivery.ok ? 'delivered' : mayHave ? 'uncertain' : 'failed';
    this.deps.onAttempt?.({ ...attempt, outcome });
    if (!claim.signal.aborted)
      noteAlertMail(this.deps.database, prepared.stored, delivery).catch((err: unknown) =>
        this.deps.log.warn({ err, ...namesOf(row) }, 'cannot count a mail against its login'),
      );
    await claim.end();
    const isCutShort = claim.signal.aborted && !claim.hasGivenWay;
    if (isCutShort && !delivery.ok && !delivery.hasClosed) {
      await this.#recordFollowUps(row, delivery);
      await releaseClaim(this.deps.database, row);
    } else await this.#unrecorded.record(row, withChat(delivery, prepared));
  }

  async #recordFollowUps(row: ClaimedRow, delivery: Delivery): Promise<void> {
    if (delivery.receipts !== undefined) {
      await insertReceipts(this.deps.database, row.id, delivery.receipts);
      this.#receipts.wake();
    }
    if (delivery.questions !== undefined) {
      await insertQuestions(this.deps.database, row.id, delivery.questions);
      this.#answers.wake();
    }
  }

  async #record(row: ClaimedRow, delivery: Outcome): Promise<void> {
    await this.#recordFollowUps(row, delivery);
    const { chat, post } = delivery;
    if (chat && post) await recordChatMessage(this.deps.database, row.id, chat, post);
    if (delivery.ok) {
      await markDelivered(this.deps.database, row.id);
      this.deps.log.info(namesOf(row), 'message delivered');
      if (chat) this.deps.onChatNews?.();
    } else await this.#recordFailure(row, delivery);
    const hasArrived = delivery.ok || delivery.retry === 'unconfirmed';
    // They find themselves superseded, and stop holding back the next message.
    if (hasArrived && row.passes.length > 0) await hurryMessages(this.deps.database, row.passes);
  }

  /** Never rejects. */
  async #send(row: OutboxRow, prepared: Prepared, claim: ClaimKeeper): Promise<Delivery> {
    const { stored, message } = prepared;
    const { signal, onWait } = claim;
    try {
      const sending = { signal, onWait, vapid: this.#vapid, nowMs: this.deps.clock(), stored };
      const channel = unsealChannel(stored, this.deps.secretBox);
      const fromName = await findFromName(this.deps.database, stored);
      return await deliver(channel, message, { ...sending, fromName });
    } catch (error) {
      // One message that cannot be sent must not keep the channel's others waiting.
      this.deps.log.error({ err: error, ...namesOf(row) }, 'message not sent');
      const isKey = isTrustMonitorError(error, 'key.invalid');
      return failedDelivery('slowly', isKey ? error.message : 'internal error, see the log');
    }
  }

  async #recordFailure(row: ClaimedRow, delivery: Undelivered): Promise<void> {
    const { error, code, refusedFor = null } = delivery;
    const retryIn = nextTryOf(row, delivery);
    const ageMs = this.deps.clock() - row.createdAt.getTime();
    await markFailed(this.deps.database, row, {
      error,
      code,
      retryInSeconds: retryIn,
      refusedFor,
      yieldSeconds: yieldSeconds(delivery, ageMs, retryIn ?? 0),
      canHurry: canHurry(delivery),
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

  /** Only at the first attempt: a receiver that refuses the picture must still get the alert. */
  async #pictureFor(payload: Payload, attempts: number): Promise<Buffer | undefined> {
    const isFirstNews = payload.type === 'incident.opened' || payload.type === 'incident.escalated';
    if (!isFirstNews || attempts > 1) return undefined;
    return loadPicture(this.deps.database, payload.incident).catch(() => undefined);
  }
}

const withChat = (delivery: Delivery, { chat }: Prepared): Outcome => ({ ...delivery, chat });
