/** Mail: plain text, one thread for each incident. */
import { domainToASCII } from 'node:url';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { createTransport } from 'nodemailer';
import {
  failedDelivery,
  type Deliver,
  type Delivery,
  type Message,
  type Outgoing,
} from './channel.ts';
import { cut, linesOf, oneLine } from './text.ts';
import { errorText } from '../../runtime/errors.ts';

const MAX_SUBJECT = 200;
/** Shorter than the courier's deadline, whose error is less specific. */
const SILENCE_MS = 8_000;
const PORTS = { starttls: 587, tls: 465, none: 25 } as const;

export const deliverEmail: Deliver<'email'> = async (channel, message, signal) => {
  const to = recipientsOf(channel, message);
  // The remaining recipients were removed from the channel.
  if (to.length === 0) return { ok: true };
  const transport = transportOf(channel);
  const onAbort = new Promise<never>((_resolve, reject) => {
    const stop = () => reject(new Error('no answer in time'));
    if (signal.aborted) stop();
    else signal.addEventListener('abort', stop, { once: true });
  });
  try {
    const envelope = { from: channel.from, to: [...to] };
    const sending = transport.sendMail({ ...mailOf(message, channel), envelope });
    const refusals = refusalsIn(await Promise.race([sending, onAbort]));
    return refusals.length === 0 ? { ok: true } : refusedInPart(refusals);
  } catch (error) {
    const refusals = refusalsIn(error);
    const isRest = message.recipients !== undefined;
    if (isRest && refusals.length > 0) return refusedInPart(refusals);
    const retry = retryOf(refusals.length > 0 ? refusals : [error]);
    return failedDelivery(retry, describeError(error));
  } finally {
    transport.close();
  }
};

function recipientsOf({ to }: OpenedChannel<'email'>, { recipients }: Message): readonly string[] {
  if (recipients === undefined) return to;
  const rest = new Set(recipients.map(normalised));
  return to.filter((address) => rest.has(normalised(address)));
}

/** The address as nodemailer reports it. */
function normalised(address: string): string {
  const at = address.lastIndexOf('@');
  return `${address.slice(0, at)}@${domainToASCII(address.slice(at + 1))}`;
}

/** One recipient, refused by the server. */
interface Refusal {
  readonly recipient: string;
  readonly message: string;
  readonly responseCode?: number;
}

/** Rejected recipients, from nodemailer's result, or from its error if all were rejected. */
function refusalsIn(outcome: unknown): readonly Refusal[] {
  return (outcome as { rejectedErrors?: readonly Refusal[] }).rejectedErrors ?? [];
}

/** The other recipients received the mail. */
function refusedInPart(refusals: readonly Refusal[]): Delivery {
  const words = refusals.map((one) => `${one.recipient}: ${describeError(one)}`);
  return {
    ...failedDelivery(retryOf(refusals), `refused for ${words.join('; ')}`),
    refusedFor: refusals.map(({ recipient }) => recipient),
  };
}

/** A transport to the channel's server. The caller closes it. */
export function transportOf(channel: OpenedChannel<'email'>) {
  const { host, port, security = 'starttls', ca, username, password } = channel;
  return createTransport({
    host,
    port: port ?? PORTS[security],
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: { ...(ca === undefined ? {} : { ca }), minVersion: 'TLSv1.2' },
    ...(username === undefined || password === undefined
      ? {}
      : { auth: { user: username, pass: password } }),
    connectionTimeout: SILENCE_MS,
    greetingTimeout: SILENCE_MS,
    socketTimeout: SILENCE_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
}

/**
 * All mails about one alert refer to one fictitious message and have the same subject: Gmail shows
 * them as one conversation only with both
 * (https://workspaceupdates.googleblog.com/2019/03/threading-changes-in-gmail-conversation-view.html).
 */
function mailOf({ id, payload, story, createdAt }: Outgoing, { from, to }: OpenedChannel<'email'>) {
  const domain = from.slice(from.indexOf('@') + 1);
  const thread = `<${encodeURIComponent(story.keys[0] ?? id)}.trustmonitor@${domain}>`;
  const title = oneLine(story.title);
  return {
    from: { name: 'TrustMonitor', address: from },
    to: [...to],
    subject: cut(oneLine(story.thread), MAX_SUBJECT),
    text: [title, '', ...linesOf(story), ''].join('\n'),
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
function retryOf(errors: readonly unknown[]): 'soon' | 'slowly' {
  const isPermanent = errors.every((error) => {
    const status = (error as { responseCode?: unknown }).responseCode;
    return typeof status === 'number' && status >= 500 && status < 600;
  });
  return isPermanent ? 'slowly' : 'soon';
}

const describeError = (error: unknown): string => oneLine(errorText(error));
