/** The router spares a person's own phone their acknowledgement. It does not know the numbers of a shared channel. */
import type { Acknowledgement } from '../../messages/kind.ts';
import { tellEach, type Message } from '../../messages/story.ts';
import type { Addressee } from './addressee.ts';
import { nameResponder } from './take-answer.ts';

/** The numbers for which the message is news; null for all. */
export function spareAcknowledger(addressee: Addressee, payload: Message): string[] | null {
  const channel = addressee.stored.definition;
  if (channel.type !== 'twilio' || channel.to === undefined) return null;
  const authors = tellEach(payload).map(({ message, story }) =>
    story.alert === 'acknowledge'
      ? (message as { acknowledged?: Acknowledgement }).acknowledged?.by
      : undefined,
  );
  const others = channel.to.filter((recipient) =>
    authors.some((by) => by !== nameResponder({ addressee, recipient })),
  );
  // Two numbers with the same ending cannot be told apart.
  return others.length === channel.to.length - 1 ? others : null;
}
