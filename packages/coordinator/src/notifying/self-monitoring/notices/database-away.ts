/**
 * Notifies that this coordinator cannot reach the database. It sends from an outbox in memory
 * to the channels last read, and retries each until it accepts or the database is back.
 *
 * The message names this coordinator only: it cannot know whether others reach the database.
 */
import type { Logger } from 'pino';
import { listedChannels } from '../../delivery/directory.ts';
import { prepareMessage } from '../../delivery/enqueue.ts';
import { MemoryOutbox } from '../../delivery/memory-outbox.ts';
import { OutboxSender } from '../../delivery/outbox-sender.ts';
import { hasReached, type Send } from '../../delivery/send-message.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { channelIdOf, type StoredChannel } from '../../../platform/store/channels.ts';
import type { DirectNotices } from './direct-notices.ts';
import { failingMessages } from '../../../messages/kinds/notice.ts';
import { HOLD_MS, type FiringNotice } from './notices.ts';

export interface DirectDeps {
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly clock: Clock;
  /** This coordinator's name. */
  readonly name: string;
  readonly apiUrl: string;
  readonly direct: DirectNotices;
  readonly send?: Send;
}

interface Outage {
  readonly sinceMs: number;
  /** By channel: what is queued for it, or sent. */
  readonly channels: Map<string, FiringNotice>;
  readonly store: MemoryOutbox;
  readonly sender: OutboxSender;
}

export class DatabaseAwayNotice {
  /** The channels as last read from the database. */
  channels: readonly StoredChannel[] = [];
  readonly #deps: DirectDeps;
  #outage: Outage | null = null;

  constructor(deps: DirectDeps) {
    this.#deps = deps;
  }

  /**
   * Called by each check that cannot reach the database. `sinceMs` is the start of the outage. A full
   * or read-only `disk` does not pass like a restart, so it is notified at once.
   */
  async notify(sinceMs: number, nowMs: number, disk?: string): Promise<void> {
    const outage = (this.#outage ??= this.#begin(sinceMs));
    if (disk !== undefined || nowMs - outage.sinceMs >= HOLD_MS)
      await this.#enqueue(outage, nowMs, disk);
    await outage.sender.sendDue();
  }

  /** Call once the database is back. */
  reset(): void {
    this.#outage?.store.dropWaiting();
    this.#outage = null;
  }

  #begin(sinceMs: number): Outage {
    const { secretBox, apiUrl, clock, log, direct, send } = this.#deps;
    const [store, channels] = [new MemoryOutbox(clock), new Map<string, FiringNotice>()];
    const sender = new OutboxSender({
      ...{ store, secretBox, apiUrl, clock, log, ...(send && { send }) },
      directory: listedChannels(() => this.channels),
      onAnswer({ channel }, delivery) {
        const notice = channels.get(channel);
        if (notice !== undefined && hasReached(delivery)) direct.add([notice], channel);
      },
    });
    return { sinceMs, channels, store, sender };
  }

  async #enqueue(
    { sinceMs, channels, store }: Outage,
    nowMs: number,
    disk?: string,
  ): Promise<void> {
    const notice = this.#describe(sinceMs, disk);
    const added = this.channels.map(channelIdOf).filter((one) => !channels.has(one));
    for (const channel of added) channels.set(channel, notice);
    const messages = failingMessages([notice], nowMs, this.#deps.apiUrl);
    await store.add(messages.map((message) => prepareMessage(added, message)));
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
