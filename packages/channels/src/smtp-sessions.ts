/** Keeps a signed-in SMTP connection for the next mail: providers lock a mailbox after too many logins. */
import type { Socket } from 'node:net';
import type { NodemailerError, SendMailOptions, SMTPPoolOptions } from 'nodemailer';
import type { Attempt } from './channel.ts';
import type { SmtpStages } from './smtp-stages.ts';

/** Long enough for a paced mailing, and too short for a firewall to forget the connection that an alert then takes. */
const IDLE_MS = 20_000;
const MAX_MAILS = 1_000;

export interface SessionSettings {
  /** Equal for mails that may share a connection. */
  readonly key: string;
  readonly options: SMTPPoolOptions & { readonly host: string; readonly port: number };
  readonly client: Attempt['client'];
}

type Session = Awaited<ReturnType<typeof openSession>>;

/** By client, because each has its own rules for what it may reach. */
const idle = new WeakMap<Attempt['client'], Map<Session, { key: string; timer: NodeJS.Timeout }>>();

/** Throws nodemailer's error. `survives` says whether the connection is still of use after that. */
export async function sendInSession(
  settings: SessionSettings,
  mail: SendMailOptions,
  stages: SmtpStages,
  survives: (error: NodemailerError) => boolean,
) {
  const session = takeSession(settings) ?? (await openSession(settings, stages));
  try {
    const info = await session.send(mail, stages);
    keepSession(settings, session);
    return info;
  } catch (error) {
    if (survives(error as NodemailerError)) keepSession(settings, session);
    else session.close();
    throw error;
  }
}

function takeSession({ client, key }: SessionSettings): Session | undefined {
  const kept = idle.get(client);
  for (const [session, one] of kept ?? []) {
    if (one.key !== key) continue;
    clearTimeout(one.timer);
    kept?.delete(session);
    return session;
  }
  return undefined;
}

function keepSession({ client, key }: SessionSettings, session: Session): void {
  const kept = idle.get(client) ?? new Map<Session, { key: string; timer: NodeJS.Timeout }>();
  const timer = setTimeout(() => {
    kept.delete(session);
    session.close();
  }, IDLE_MS).unref();
  idle.set(client, kept.set(session, { key, timer }));
}

/** A pool of one connection, which reconnects if the server has closed that between two mails. */
async function openSession({ options, client }: SessionSettings, first: SmtpStages) {
  const { createTransport } = await import('nodemailer');
  let stages = first;
  let socket: Socket | undefined;
  const log = ({ tnx }: { tnx?: string }, line: unknown): void => stages.follow(tnx, String(line));
  const poolOptions: SMTPPoolOptions & { pool: true } = {
    ...options,
    pool: true,
    maxConnections: 1,
    maxMessages: MAX_MAILS,
    maxRequeues: 1,
    logger: { level() {}, trace: log, debug: log, info: log, warn: log, error: log, fatal: log },
    transactionLog: true,
    getSocket(_options, done) {
      // The pool would send a second copy of a mail that the server may have.
      if (stages.stage === 'confirmation') {
        done(new Error('Connection closed unexpectedly'));
        return;
      }
      client.connect(options.host, options.port).then(
        (connection) => {
          socket = connection;
          stages.noteConnected(options.secure === true);
          done(null, { connection });
        },
        (error: unknown) => done(error as Error),
      );
    },
  };
  const transport = createTransport(poolOptions);
  transport.use('stream', ({ message }, done) => {
    const own = stages;
    message.processFunc((content) => content.once('end', () => own.noteSent()));
    done();
  });
  return {
    async send(mail: SendMailOptions, next: SmtpStages) {
      stages = next;
      socket?.ref();
      // An idle connection keeps no process alive.
      return transport.sendMail({ ...mail, signal: next.signal }).finally(() => socket?.unref());
    },
    close: () => transport.close({ force: true }),
  };
}
