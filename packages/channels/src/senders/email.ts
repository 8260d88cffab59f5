/** Mail: HTML and plain text, one thread for each incident. */
import { domainToASCII } from 'node:url';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { renderAlertHtml } from '../alert-mail.ts';
import {
  failedDelivery,
  type Deliver,
  type Delivery,
  type Message,
  type Outgoing,
} from '../channel.ts';
import { PICTURE } from '../picture.ts';
import { findLimitPeriod, type Refusal } from '../smtp-refusals.ts';
import { submitMail, type MailOutcome } from '../smtp.ts';
import { cut, linesOf, oneLine } from '../text.ts';

const MAX_SUBJECT = 200;

export const deliverEmail: Deliver<'email'> = async (channel, message, attempt) => {
  const to = recipientsOf(channel, message);
  // The remaining recipients were removed from the channel.
  if (to.length === 0) return { ok: true };
  const mail = {
    ...mailOf(message, channel, attempt.fromName),
    envelope: { from: channel.from, to },
  };
  const outcome = await submitMail(channel, mail, 'alert', attempt);
  const delivery = toDelivery(outcome, message);
  const refusal = outcome.refused.at(-1) ?? outcome.failure;
  const limit = refusal && findLimitPeriod(refusal);
  return delivery.ok || limit === null ? delivery : { ...delivery, limit };
};

function toDelivery({ failure, refused, isUnconfirmed }: MailOutcome, message: Message): Delivery {
  if (failure === null) return refused.length === 0 ? { ok: true } : refusedInPart(refused);
  if (isUnconfirmed) return failedDelivery('unconfirmed', failure.message);
  if (refused.length === 0) return failedDelivery(retryOf([failure]), failure.message);
  const isRest = message.recipients !== undefined;
  return isRest ? refusedInPart(refused) : failedDelivery(retryOf(refused), failure.message);
}

function recipientsOf(channel: OpenedChannel<'email'>, { recipients }: Message): string[] {
  const { to, cc = [], bcc = [] } = channel;
  const all = new Map([...to, ...cc, ...bcc].map((address) => [normalised(address), address]));
  const rest = recipients?.map(normalised);
  return [...all].filter(([key]) => rest?.includes(key) ?? true).map(([, address]) => address);
}

/** The address as nodemailer reports it. */
function normalised(address: string): string {
  const at = address.lastIndexOf('@');
  return `${address.slice(0, at)}@${domainToASCII(address.slice(at + 1))}`;
}

/** The other recipients received the mail. */
function refusedInPart(refusals: readonly Refusal[]): Delivery {
  const words = refusals.map((one) => `${one.recipient}: ${one.message}`);
  return {
    ...failedDelivery(retryOf(refusals), `refused for ${words.join('; ')}`),
    refusedFor: refusals.flatMap(({ recipient }) => recipient ?? []),
  };
}

/** All mails about one alert refer to one fictitious message, which makes them a thread (RFC 5322 section 3.6.4). */
function mailOf(
  { id, payload, story, createdAt, picture }: Outgoing,
  channel: OpenedChannel<'email'>,
  name = 'TrustMonitor',
) {
  const { from, to, cc = [] } = channel;
  const domain = from.slice(from.indexOf('@') + 1);
  const thread = `<${encodeURIComponent(story.keys[0] ?? id)}.trustmonitor@${domain}>`;
  const title = oneLine(story.title);
  const cid = `screenshot.${id}@trustmonitor`;
  return {
    from: { name, address: from },
    to: [...to],
    cc: [...cc],
    subject: cut(title, MAX_SUBJECT),
    text: [title, '', ...linesOf(story), ''].join('\n'),
    html: renderAlertHtml(story, picture && cid, name),
    ...(picture && { attachments: [{ filename: PICTURE.name, content: picture, cid }] }),
    date: createdAt,
    messageId: `<${id}@${domain}>`,
    references: thread,
    inReplyTo: thread,
    headers: {
      // Suppress out-of-office replies (RFC 3834).
      'auto-submitted': 'auto-generated',
      'x-trustmonitor-type': payload.type,
    },
  };
}

/**
 * 5xx is a permanent failure (RFC 5321 section 4.2.1). One temporary failure among several
 * (greylisting, a full disk) is enough to retry soon.
 */
function retryOf(refusals: readonly Refusal[]): 'soon' | 'slowly' {
  return refusals.every(({ status }) => status !== null && status >= 500) ? 'slowly' : 'soon';
}
