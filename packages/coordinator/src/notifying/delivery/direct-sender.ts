/** Sends messages while the outbox cannot be written: from memory, by the rules of `turns.ts`. */
import {
  failedDelivery,
  SLOW_MS,
  type Attempt,
  type Delivery,
  type FailedDelivery,
  type Question,
} from '@trustmonitor/channels';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { deliver, type Message } from '../../recipients/channels/registry.ts';
import { backOffSeconds, repeatInSeconds } from '../../recipients/channels/delivery-backoff.ts';
import { isClientChannel } from '../../recipients/channels/send-mail.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';
import { buildStory } from '../../messages/story.ts';
import type { Owed } from './owed-pages.ts';
import { canHurry, dropSuperseded, OVERDUE_MS, YIELD_AFTER_MS, yieldSeconds } from './turns.ts';

/** Slow attempts of one channel. Retries leave room for a new message. */
const MAX_AT_ONCE = { all: 16, retries: 8 };

/** How often a held page asks whether its hold has ended. */
const HELD_POLL_MS = 5_000;

export interface DirectSenderDeps {
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly clock: Clock;
}

interface Queued {
  message: Message;
  readonly keys: readonly string[];
  /** Can be called again after a repeat. */
  readonly onSent: (questions: readonly Question[]) => void;
  /** Asked before each attempt. */
  readonly judge: () => Owed;
  readonly queuedAtMs: number;
  /** The keys of the later messages that have arrived first. */
  readonly superseded: Set<string>;
  failures: number;
  unconfirmed: number;
  dueAtMs: number;
  canHurry: boolean;
  /** When later messages about the same may go ahead. */
  yields: { readonly fromMs: number; readonly untilMs: number } | null;
  /** Set during an attempt. */
  startedAtMs: number | null;
  /** Set while a retry has sent nothing: from when it gives way to a later message, and what ends it. */
  givesWay: { readonly fromMs: number; readonly end: () => void } | null;
}

const shareKey = (a: Queued, b: Queued): boolean => a.keys.some((key) => b.keys.includes(key));
const isSending = ({ startedAtMs }: Queued): boolean => startedAtMs !== null;

export class DirectSender {
  /** As last read. Each attempt takes the newest definition. */
  channels: readonly StoredChannel[] = [];
  /** As last read. Mail to clients is from the operator. */
  operatorName: string | undefined;
  /** The channels that have refused a message, failed twice or are overdue, and have taken none since. */
  readonly failing = new Set<string>();
  readonly #deps: DirectSenderDeps;
  readonly #maxAttempts: number;
  readonly #queues = new Map<string, Set<Queued>>();

  constructor(deps: DirectSenderDeps, maxAttempts = Infinity) {
    this.#deps = deps;
    this.#maxAttempts = maxAttempts;
  }

  enqueue(
    channel: string,
    message: Message,
    onSent: Queued['onSent'],
    judge: Queued['judge'] = () => 'now',
  ): void {
    const queue = this.#queues.get(channel) ?? new Set();
    const added: Queued = {
      message,
      keys: buildStory(message.payload).keys,
      onSent,
      judge,
      queuedAtMs: this.#deps.clock(),
      superseded: new Set(),
      failures: 0,
      unconfirmed: 0,
      dueAtMs: -Infinity,
      canHurry: false,
      yields: null,
      startedAtMs: null,
      givesWay: null,
    };
    for (const one of queue) if (one.canHurry && shareKey(one, added)) one.dueAtMs = -Infinity;
    this.#queues.set(channel, queue.add(added));
  }

  /** Its owner calls this at each tick. Slow attempts outlast it. Calls may overlap. Never rejects. */
  async sendDue(): Promise<void> {
    await Promise.all([...this.#queues].map(([channel, queue]) => this.#drain(channel, queue)));
  }

  /** Whether a message that is first in its channel has yet to get an answer. */
  get hasUntried(): boolean {
    return [...this.#queues.values()].some(([first]) => first?.failures === 0);
  }

  /** Drops what waits, and returns the ids of those that are still news. A running attempt still reports its success. */
  clear(): string[] {
    const waiting = [...this.#queues.values()].flatMap((queue) => [...queue]);
    for (const queue of this.#queues.values()) queue.clear();
    this.#queues.clear();
    return waiting
      .filter(({ message, superseded }) => dropSuperseded(message.payload, superseded) !== null)
      .map(({ message }) => message.id);
  }

  async #drain(channel: string, queue: Set<Queued>): Promise<void> {
    for (;;) {
      const nowMs = this.#deps.clock();
      const ages = [...queue].flatMap(({ startedAtMs: at }) => (at === null ? [] : nowMs - at));
      if (ages.some((ageMs) => ageMs >= OVERDUE_MS)) this.failing.add(channel);
      endHangingRetries([...queue], nowMs);
      const next = ages.some((ageMs) => ageMs < SLOW_MS) ? undefined : findNext([...queue], nowMs);
      if (next === undefined) return;
      if (!(await finishesWithin(SLOW_MS, this.#attempt(channel, next, queue)))) return;
    }
  }

  async #attempt(id: string, queued: Queued, queue: Set<Queued>): Promise<void> {
    const { clock } = this.#deps;
    const channel = this.channels.find((one) => channelIdOf(one) === id);
    const findNews = () => dropSuperseded(queued.message.payload, queued.superseded);
    const payload = findNews();
    const owed = queued.judge();
    if (channel === undefined || payload === null || owed === 'never')
      return void queue.delete(queued);
    if (owed === 'later') {
      queued.dueAtMs = clock() + HELD_POLL_MS;
      queued.yields = { fromMs: clock(), untilMs: queued.dueAtMs };
      return;
    }
    queued.startedAtMs = clock();
    queued.yields = null;
    const attempt = new AbortController();
    const questions: Question[] = [];
    const failure = await sendDirectly(channel, { ...queued.message, payload }, this.#deps, {
      signal: attempt.signal,
      fromName: isClientChannel(channel) ? this.operatorName : undefined,
      onAsked: (asked) => questions.push(...asked),
      onWait({ isSent }) {
        const fromMs = clock() + YIELD_AFTER_MS;
        queued.yields = isSent ? { fromMs, untilMs: Infinity } : null;
        queued.givesWay =
          isSent || queued.failures === 0 ? null : { fromMs, end: () => attempt.abort() };
      },
    });
    queued.startedAtMs = null;
    queued.givesWay = null;
    if (failure === null || failure.retry === 'unconfirmed') {
      supersedeEarlier(queued, queue);
      if (findNews() !== null) queued.onSent(questions);
    }
    if (failure === null) this.failing.delete(id);
    if (failure === null || !this.#planRetry(id, queued, failure)) queue.delete(queued);
  }

  /** False if the message is given up. */
  #planRetry(channel: string, queued: Queued, failure: FailedDelivery): boolean {
    const { clock, log } = this.#deps;
    const isUnconfirmed = failure.retry === 'unconfirmed';
    if (failure.hasClosed) queued.message = { ...queued.message, hasClosed: true };
    const failures = ++queued.failures;
    const retryIn = isUnconfirmed
      ? repeatInSeconds(++queued.unconfirmed)
      : backOffSeconds(failures, 'directly', failure.retryAfterSeconds);
    const isFinal = retryIn === null || failure.retry === 'never' || failures >= this.#maxAttempts;
    if (isFinal || isUnconfirmed || failures > 1) this.failing.add(channel);
    if (isFinal) {
      log.error({ channel, message: queued.message.id }, 'message given up');
      return false;
    }
    const nowMs = clock();
    const yieldMs = 1_000 * yieldSeconds(failure, nowMs - queued.queuedAtMs, retryIn);
    queued.dueAtMs = nowMs + 1_000 * retryIn;
    queued.canHurry = canHurry(failure);
    queued.yields = { fromMs: nowMs, untilMs: nowMs + yieldMs };
    return true;
  }
}

function endHangingRetries(queue: readonly Queued[], nowMs: number): void {
  for (const [place, one] of queue.entries()) {
    if (one.givesWay === null || nowMs < one.givesWay.fromMs) continue;
    if (queue.slice(place + 1).some((later) => shareKey(one, later))) one.givesWay.end();
  }
}

/** The first message that is due, has room, and has its turn. */
function findNext(queue: readonly Queued[], nowMs: number): Queued | undefined {
  const sending = queue.filter(isSending).length;
  const holds = ({ yields }: Queued) =>
    yields === null || nowMs < yields.fromMs || nowMs >= yields.untilMs;
  return queue.find(
    (one, place) =>
      !isSending(one) &&
      one.dueAtMs <= nowMs &&
      sending < (one.failures === 0 ? MAX_AT_ONCE.all : MAX_AT_ONCE.retries) &&
      !queue.some(
        (other, at) =>
          (at < place ? holds(other) : at > place && isSending(other)) && shareKey(one, other),
      ),
  );
}

function supersedeEarlier(arrived: Queued, queue: ReadonlySet<Queued>): void {
  for (const earlier of queue) {
    if (earlier === arrived) return;
    if (!shareKey(earlier, arrived)) continue;
    for (const key of arrived.keys) earlier.superseded.add(key);
    earlier.dueAtMs = -Infinity;
  }
}

/** One attempt. Null if it was delivered, even in part: those recipients must get no duplicate. */
export async function sendDirectly(
  stored: StoredChannel,
  message: Message,
  { secretBox, log }: Pick<DirectSenderDeps, 'secretBox' | 'log'>,
  {
    onAsked,
    ...attempt
  }: Pick<Attempt, 'signal' | 'onWait' | 'fromName'> & { readonly onAsked?: Queued['onSent'] },
): Promise<FailedDelivery | null> {
  let delivery: Delivery;
  try {
    const sending = { ...attempt, vapid: vapidKeysOf(secretBox), stored };
    delivery = await deliver(unsealChannel(stored, secretBox), message, sending);
  } catch (error) {
    delivery = failedDelivery('soon', String(error));
  }
  onAsked?.(delivery.questions ?? []);
  if (delivery.ok) return null;
  const id = channelIdOf(stored);
  log.warn({ channel: id, error: delivery.error }, 'cannot notify of the database outage');
  return delivery.refusedFor === undefined ? delivery : null;
}
