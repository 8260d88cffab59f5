/**
 * Notifies that this coordinator cannot reach the database. The outbox is unavailable then, so it sends
 * directly to the channels last read, and retries each until it accepts or the database is back.
 *
 * The message names this coordinator only: it cannot know whether others reach the database.
 */
import { randomUUID } from 'node:crypto';
import { DirectSender, type DirectSenderDeps } from '../../delivery/direct-sender.ts';
import { channelIdOf, type StoredChannel } from '../../../platform/store/channels.ts';
import type { DirectNotices } from './direct-notices.ts';
import { failingMessages } from '../../../messages/kinds/notice.ts';
import { HOLD_MS, type FiringNotice } from './notices.ts';

export interface DirectDeps extends DirectSenderDeps {
  /** This coordinator's name. */
  readonly name: string;
  readonly apiUrl: string;
  readonly direct: DirectNotices;
}

interface Outage {
  /** The receivers' idempotency key. */
  readonly id: string;
  readonly sinceMs: number;
  /** The channels for which it is queued or sent. */
  readonly channels: Set<string>;
}

export class DatabaseAwayNotice {
  /** The channels as last read from the database. */
  channels: readonly StoredChannel[] = [];
  readonly #deps: DirectDeps;
  readonly #sender: DirectSender;
  #outage: Outage | null = null;

  constructor(deps: DirectDeps) {
    this.#deps = deps;
    this.#sender = new DirectSender(deps);
  }

  /**
   * Called by each check that cannot reach the database. `sinceMs` is the start of the outage. A full
   * or read-only `disk` does not pass like a restart, so it is notified at once.
   */
  async notify(sinceMs: number, nowMs: number, disk?: string): Promise<void> {
    const outage = (this.#outage ??= { id: randomUUID(), sinceMs, channels: new Set() });
    if (disk !== undefined || nowMs - outage.sinceMs >= HOLD_MS) this.#enqueue(outage, nowMs, disk);
    this.#sender.channels = this.channels;
    await this.#sender.sendDue();
  }

  /** Call once the database is back. */
  reset(): void {
    this.#outage = null;
    this.#sender.clear();
  }

  #enqueue({ id, sinceMs, channels }: Outage, nowMs: number, disk?: string): void {
    const { apiUrl, direct } = this.#deps;
    const notices = [this.#describe(sinceMs, disk)];
    const [payload] = failingMessages(notices, nowMs, apiUrl);
    if (payload === undefined) return;
    const message = { id, payload, createdAt: new Date(sinceMs) };
    for (const channel of this.channels.map(channelIdOf).filter((one) => !channels.has(one))) {
      channels.add(channel);
      this.#sender.enqueue(channel, message, () => direct.add(notices, channel));
    }
  }

  #describe(sinceMs: number, disk?: string): FiringNotice {
    const { name } = this.#deps;
    const cause =
      disk === undefined
        ? 'reach the database, or it is read-only'
        : `write to the database, and ${disk}`;
    const detail =
      `The coordinator ${name} cannot ${cause}. Unless another coordinator takes over, ` +
      'outages are notified but not recorded, and heartbeats are not watched';
    return {
      topic: 'database.away',
      subject: name,
      detail,
      blinds: false,
      sinceMs,
      isNotified: true,
    };
  }
}
