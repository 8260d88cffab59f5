/**
 * Keeps one connection to a chat service open.
 *
 *     starting -- it opens ---------------------> open
 *     either ---- it fails, or is closed -------> lost       and is tried again after a backoff
 *     lost ------ it opens ---------------------> open
 *
 * One that is lost again and again stays a problem while it is open, as when two programs poll one Telegram bot.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { listenForClicks, type ChatChannel, type Listening } from '@trustmonitor/channels';
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';

const BACKOFF_MS = { first: 250, longest: 30_000 };
const MAX_RETRY_AFTER_MS = 10 * MINUTE_MS;
const SHARED =
  'another program is connected to the same Slack app, and gets some of the clicks; stop it, or give each server its own app';
const UNSTABLE = { losses: 4, withinMs: 3 * MINUTE_MS };

interface Deps extends Pick<Listening, 'client' | 'onClick'> {
  readonly clock: () => number;
  readonly log: Logger;
}

export class ChatConnection {
  readonly #channel: ChatChannel;
  readonly #deps: Deps;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #state: 'starting' | 'open' | 'lost' = 'starting';
  #error = '';
  #isShared = false;
  /** When it was lost after it had been open. */
  #lossesAtMs: number[] = [];

  constructor(channel: ChatChannel, deps: Deps) {
    this.#channel = channel;
    this.#deps = deps;
    this.#running = this.#keepOpen();
  }

  get isStarting(): boolean {
    return this.#state === 'starting';
  }

  /** Why clicks may not arrive; null if they do. */
  get problem(): string | null {
    const isUnstable = this.#listRecentLosses().length >= UNSTABLE.losses;
    if (this.#state === 'lost' || isUnstable) return this.#error;
    return this.#isShared ? SHARED : null;
  }

  close(): Promise<void> {
    this.#stop.abort();
    return this.#running;
  }

  #listRecentLosses(): number[] {
    return this.#lossesAtMs.filter((atMs) => this.#deps.clock() - atMs < UNSTABLE.withinMs);
  }

  async #keepOpen(): Promise<void> {
    const { client, onClick, clock, log } = this.#deps;
    const { signal } = this.#stop;
    for (let failures = 0; ; failures++) {
      const channel = this.#channel.id;
      const { error, retryAfterSeconds } = await listenForClicks(this.#channel, {
        client,
        signal,
        onClick,
        onOpen: ({ isShared }) => {
          if (this.#state !== 'open') log.info({ channel }, 'chat connected');
          [this.#state, this.#isShared] = ['open', isShared];
        },
        onWarning: (why) => log.warn({ channel, error: why }, 'cannot reply to a click'),
      });
      if (signal.aborted) return;
      if (this.#state === 'open') {
        this.#lossesAtMs = [...this.#listRecentLosses(), clock()];
        failures = this.#lossesAtMs.length - 1;
      }
      if (this.#state === 'open' || error !== this.#error)
        log.warn({ channel, error }, 'chat disconnected');
      [this.#state, this.#error] = ['lost', error];
      const backoffMs = Math.min(BACKOFF_MS.first * 2 ** failures, BACKOFF_MS.longest);
      const askedMs = Math.min(1_000 * (retryAfterSeconds ?? 0), MAX_RETRY_AFTER_MS);
      const isDue = await sleep(Math.max(backoffMs, askedMs), true, { signal }).catch(() => false);
      if (!isDue) return;
    }
  }
}
