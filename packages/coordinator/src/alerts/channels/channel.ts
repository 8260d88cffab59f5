/** The interface of a channel type: one function in one file, and one line in `registry.ts`. */
import type { ChannelType, OpenedChannel } from '@trustmonitor/protocol';
import type { Message as Payload } from '../announce.ts';
import type { VapidKeys } from './vapid.ts';
import type { Story } from './facts.ts';

export interface Message {
  /** Stable over all attempts: the receiver's idempotency key. */
  readonly id: string;
  readonly payload: Payload;
  /** When the message was written, not when it is sent. */
  readonly createdAt: Date;
  /** After a partial delivery: the recipients that are still missing it. */
  readonly recipients?: readonly string[];
}

/**
 * The outcome of a delivery. `slowly` is for failures that usually need a manual fix: an unknown
 * address, an invalid key, a rejected message. They are still retried, because gateways return the
 * same during deployments, and giving up at the first 404 loses an alert. `never`: the receiver wants
 * no retry.
 *
 * `refusedFor`: the recipients that failed while others got the message, now or earlier. Only they
 * are retried.
 */
export type Delivery = { readonly ok: true } | FailedDelivery;

export interface FailedDelivery {
  readonly ok: false;
  readonly retry: 'soon' | 'slowly' | 'never';
  /** The retry delay that the receiver asked for, if any. */
  readonly retryAfterSeconds: number | null;
  readonly error: string;
  readonly refusedFor?: readonly string[];
}

export function failedDelivery(retry: FailedDelivery['retry'], error: string): FailedDelivery {
  return { ok: false, retry, retryAfterSeconds: null, error };
}

/** A message with its story, which most channel types render. */
export interface Outgoing extends Message {
  readonly story: Story;
}

/** Delivers one message before `signal` aborts. Receiver failures are returned, not thrown. */
export type Deliver<T extends ChannelType> = (
  channel: OpenedChannel<T>,
  message: Outgoing,
  signal: AbortSignal,
  /** Identifies this network to push services. */
  vapid: VapidKeys,
) => Promise<Delivery>;
