/** Sends messages while the outbox cannot be written: from memory, each channel's in order. */
import { failedDelivery, type Delivery, type FailedDelivery } from '@trustmonitor/channels';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import { unsealChannel } from '../channels/channels.ts';
import { deliver, type Message } from '../channels/registry.ts';
import { backOffSeconds } from '../channels/delivery-backoff.ts';
import { vapidKeysOf } from '../channels/vapid.ts';

const SEND_TIMEOUT_MS = 10_000;

export interface DirectSenderDeps {
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly clock: Clock;
}

interface Queued {
  readonly message: Message;
  readonly onSent: () => void;
  failures: number;
  /** Infinite during an attempt. */
  dueAtMs: number;
}

export class DirectSender {
  /** As last read. Each attempt takes the newest definition. */
  channels: readonly StoredChannel[] = [];
  /** The channels that have refused a message, or failed twice, and have taken none since. */
  readonly failing = new Set<string>();
  readonly #deps: DirectSenderDeps;
  readonly #maxAttempts: number;
  readonly #queues = new Map<string, Queued[]>();

  constructor(deps: DirectSenderDeps, maxAttempts = Infinity) {
    this.#deps = deps;
    this.#maxAttempts = maxAttempts;
  }

  enqueue(channel: string, message: Message, onSent: () => void): void {
    const queue = this.#queues.get(channel) ?? [];
    queue.push({ message, onSent, failures: 0, dueAtMs: -Infinity });
    this.#queues.set(channel, queue);
  }

  /** Its owner calls this at each tick. Calls may overlap. Never rejects. */
  async sendDue(): Promise<void> {
    await Promise.all([...this.#queues].map(([channel, queue]) => this.#drain(channel, queue)));
  }

  /** Drops what waits. A running attempt still reports its success. */
  clear(): void {
    for (const queue of this.#queues.values()) queue.length = 0;
    this.#queues.clear();
  }

  async #drain(channel: string, queue: Queued[]): Promise<void> {
    while (queue[0] !== undefined && queue[0].dueAtMs <= this.#deps.clock()) {
      if (await this.#attempt(channel, queue[0])) queue.shift();
    }
  }

  /** False if the message is to be retried. */
  async #attempt(id: string, queued: Queued): Promise<boolean> {
    const { clock, log } = this.#deps;
    const channel = this.channels.find((one) => channelIdOf(one) === id);
    queued.dueAtMs = Infinity;
    if (channel === undefined) return true;
    const failure = await sendDirectly(channel, queued.message, this.#deps);
    if (failure === null) {
      this.failing.delete(id);
      queued.onSent();
      return true;
    }
    const failures = ++queued.failures;
    const isFinal = failure.retry === 'never' || failures >= this.#maxAttempts;
    if (isFinal || failures > 1) this.failing.add(id);
    if (isFinal) log.error({ channel: id, message: queued.message.id }, 'message given up');
    else
      queued.dueAtMs =
        clock() + 1_000 * backOffSeconds(failures, 'directly', failure.retryAfterSeconds);
    return isFinal;
  }
}

/** One attempt. Null if it was delivered, even in part: those recipients must get no duplicate. */
export async function sendDirectly(
  channel: StoredChannel,
  message: Message,
  { secretBox, log }: Pick<DirectSenderDeps, 'secretBox' | 'log'>,
): Promise<FailedDelivery | null> {
  let delivery: Delivery;
  try {
    const signal = AbortSignal.timeout(SEND_TIMEOUT_MS);
    const opened = unsealChannel(channel, secretBox);
    delivery = await deliver(opened, message, signal, vapidKeysOf(secretBox), Date.now(), channel);
  } catch (error) {
    delivery = failedDelivery('soon', String(error));
  }
  if (delivery.ok) return null;
  const id = channelIdOf(channel);
  log.warn({ channel: id, error: delivery.error }, 'cannot notify of the database outage');
  return delivery.refusedFor === undefined ? delivery : null;
}
