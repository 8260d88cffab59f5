/** The subscribers of a status page, as its operators see and add them. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';

export const PageSubscriber = Strict({
  id: Uuid7,
  kind: Type.Enum(['email', 'slack', 'webhook']),
  address: Type.String({ description: 'An email address, or the host of a webhook.' }),
  /** The ids of the components that it chose; null for all. */
  components: Type.Optional(Nullable(Type.Array(Slug))),
  confirmedAt: Nullable(Timestamp),
  /** Who added it; absent if it subscribed on the page. */
  addedBy: Type.Optional(Type.String()),
  /** Who said that it had agreed elsewhere; absent if it confirms by its link. */
  confirmedBy: Type.Optional(Type.String()),
  /** When the receiver refused it permanently. It gets nothing until it subscribes again. */
  suspendedAt: Nullable(Timestamp),
  /** Why the last message failed; null if it arrived. */
  lastError: Nullable(Type.String()),
});
export type PageSubscriber = Static<typeof PageSubscriber>;

export const NewSubscribers = Strict({
  subscribers: Type.Array(
    Strict({
      email: Type.String({ maxLength: 1_000, examples: ['ada@example.com'] }),
      components: Type.Optional(
        Type.Array(Type.String({ maxLength: 1_000 }), {
          maxItems: 5_000,
          description: 'Ids or names of components, or names of groups. Without any, all of them.',
        }),
      ),
    }),
    { minItems: 1, maxItems: 10_000 },
  ),
  confirmed: Type.Optional(
    Type.Boolean({
      description:
        'They have agreed elsewhere, and get no mail to confirm. This is recorded with your name.',
    }),
  ),
  dryRun: Type.Optional(Type.Boolean({ description: 'Only say what would happen.' })),
  earlier: Type.Optional(
    Type.With(Count, {
      description: 'For the `warning` of a dry run in parts: how many its earlier parts would add.',
    }),
  ),
});
export type NewSubscribers = Static<typeof NewSubscribers>;

export const AddedSubscribers = Strict({
  added: Count,
  skipped: Type.Array(
    Strict({
      /** Its place in `subscribers`, from 0. */
      index: Count,
      email: Type.String(),
      reason: Type.Enum([
        'invalid',
        'repeated',
        'unknown_component',
        'unsubscribed',
        'subscribed',
        'pending',
        'suspended',
      ]),
      /** The reason in words that follow the address. */
      detail: Type.String(),
    }),
  ),
  /** The page has more subscribers than its mail login can serve. */
  warning: Type.Optional(Type.String()),
});
export type AddedSubscribers = Static<typeof AddedSubscribers>;

/** A page whose mail login cannot send one update to all subscribers within an hour. */
const MailShortfall = Strict({ page: Slug, detail: Type.String(), advice: Type.String() });
export type MailShortfall = Static<typeof MailShortfall>;

export const MailShortfalls = Strict({ shortfalls: Type.Array(MailShortfall) });
