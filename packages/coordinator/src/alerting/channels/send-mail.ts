/** Mail that is not an alert, sent through the server of an email channel. */
import { blameRecipient, renderMail, submitMail, type Letter } from '@trustmonitor/channels';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { selectChannel, type StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOperator, type StoredOperator } from '../../platform/store/operator.ts';
import { unsealChannel } from './channels.ts';
import { outside } from '../../platform/runtime/outside.ts';

interface Mail {
  readonly to: string;
  readonly letter: Letter;
  /** The same in a retry, so that mail programs show it once. */
  readonly id?: string;
  /** Without one, a slow server can take many minutes. */
  readonly signal?: AbortSignal | undefined;
}

/** The receiver refused a message when it learnt the recipient. */
export class RecipientRefused extends Error {
  /** What that says about the recipient: `gone` permanently, `busy` for now, or nothing. */
  readonly blame: 'gone' | 'busy' | null;

  constructor(message: string, blame: RecipientRefused['blame']) {
    super(message);
    this.blame = blame;
  }
}

/** The receiver got the whole message and never answered. Only an alert is worth a second copy. */
export class NotConfirmed extends Error {}

/** For `catch`: counts a message that is not confirmed as sent, and rethrows other errors. */
export const acceptUnconfirmed =
  (log: Logger) =>
  (error: unknown): void => {
    if (!(error instanceof NotConfirmed)) throw error;
    log.warn({ error: error.message }, 'a message counts as sent without a confirmation');
  };

/** Throws if the channel is gone or its server refuses the mail. The message is safe to show. */
export async function sendMail(
  { database, secretBox }: { readonly database: Queryable; readonly secretBox: SecretBox },
  channelId: string,
  mail: Mail,
): Promise<void> {
  const stored = await selectChannel(database, channelId);
  if (stored === null) throw new Error(`there is no email channel ${channelId}`);
  const letter = nameSender(mail.letter, await selectOperator(database));
  return sendMailThrough(stored, secretBox, { ...mail, letter });
}

/** Mail is from the operator. A status page's keeps the page's look. */
export function nameSender(letter: Letter, operator: StoredOperator | null): Letter {
  if (operator === null) return letter;
  const { name, logo } = operator;
  const sender = { name, language: { tag: 'en', dir: 'ltr' }, logo: attachLogo(logo) };
  return { sender, ...letter, fromName: name };
}

/** Alerts to a client's channel are from the operator too. No page to the operator waits for this. */
export async function findFromName(
  db: Queryable,
  channel: StoredChannel,
): Promise<string | undefined> {
  if (!isClientChannel(channel)) return undefined;
  return (await selectOperator(db).catch(() => null))?.name;
}

export const isClientChannel = ({ definition }: StoredChannel): boolean =>
  definition.only !== undefined;

/** An embedded logo travels as a file, since mail programs show no data URL. */
export function attachLogo(logo: string | null = null): NonNullable<Letter['sender']>['logo'] {
  const [, type, text] = /^data:image\/(\w+);base64,(.*)$/.exec(logo ?? '') ?? [];
  if (type === undefined || text === undefined) return logo ?? undefined;
  return { filename: `logo.${type.replace('jpeg', 'jpg')}`, content: Buffer.from(text, 'base64') };
}

/** Like `sendMail`, with settings that the caller has read. */
export async function sendMailThrough(
  stored: StoredChannel,
  secretBox: SecretBox,
  { to, letter, id, signal = new AbortController().signal }: Mail,
): Promise<void> {
  const channel = unsealChannel(stored, secretBox);
  if (channel.type !== 'email') throw new Error(`there is no email channel ${channel.id}`);
  const { from, host } = channel;
  const mail = {
    ...renderMail(letter, from),
    to,
    ...(id !== undefined && { messageId: `<${id}${from.slice(from.indexOf('@'))}>` }),
  };
  const { failure, refused, isUnconfirmed } = await submitMail(channel, mail, 'bulk', {
    client: outside.channel,
    signal,
  });
  if (failure === null) return;
  if (isUnconfirmed) throw new NotConfirmed(failure.message);
  const [refusal] = refused;
  const message = `${host} did not accept the mail: ${(refusal ?? failure).message}`;
  throw refusal ? new RecipientRefused(message, blameRecipient(refusal)) : new Error(message);
}
