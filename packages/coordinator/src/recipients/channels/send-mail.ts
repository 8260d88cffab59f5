/** Mail that is not an alert, sent through the server of an email channel. */
import {
  classifyRefusal,
  findLimitPeriod,
  renderMail,
  submitMail,
  type Letter,
  type LimitPeriod,
  type MailFault,
} from '@trustmonitor/channels';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOperator, type StoredOperator } from '../../platform/store/operator.ts';
import { unsealChannel } from './channels.ts';
import { outside } from '../../platform/runtime/outside.ts';

export interface Mail {
  readonly to: string;
  readonly letter: Letter;
  /** The same in a retry, so that mail programs show it once. */
  readonly id?: string;
}

/** The receiver did not take a message. The text is safe to show. */
export class NotSent extends Error {
  readonly fault: MailFault;
  /** The server said it when it learnt the recipient. */
  readonly namesRecipient: boolean;
  /** Set if it was refused for a limit of the login. */
  readonly limit: LimitPeriod | null;

  constructor(
    message: string,
    fault: MailFault,
    namesRecipient = false,
    limit: LimitPeriod | null = null,
  ) {
    super(message);
    this.fault = fault;
    this.namesRecipient = namesRecipient;
    this.limit = limit;
  }

  /** Any other mail would have failed too. */
  get isOfServer(): boolean {
    return this.fault === 'later' || this.fault === 'unusable';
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
  if (channel.definition.only === undefined) return undefined;
  return (await selectOperator(db).catch(() => null))?.name;
}

/** An embedded logo travels as a file, since mail programs show no data URL. */
export function attachLogo(logo: string | null = null): NonNullable<Letter['sender']>['logo'] {
  const [, type, text] = /^data:image\/(\w+);base64,(.*)$/.exec(logo ?? '') ?? [];
  if (type === undefined || text === undefined) return logo ?? undefined;
  return { filename: `logo.${type.replace('jpeg', 'jpg')}`, content: Buffer.from(text, 'base64') };
}

/** Only for `sendInTurn`, which keeps the login's limits. Throws `NotSent` or `NotConfirmed`. */
export async function sendMailThrough(
  stored: StoredChannel,
  secretBox: SecretBox,
  { to, letter, id }: Mail,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  const channel = openMailChannel(stored, secretBox);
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
  const [refusal = failure] = refused;
  const message = `${host} did not accept the mail: ${refusal.message}`;
  throw new NotSent(
    message,
    classifyRefusal(refusal),
    refusal.recipient !== null,
    findLimitPeriod(refusal),
  );
}

function openMailChannel(stored: StoredChannel, secretBox: SecretBox) {
  try {
    const channel = unsealChannel(stored, secretBox);
    if (channel.type === 'email') return channel;
    throw new Error(`there is no email channel ${channel.id}`);
  } catch (error) {
    throw new NotSent(errorText(error), 'unusable');
  }
}
