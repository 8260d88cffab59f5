/** Acknowledges or escalates for a chat user who has pressed a button, with the rights of their linked account. */
import { takesClicks, TEST_BUTTON, type Click, type ClickReply } from '@trustmonitor/channels';
import { orRemembered } from '../../platform/store/or-remembered.ts';
import { findLinked, inStoreOf } from '../delivery/ack-link.ts';
import { readButton } from '../delivery/chat-buttons.ts';
import { takeAnswer } from '../delivery/take-answer.ts';
import { isSameChatUser, writeLinkUrl } from '../../recipients/on-call/chat-users.ts';
import { loadPeople, type Person } from '../../recipients/on-call/people.ts';

/** Telegram waits about 15 seconds for the reply. */
const DATABASE_LIMIT_MS = 4_000;

export type ClickDeps = Parameters<typeof findLinked>[0] & { readonly apiUrl: string };

export async function takeClick(deps: ClickDeps, { user, value }: Click): Promise<ClickReply> {
  const button = readButton(deps.secretBox, value);
  if (button === null && value !== TEST_BUTTON.value)
    return { text: 'Nothing was changed: this button belongs to another server.' };
  const person = (await listPeople(deps)).find(({ chatUsers }) =>
    chatUsers.some((one) => isSameChatUser(one, user)),
  );
  if (person === undefined) {
    const text =
      'Nothing was changed, because TrustMonitor does not know you yet. Link your account, and press the button again. Do not share the link.';
    return { text, url: writeLinkUrl(deps, user) };
  }
  if (button === null) return { text: `The button works. You answer as ${person.name}.` };
  return { text: await answer(deps, button, person) };
}

async function listPeople({ database, memory, clock }: ClickDeps): Promise<readonly Person[]> {
  const remembered = (await memory?.readRouting([], clock()))?.people;
  return orRemembered<readonly Person[]>(loadPeople(database), remembered, DATABASE_LIMIT_MS);
}

async function answer(
  deps: ClickDeps,
  { act, message: id }: NonNullable<ReturnType<typeof readButton>>,
  person: Person,
): Promise<string> {
  const { message, isFromMemory } = await findLinked(deps, id, person.token);
  if (message === null || !takesClicks(message.addressee.stored.definition))
    return 'Nothing was changed: this button no longer works. Open the alert instead.';
  const { addressee, alerts } = message;
  // The alerts of a personal channel were read with its owner's rights.
  if (addressee.person !== null && addressee.person.id !== person.id)
    return 'Nothing was changed: this message is for somebody else.';
  if (alerts.length === 0)
    return 'Nothing was changed: your account may not respond to this alert.';
  const { words, isRepeat } = await inStoreOf(deps, { alerts, isFromMemory }, (store) =>
    takeAnswer(store, alerts, {
      act,
      atMs: deps.clock(),
      addressee: { ...addressee, person },
      recipient: person.name,
      origin: { address: null, requestId: null },
    }),
  );
  return isRepeat ? 'It is already escalated. To page a further step, open the alert.' : words;
}
