/** The interface of a channel type: one function in one file, and one line in `registry.ts`. */
import type { ChannelType, OpenedChannel } from '@trustmonitor/protocol';
import type { OutboundClient } from '@trustmonitor/outbound';
import type { Story } from './story.ts';
import type { LimitPeriod } from './smtp-refusals.ts';

export interface Message<Payload = { readonly type: string }> {
  /** Stable over all attempts: the receiver's idempotency key. */
  readonly id: string;
  readonly payload: Payload;
  /** When the message was written, not when it is sent. */
  readonly createdAt: Date;
  /** After a partial delivery: the recipients that are still missing it. */
  readonly recipients?: readonly string[];
  /** An earlier attempt has closed the alerts that it opens again. */
  readonly hasClosed?: boolean;
  /** A browser's screenshot of the failure, as a JPEG file. */
  readonly picture?: Buffer | undefined;
  /** Set if its recipients may acknowledge or escalate it, and the channel has a way back. */
  readonly answers?: AnswerWays;
  /** These three are for a chat that `isInteractive`. */
  readonly buttons?: readonly Button[];
  /** The first message of its alerts, to which it is a reply. */
  readonly thread?: ChatPost;
  /** The message that is edited, instead of sending a new one. */
  readonly replaces?: ChatPost;
}

export interface Button {
  readonly label: string;
  /** Comes back with a click. At most 64 bytes. */
  readonly value: string;
}

/** In a test message. It changes nothing, so people can try the connection and link their accounts. */
export const TEST_BUTTON: Button = { label: 'Test this button', value: 'test' };

/** A message in a chat, as its service names it. */
export interface ChatPost {
  readonly chat: string;
  readonly id: string;
}

export interface SentPost extends ChatPost {
  /** False also if the first message of its `thread` is gone. */
  readonly isReply: boolean;
}

export type Act = 'acknowledge' | 'escalate';

export interface AnswerWays {
  /** Where the service can post an answer; null if it cannot reach this server. */
  readonly url: string | null;
  /** The digits that tie the reply to an SMS to this message. */
  readonly code: string;
}

/** The service knows this recipient's answer, once there is one, and can be asked for it. */
export interface Question {
  readonly recipient: string;
  /** What the service is asked for: the code of an SMS, or the receipt of an emergency. */
  readonly reference: string;
}

/** `over`: no answer can come any more. `expired`: the phone has stopped ringing without one. */
export type Answer = Act | 'none yet' | 'over' | 'expired';

/**
 * The outcome of a delivery. `slowly` is for failures that usually need a manual fix: an unknown
 * address, an invalid key, a rejected message. They are still retried, because gateways return the
 * same during deployments, and giving up at the first 404 loses an alert. `never`: the receiver wants
 * no retry. `unconfirmed`: it was sent and never answered, so each retry may be one more copy.
 *
 * `refusedFor`: the recipients that failed while others got the message, now or earlier. Only they
 * are retried.
 */
export type Delivery = ({ readonly ok: true } & FollowUps) | FailedDelivery;

/** What the service is asked about later. */
interface FollowUps {
  readonly receipts?: readonly Receipt[];
  readonly questions?: readonly Question[];
  readonly post?: SentPost;
}

/** The service has only queued the message for this recipient, and can be asked what became of it. */
export interface Receipt {
  readonly recipient: string;
  /** The service's id of the message. */
  readonly reference: string;
}

export interface Arrival {
  /** `unknown`: it may have arrived, but nobody confirms that. `unanswered`: no person took the call. */
  readonly state: 'arrived' | 'lost' | 'unanswered' | 'queued' | 'unknown';
  readonly detail: string;
}

export interface FailedDelivery extends FollowUps {
  readonly ok: false;
  readonly retry: 'soon' | 'slowly' | 'unconfirmed' | 'never';
  /** The retry delay that the receiver asked for, if any. */
  readonly retryAfterSeconds: number | null;
  readonly error: string;
  readonly refusedFor?: readonly string[];
  /** Set if a mail server refused it for a limit of the login. */
  readonly limit?: LimitPeriod;
  /** For the `Message` of the next attempt. */
  readonly hasClosed?: true;
}

export function failedDelivery(retry: FailedDelivery['retry'], error: string): FailedDelivery {
  return { ok: false, retry, retryAfterSeconds: null, error };
}

/** A message with its story, which most channel types render. */
export interface Outgoing extends Message {
  readonly story: Story;
  /** One for each alert of a grouped message, for receivers that track alerts individually. */
  readonly stories: readonly Story[];
}

/** Identifies this network to push services (RFC 8292). */
export interface VapidKeys {
  /** An uncompressed point of P-256, in base64url: browsers subscribe with it. */
  readonly publicKey: string;
  readonly privateKey: string;
}

/** A stage of an attempt. */
export interface Wait {
  /** Completes "waiting for": `the greeting of mx.example:25`. */
  readonly what: string;
  /** Whether the receiver has the whole message, and only its confirmation is missing. */
  readonly isSent: boolean;
}

/** What one attempt at a delivery may use. */
export interface Attempt {
  /** Ends it early. Each transport has its own deadlines: see `deadlines.ts`. */
  readonly signal: AbortSignal;
  /** Called when a stage begins. */
  readonly onWait?: ((wait: Wait) => void) | undefined;
  readonly client: Pick<OutboundClient, 'request' | 'connect'>;
  readonly nowMs: number;
  /** The sender that a mail, a call, a pager or a Discord message names, in place of the product. */
  readonly fromName?: string | undefined;
  /** Needed for Web Push only. */
  readonly vapid?: VapidKeys | undefined;
}

/** Delivers one message. Receiver failures are returned, not thrown. */
export type Deliver<T extends ChannelType> = (
  channel: OpenedChannel<T>,
  message: Outgoing,
  attempt: Attempt,
) => Promise<Delivery>;
