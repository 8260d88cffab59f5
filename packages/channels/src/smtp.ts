/** Hands one mail to the server of an email channel. */
import { hostname } from 'node:os';
import { domainToASCII } from 'node:url';
import { trustedAuthorities } from '@trustmonitor/outbound';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { NodemailerError, SendMailOptions, SMTPTransportOptions } from 'nodemailer';
import type { Attempt } from './channel.ts';
import { forgetAccessToken, getAccessToken } from './oauth.ts';
import { withoutSecrets } from './redact.ts';
import { oneLine } from './text.ts';

type Channel = OpenedChannel<'email'>;

/** Shorter than the courier's deadline, whose error is less specific. */
const SILENCE_MS = 8_000;
const PORTS = { starttls: 587, tls: 465, none: 25 } as const;
/** Microsoft 365 allows a mailbox three connections. Alerts never wait behind other mail. */
const CONNECTIONS = { alert: 2, bulk: 1 } as const;
/** By server, login and lane: the end of the last mail that waits for each connection. */
const lanes = new Map<string, Promise<unknown>[]>();

/** A failure, in words that are safe to show. */
export interface Refusal {
  readonly message: string;
  /** The SMTP reply code; null if the server gave none. */
  readonly status: number | null;
  /** Set if this is the answer to one `RCPT TO`. */
  readonly recipient: string | null;
}

export interface MailOutcome {
  /** Why nobody got the mail; null if somebody did. */
  readonly failure: Refusal | null;
  readonly refused: readonly Refusal[];
}

type Lane = keyof typeof CONNECTIONS;

/** Failures are returned, not thrown. */
export async function submitMail(
  channel: Channel,
  mail: SendMailOptions,
  lane: Lane,
  { client, signal }: Pick<Attempt, 'client' | 'signal'>,
): Promise<MailOutcome> {
  let token: string | undefined;
  const refusal = ({ message, responseCode, recipient }: NodemailerError): Refusal => ({
    message: oneLine(
      withoutSecrets(token ? message.replaceAll(token, '[secret]') : message, channel),
    ),
    status: responseCode ?? null,
    recipient: recipient ?? null,
  });
  try {
    const { createTransport } = await import('nodemailer');
    const { rejectedErrors = [] } = await inTurn(channel, lane, async () => {
      signal.throwIfAborted();
      if (channel.oauth !== undefined) token = await getAccessToken(channel, { client, signal });
      return createTransport(transportOptions(channel, client, token)).sendMail({
        ...mail,
        signal,
      });
    });
    return { failure: null, refused: rejectedErrors.map(refusal) };
  } catch (cause) {
    const error = cause as NodemailerError;
    if (error.code === 'EAUTH') forgetAccessToken(channel);
    const failure = refusal(signal.aborted ? new Error('no answer in time') : error);
    const message = failure.message + adviseOnSecurity(error, channel);
    return { failure: { ...failure, message }, refused: (error.rejectedErrors ?? []).map(refusal) };
  }
}

/** Two sides that disagree on when TLS starts wait for each other, or cannot read each other. */
function adviseOnSecurity({ code, message }: NodemailerError, channel: Channel): string {
  const isMismatch =
    code === 'ETLS' ||
    /STARTTLS|wrong version number|Greeting never|TLS.*time|^Timeout$/i.test(message);
  if (!isMismatch || /certificate/i.test(message)) return '';
  const { port, security } = serverOf(channel);
  return `. Check the channel's Security option: it is "${security}" on port ${port}. Port 465 usually needs "tls", 587 "starttls", and a local relay "none"`;
}

function inTurn<T>(channel: Channel, lane: Lane, send: () => Promise<T>): Promise<T> {
  const key = JSON.stringify([serverOf(channel), channel.username, lane]);
  const ends = lanes.get(key) ?? [];
  const before = ends.length < CONNECTIONS[lane] ? undefined : ends.shift();
  const sent = Promise.resolve(before).then(send);
  lanes.set(key, [...ends, sent.catch(() => undefined)]);
  return sent;
}

/** Port 465 starts with TLS (RFC 8314 section 3.3). */
export function serverOf({
  host,
  port,
  security = port === PORTS.tls ? 'tls' : 'starttls',
}: Channel) {
  return { host, port: port ?? PORTS[security], security };
}

/** The name in `EHLO`. Relays refuse an address literal, and a name that is not public. */
export function greetingName({ clientName, from }: Channel, machine = hostname()): string {
  const isPublic =
    /\.[a-z]+$/i.test(machine) && !/\.(local|localdomain|internal|lan)$/i.test(machine);
  return clientName ?? (isPublic ? machine : domainToASCII(from.slice(from.indexOf('@') + 1)));
}

function transportOptions(
  channel: Channel,
  client: Attempt['client'],
  accessToken?: string,
): SMTPTransportOptions {
  const { host, port, security } = serverOf(channel);
  const { username: user, password: pass } = channel;
  const ca = trustedAuthorities(channel.ca);
  return {
    host,
    port,
    name: greetingName(channel),
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: { ...(ca !== undefined && { ca }), minVersion: 'TLSv1.2' },
    ...(user !== undefined && {
      auth: accessToken === undefined ? { user, pass } : { type: 'OAuth2', user, accessToken },
    }),
    getSocket(_options, done) {
      client.connect(host, port).then(
        (connection) => done(null, { connection }),
        (error: unknown) => done(error as Error),
      );
    },
    connectionTimeout: SILENCE_MS,
    greetingTimeout: SILENCE_MS,
    socketTimeout: SILENCE_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  };
}

/** Bad mailbox, domain or syntax, moved, null MX, disabled (RFC 3463, RFC 7505). */
const GONE_STATUS = /^5\.(1\.(1|2|3|6|10)|2\.1)$/;
const GONE_WORDS =
  /no such (user|mailbox|recipient)|unknown (user|mailbox|recipient)|user unknown|unroute?able address|mailbox (unavailable|not found)|does not exist/i;

/**
 * What a refusal says about its recipient: `gone` permanently, `busy` for now, or nothing (null). A
 * 5xx to `RCPT TO` is not enough: servers also report a refused sender or login and a quota there.
 */
export function blameRecipient({ recipient, status, message }: Refusal): 'gone' | 'busy' | null {
  if (recipient === null || status === null) return null;
  const words = message.replaceAll(recipient, '');
  if (/\bsender\b|\bauthenticat|\brelay(ing| access| not)/i.test(words)) return null;
  if (status < 500) return 'busy';
  const enhanced = /\b5\d\d[ -]#?(5\.\d+\.\d+)\b/.exec(words)?.[1];
  if (enhanced === undefined ? GONE_WORDS.test(words) : GONE_STATUS.test(enhanced)) return 'gone';
  return status === 552 || enhanced === '5.2.2' ? 'busy' : null;
}
