/**
 * Links a chat user to an account. The chat privately gives its user a signed code, and a person who is signed in
 * confirms it. So the link needs both, and neither a name nor an email address in the chat counts.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { cut, oneLine, type ChatUser } from '@trustmonitor/channels';
import { MINUTE_MS, type Uuid7 } from '@trustmonitor/protocol';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { deleteChatUser, upsertChatUser } from './chat-users-table.ts';
import { changeOwn, type Self } from './own-channels.ts';
import { loadPeople, type Person } from './people.ts';

const VALID_MS = 15 * MINUTE_MS;
const MAX_NAME = 64;

/** The console reads it too, to name the user before the person confirms. */
type Code = ChatUser & { readonly untilMs: number };

export const isSameChatUser = (a: ChatUser, b: ChatUser): boolean =>
  a.service === b.service && a.issuer === b.issuer && a.id === b.id;

const sign = (box: SecretBox, text: string): string =>
  `${text}.${createHmac('sha256', box.deriveKey('chat user')).update(text).digest('base64url')}`;

export function writeLinkUrl(
  { secretBox, clock, apiUrl }: Pick<Self, 'secretBox' | 'clock'> & { readonly apiUrl: string },
  user: ChatUser,
): string {
  const name = cut(oneLine(user.name), MAX_NAME);
  const code: Code = { ...user, name, untilMs: clock() + VALID_MS };
  const text = Buffer.from(JSON.stringify(code)).toString('base64url');
  return `${apiUrl}/on-call?chat=${sign(secretBox, text)}`;
}

function readCode({ secretBox, clock }: Self, signed: string): ChatUser {
  const [text = ''] = signed.split('.');
  const [given, due] = [Buffer.from(signed), Buffer.from(sign(secretBox, text))];
  const hint = 'Press a button in the chat again to get a new link.';
  if (given.length !== due.length || !timingSafeEqual(given, due))
    throw invalidInput('/code', 'this link is incomplete, or from another server', hint);
  const { untilMs, ...user } = JSON.parse(Buffer.from(text, 'base64url').toString()) as Code;
  if (clock() > untilMs) throw invalidInput('/code', 'this link is older than 15 minutes', hint);
  return user;
}

export function linkChatUser(self: Self, code: string): Promise<Person> {
  const user = readCode(self, code);
  return changeOwn(self, 'chat_user.linked', async (tx, { id }) => {
    const isTaken = (await loadPeople(tx)).some(
      (other) => other.id !== id && other.chatUsers.some((one) => isSameChatUser(one, user)),
    );
    if (isTaken) {
      const hint = 'Sign in with that account, and unlink the chat user under On call.';
      throw invalidInput('/code', `${user.name} is linked to another account`, hint);
    }
    await upsertChatUser(tx, id, user);
    return { service: user.service, user: user.id, name: user.name };
  });
}

export function unlinkChatUser(self: Self, link: Uuid7): Promise<Person> {
  return changeOwn(self, 'chat_user.unlinked', async (tx, { chatUsers }) => {
    const own = chatUsers.find((one) => one.link === link);
    const { service, id, name } = found(own, `chat user ${link} of yours`);
    await deleteChatUser(tx, link);
    return { service, user: id, name };
  });
}
