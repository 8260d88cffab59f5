/** Hands one mail to the server of an email channel. */
import { hostname } from 'node:os';
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import { domainToASCII } from 'node:url';
import { OUTBOUND_HANDSHAKE, trustedAuthorities } from '@trustmonitor/outbound';
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { NodemailerError, SendMailOptions } from 'nodemailer';
import type { Attempt } from './channel.ts';
import { describeUnconfirmed, SMTP_WAIT_MS } from './deadlines.ts';
import { forgetAccessToken, getAccessToken } from './oauth.ts';
import { withoutSecrets } from './redact.ts';
import { withConnection, type Lane } from './smtp-connections.ts';
import type { Refusal } from './smtp-refusals.ts';
import { sendInSession, type SessionSettings } from './smtp-sessions.ts';
import { SmtpStages } from './smtp-stages.ts';
import { oneLine } from './text.ts';

type Channel = OpenedChannel<'email'>;

const PORTS = { starttls: 587, tls: 465, none: 25 } as const;
/** Longer than any stage may take, so that nodemailer's own deadlines never end one. */
const UNREACHED_MS = 3_600_000;
/** Other mail does not wait again and again for a server that hangs (RFC 5321 section 4.5.4.1). */
const HANGS_FOR_MS = 60_000;
/** By server and login: its last timeout. */
const hanging = new Map<string, { readonly message: string; readonly untilMs: number }>();

export interface MailOutcome {
  /** Why nobody is known to have got the mail; null if somebody did. */
  readonly failure: Refusal | null;
  readonly refused: readonly Refusal[];
  /** The server has the whole mail, and has neither accepted nor refused it. */
  readonly isUnconfirmed: boolean;
}

/** Failures are returned, not thrown. */
export async function submitMail(
  channel: Channel,
  mail: SendMailOptions,
  lane: Lane,
  attempt: Pick<Attempt, 'client' | 'signal' | 'onWait'>,
): Promise<MailOutcome> {
  const { host, port, security } = serverOf(channel);
  const login = JSON.stringify([host, port, security, channel.username]);
  const stages = new SmtpStages(`${host}:${port}`, attempt);
  const { signal } = stages;
  const { client } = attempt;
  let token: string | undefined;
  const refusal = ({ message, responseCode, recipient, command }: NodemailerError): Refusal => ({
    message: oneLine(
      withoutSecrets(token ? message.replaceAll(token, '[secret]') : message, channel),
    ),
    status: responseCode ?? null,
    recipient: recipient ?? null,
    command,
  });
  try {
    stages.waitFor(`other mail to ${host}:${port}`, SMTP_WAIT_MS.greeting);
    const { rejectedErrors = [] } = await withConnection(login, lane, signal, async () => {
      const known = lane === 'bulk' ? hanging.get(login) : undefined;
      if (known !== undefined && performance.now() < known.untilMs) throw new Error(known.message);
      if (channel.oauth !== undefined) {
        stages.waitFor('an access token');
        token = await getAccessToken(channel, { client, signal });
      }
      stages.waitFor(`a connection to ${host}:${port}`, SMTP_WAIT_MS.greeting);
      const options = transportOptions(channel, token);
      const key = JSON.stringify([login, options.name, options.auth, channel.ca]);
      return sendInSession({ key, options, client }, mail, stages, survives(lane)).finally(() => {
        if (!signal.aborted || attempt.signal.aborted) hanging.delete(login);
        else hanging.set(login, rememberTimeout(stages));
      });
    });
    return { failure: null, refused: rejectedErrors.map(refusal), isUnconfirmed: false };
  } catch (cause) {
    const error: NodemailerError = signal.aborted ? new Error(stages.timeout) : (cause as Error);
    if (error.code === 'EAUTH') forgetAccessToken(channel);
    const failure = refusal(error);
    const isUnconfirmed = stages.stage === 'confirmation' && failure.status === null;
    const message = isUnconfirmed
      ? describeUnconfirmed(failure.message)
      : failure.message + advise(error, stages, channel);
    const refused = (error.rejectedErrors ?? []).map(refusal);
    return { failure: { ...failure, message }, refused, isUnconfirmed };
  } finally {
    stages.end();
  }
}

const rememberTimeout = ({ timeout }: SmtpStages) => ({
  message: `not tried, because the last mail got ${timeout}`,
  untilMs: performance.now() + HANGS_FOR_MS,
});

/** A refused mail leaves the connection usable, unless the server objects to that. An alert's retry takes no such risk. */
const survives = (lane: Lane) => (error: NodemailerError) =>
  lane === 'bulk' &&
  (error.code === 'EENVELOPE' || error.code === 'EMESSAGE') &&
  !/session|connection/i.test(error.message);

function advise({ code, message }: NodemailerError, stages: SmtpStages, channel: Channel): string {
  if (/altnames|cert's CN/.test(message)) {
    return ". To trust it under any name, put the server's own certificate in ca";
  }
  if (code === 'EAUTH' && channel.oauth === undefined && /\b5\.7\.(30|139)\b/.test(message)) {
    return '. Microsoft refuses passwords here. Set oauth: microsoft, as "Email with Microsoft 365" in docs/reference/channels.md describes. A personal Outlook.com mailbox cannot be used';
  }
  const { port, security } = serverOf(channel);
  const option = `Security option: it is "${security}" on port ${port}`;
  // A port that starts with TLS waits for the client, and looks just like a slow server.
  if (stages.stage === 'greeting' && code !== 'EPROTOCOL') {
    return security === 'tls' ? '' : `. If the port needs "tls", change the channel's ${option}`;
  }
  // The server has agreed to STARTTLS, so the option is right.
  if (stages.stage === 'tls' && security === 'starttls') return '';
  const isMismatch =
    stages.stage === 'tls' || code === 'ETLS' || /STARTTLS|wrong version number/i.test(message);
  if (!isMismatch || /certificate/i.test(message)) return '';
  return `. Check the channel's ${option}. Port 465 usually needs "tls", 587 "starttls", and a local relay "none"`;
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

function transportOptions(channel: Channel, accessToken?: string): SessionSettings['options'] {
  const { host, port, security } = serverOf(channel);
  const { username: user, password: pass } = channel;
  return {
    host,
    port,
    name: greetingName(channel),
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: tlsOptions(channel),
    ...(user !== undefined && {
      auth: accessToken === undefined ? { user, pass } : { type: 'OAuth2', user, accessToken },
    }),
    connectionTimeout: UNREACHED_MS,
    greetingTimeout: UNREACHED_MS,
    socketTimeout: UNREACHED_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  };
}

/**
 * A certificate that `ca` itself holds identifies the server better than a name does, so it needs
 * neither the right name nor a known issuer. Those that it has issued need the name.
 */
function tlsOptions({ ca: own }: Channel): ConnectionOptions {
  const ca = trustedAuthorities(own);
  const common = {
    ...OUTBOUND_HANDSHAKE,
    ...(ca !== undefined && { ca }),
    minVersion: 'TLSv1.2',
  } as const;
  if (own === undefined) return common;
  const pinned = [...own.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)/g)].map(([, text = '']) =>
    Buffer.from(text, 'base64'),
  );
  return {
    ...common,
    allowPartialTrustChain: true,
    checkServerIdentity: (host: string, certificate: PeerCertificate) =>
      pinned.some((one) => one.equals(certificate.raw))
        ? undefined
        : checkServerIdentity(host, certificate),
  };
}
