/**
 * Notifies that this coordinator cannot reach the database. The outbox is unavailable then, so it sends
 * directly to the channels last read, and retries each until it accepts or the database is back.
 *
 * The message names this coordinator only: it cannot know whether others reach the database.
 */
import { randomUUID } from 'node:crypto';
import type { Logger } from 'pino';
import { failedDelivery, type Delivery, type FailedDelivery } from '@trustmonitor/channels';
import { unsealChannel } from '../../channels/channels.ts';
import { deliver, type Message } from '../../channels/registry.ts';
import { vapidKeysOf } from '../../channels/vapid.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { channelIdOf, type StoredChannel } from '../../../platform/store/channels.ts';
import type { DirectNotices } from './direct-notices.ts';
import { failingMessages, type NoticeMessage } from '../../messages/kinds/notice.ts';
import { HOLD_MS, type FiringNotice } from './notices.ts';
import { backOffSeconds } from '../../channels/retry.ts';

const SEND_TIMEOUT_MS = 10_000;

export interface DirectDeps {
  /** This coordinator's name. */
  readonly name: string;
  readonly apiUrl: string;
  readonly secretBox: SecretBox;
  readonly direct: DirectNotices;
  readonly log: Logger;
}

interface Outage {
  /** The receivers' idempotency key. */
  readonly id: string;
  readonly sinceMs: number;
  readonly notified: Set<string>;
  /** By channel, for those that have failed. */
  readonly retries: Map<string, { readonly failures: number; readonly atMs: number }>;
  /** What is wrong with this machine's disk, if anything. */
  disk?: string;
}

/** Bypasses the outbox. Null if it was delivered, even in part: those recipients must get no duplicate. */
export async function sendDirectly(
  channel: StoredChannel,
  message: Message,
  { secretBox, log }: Pick<DirectDeps, 'secretBox' | 'log'>,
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

export class DirectNotifier {
  readonly #deps: DirectDeps;
  /** The channels as last read from the database. */
  channels: readonly StoredChannel[] = [];
  #outage: Outage | null = null;

  constructor(deps: DirectDeps) {
    this.#deps = deps;
  }

  /**
   * Called by each check that cannot reach the database. `sinceMs` is the start of the outage. A full
   * or read-only `disk` does not pass like a restart, so it is notified at once.
   */
  async notify(sinceMs: number, nowMs: number, disk?: string): Promise<void> {
    this.#outage ??= {
      id: randomUUID(),
      sinceMs,
      notified: new Set(),
      retries: new Map(),
    };
    const outage = this.#outage;
    if (disk !== undefined) outage.disk = disk;
    const isHeld = disk === undefined && nowMs - outage.sinceMs < HOLD_MS;
    if (isHeld) return;
    const [payload] = failingMessages([this.#troubleOf(outage)], nowMs, this.#deps.apiUrl);
    if (payload === undefined) return;
    const remaining = this.channels.filter((channel) => {
      const id = channelIdOf(channel);
      return !outage.notified.has(id) && nowMs >= (outage.retries.get(id)?.atMs ?? 0);
    });
    await Promise.all(remaining.map((channel) => this.#send(channel, outage, payload)));
  }

  /** Call once the database is back. */
  reset(): void {
    this.#outage = null;
  }

  async #send(channel: StoredChannel, outage: Outage, payload: NoticeMessage): Promise<void> {
    const message = { id: outage.id, payload, createdAt: new Date(outage.sinceMs) };
    const failure = await sendDirectly(channel, message, this.#deps);
    if (failure !== null) {
      const failures = (outage.retries.get(channelIdOf(channel))?.failures ?? 0) + 1;
      const delayMs = 1_000 * backOffSeconds(failures, 'directly', failure.retryAfterSeconds);
      outage.retries.set(channelIdOf(channel), {
        failures,
        atMs: Date.parse(payload.at) + delayMs,
      });
      return;
    }
    outage.notified.add(channelIdOf(channel));
    this.#deps.direct.add([this.#troubleOf(outage)], channelIdOf(channel));
  }

  #troubleOf({ sinceMs, notified, disk }: Outage): FiringNotice {
    const { name } = this.#deps;
    const cause = disk === undefined ? 'reach the database' : `write to the database, and ${disk}`;
    const detail =
      `The coordinator ${name} cannot ${cause}. Unless another coordinator takes over, ` +
      'outages are notified but not recorded, and heartbeats are not watched';
    const isNotified = notified.size > 0;
    return { topic: 'database.away', subject: name, detail, blinds: false, sinceMs, isNotified };
  }
}
