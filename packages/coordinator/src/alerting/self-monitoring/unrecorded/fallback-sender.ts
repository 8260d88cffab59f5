/** Sends the messages about unrecorded outages past the outbox, each channel's in order. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '../../channels/registry.ts';
import { channelIdOf, type StoredChannel } from '../../../platform/store/channels.ts';
import { sendDirectly, type DirectDeps } from '../notices/direct.ts';
import { backOffSeconds } from '../../channels/retry.ts';

/** About an hour. */
const MAX_ATTEMPTS = 85;

export class FallbackSender {
  /** As last read. Each attempt takes the newest definition. */
  channels: readonly StoredChannel[] = [];
  readonly #deps: DirectDeps;
  readonly #sending = new Map<string, Promise<void>>();
  readonly #failing = new Set<string>();
  #isStopped = false;

  constructor(deps: DirectDeps) {
    this.#deps = deps;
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
      const seconds = backOffSeconds(attempt + 1, 'directly', failure.retryAfterSeconds);
      await sleep(seconds * 1_000, null, { ref: false });
    }
    this.#deps.log.error({ channel: id, message: message.id }, 'message given up');
    return false;
  }
}
