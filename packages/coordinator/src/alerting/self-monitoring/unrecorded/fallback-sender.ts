/** Sends the messages about unrecorded outages past the outbox, each channel's in order. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '../../channels/registry.ts';
import { channelIdOf, type StoredChannel } from '../../../platform/store/channels.ts';
import { retryAfterMs, sendDirectly, type DirectDeps } from '../notices/direct.ts';

/** Retries begin after two ticks, and slow down to one in twelve. */
const RETRY_TICKS = { first: 2, most: 12 };
/** About an hour. */
const MAX_ATTEMPTS = 62;

export class FallbackSender {
  /** As last read. Each attempt takes the newest definition. */
  channels: readonly StoredChannel[] = [];
  readonly #deps: DirectDeps;
  readonly #tickMs: number;
  readonly #sending = new Map<string, Promise<void>>();
  readonly #failing = new Set<string>();
  #isStopped = false;

  constructor(deps: DirectDeps, tickMs: number) {
    this.#deps = deps;
    this.#tickMs = tickMs;
  }

  /** The channels that have refused a message, or failed twice, and have taken none since. */
  get failing(): string[] {
    return [...this.#failing];
  }

  /** Call once the outbox knows again which channels fail. */
  forgetFailures(): void {
    this.#failing.clear();
  }

  send(channel: string, message: Message, onSent: () => void): void {
    const before = this.#sending.get(channel) ?? Promise.resolve();
    const sent = before.then(async () => {
      if (await this.#deliver(channel, message)) onSent();
    });
    this.#sending.set(channel, sent);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #deliver(id: string, message: Message): Promise<boolean> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const channel = this.channels.find((one) => channelIdOf(one) === id);
      if (channel === undefined || this.#isStopped) return false;
      const failure = await sendDirectly(channel, message, this.#deps);
      if (failure === null) {
        this.#failing.delete(id);
        return true;
      }
      if (attempt > 0 || failure.retry === 'never') this.#failing.add(id);
      if (failure.retry === 'never') break;
      const ticks = Math.min(RETRY_TICKS.first * 2 ** attempt, RETRY_TICKS.most);
      await sleep(Math.max(ticks * this.#tickMs, retryAfterMs(failure)), null, { ref: false });
    }
    this.#deps.log.error({ channel: id, message: message.id }, 'message given up');
    return false;
  }
}
