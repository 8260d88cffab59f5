import Type, { type Static } from 'typebox';
import { Wording } from '../channel-definitions/wording.ts';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';

export const DeliveryState = Type.Enum(['pending', 'delivered', 'given_up']);

/** The delivery of one message to one channel. */
export const DeliveryResource = Strict({
  /** The receiver's idempotency key. */
  id: Type.String({ format: 'uuid' }),
  channel: Slug,
  incident: Nullable(Uuid7),
  /** `incident.opened`, `channel.test`, ... */
  type: Type.String(),
  /** The title of the message. Only in lists, and with the scope `incidents:read`. */
  subject: Type.Optional(Type.String()),
  state: DeliveryState,
  createdAt: Timestamp,
  attempts: Type.Integer({ minimum: 0 }),
  lastError: Nullable(Type.String()),
  /** When it was delivered or given up. */
  endedAt: Nullable(Timestamp),
  /** Null if there is no retry. */
  nextAttemptAt: Nullable(Timestamp),
});
export type DeliveryResource = Static<typeof DeliveryResource>;

export const WebPushKey = Strict({
  /** `applicationServerKey` of a subscription: an uncompressed point of P-256, in base64url. */
  publicKey: Type.String(),
});
export type WebPushKey = Static<typeof WebPushKey>;

/** The outcome of a test of settings that are not saved. */
export const ChannelTest = Strict({
  /** Null if the receiver accepted the message. */
  error: Nullable(Type.String()),
});
export type ChannelTest = Static<typeof ChannelTest>;

export const ChannelApproval = Strict({
  /** Whether it may carry invitations and reset links. */
  approved: Type.Boolean(),
});

export const WordingPreviewInput = Strict({
  wording: Wording,
  timezone: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
  inherit: Type.Optional(
    Type.Boolean({ description: 'Take what it leaves out from the routing. Default: true.' }),
  ),
  titleOnly: Type.Optional(Type.Boolean({ description: 'As in an SMS or a call.' })),
});
export type WordingPreviewInput = Static<typeof WordingPreviewInput>;

const WordedMessage = Strict({ title: Type.String(), text: Type.String() });

export const WordingPreview = Strict({
  /** Null if there was no outage lately, so that an example is shown. */
  incident: Nullable(Uuid7),
  outage: WordedMessage,
  /** If the outage has not recovered: as if it did now. */
  recovery: WordedMessage,
  /** An example for the same monitor. */
  warning: WordedMessage,
  /** Which messages the `title` and the `text` at the top are for, such as `outages only`. */
  scopes: Strict({ title: Type.Optional(Type.String()), text: Type.Optional(Type.String()) }),
});
export type WordingPreview = Static<typeof WordingPreview>;
