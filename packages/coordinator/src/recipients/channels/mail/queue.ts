/**
 * One queue for each mail login, for all mail that nobody waits for at a screen.
 *
 * The queue stores no mail. Each feature knows from its own rows who is owed one, and offers those as a line, again in
 * each of its rounds. So a restart loses nothing, and a mail is written only when it leaves.
 *
 * Among the heads of a login's lines, the most urgent is next, and then the one that has waited longest.
 *
 *     accepted, or not confirmed   sent
 *     the server's fault           held: the queue pauses (`turn.ts`), and the mail keeps its place
 *     this mail is refused         it is retried with backoff, and the next one leaves
 *     the address does not exist   gone
 *
 * A server's words can mislead, so the last two are also counted (`refusals-table.ts`).
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { backOffSeconds } from '../delivery-backoff.ts';
import { NotConfirmed, NotSent, type Mail } from '../send-mail.ts';
import { PRIORITIES, type Priority } from './budget.ts';
import { deleteRefusals, noteRefusal } from './refusals-table.ts';
import { NoTurn, findSender, noteMissingChannel, sendInTurn, showError } from './turn.ts';
import type { MailDeps } from './turn.ts';

/** Longer than any limit by the minute. A "later" to one recipient that lasts so long may be about that address. */
const MAX_BLOCKING_MS = 120_000;

export type Outcome =
  | { readonly state: 'sent' }
  | { readonly state: 'held'; readonly error: string }
  | { readonly state: 'refused' | 'gone'; readonly error: string; readonly retryInSeconds: number };

export interface WaitingMail {
  /** Unique within its line. */
  readonly id: string;
  readonly sinceMs: number;
  /** Its own refusals in a row. */
  readonly failures: number;
  /** Called when it is about to leave. Null if it is not owed any more. */
  write(): Promise<Mail | null>;
  record(outcome: Outcome): Promise<void>;
}

export interface Line {
  /** A line replaces an earlier one of its name. */
  readonly name: string;
  /** The status page whose subscribers it serves. */
  readonly page?: string;
  readonly channel: string;
  readonly priority: Priority;
  /** The mail that has waited longest; null ends the line. */
  next(): Promise<WaitingMail | null>;
}

interface Offered {
  readonly line: Line;
  readonly login: string;
  head?: WaitingMail | undefined;
}

/** What makes the sender of a refused message wait, or give up. */
export const toRefusal = (cause: unknown, failures: number): Outcome => ({
  state: cause instanceof NotSent && cause.fault === 'gone' ? 'gone' : 'refused',
  error: showError(cause),
  retryInSeconds: backOffSeconds(failures + 1, 'slowly'),
});

export class MailQueue {
  readonly #deps: MailDeps & { readonly log: Logger };
  readonly #lines = new Map<string, Offered>();
  /** By login. */
  readonly #workers = new Map<string, Promise<void>>();
  /** By line: the mail that the server puts off. */
  readonly #blocking = new Map<string, { readonly id: string; readonly sinceMs: number }>();
  /** The lines with a mail under way, which may have moved to another login meanwhile. */
  readonly #sending = new Set<string>();
  #stop = new AbortController();

  constructor(deps: MailDeps & { readonly log: Logger }) {
    this.#deps = deps;
  }

  start(): void {
    this.#stop = new AbortController();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.whenIdle();
    this.#lines.clear();
  }

  /** Resolves when every line has ended, or has to wait for its next offer. */
  async whenIdle(): Promise<void> {
    while (this.#workers.size > 0) await Promise.all(this.#workers.values());
  }

  async offer(line: Line): Promise<void> {
    const { database } = this.#deps;
    const login = (await findSender(database, line.channel))?.login.key;
    if (login === undefined) {
      await noteMissingChannel(database, line.channel);
      return;
    }
    const earlier = this.#lines.get(line.name)?.login ?? login;
    if (earlier !== login && this.#sending.has(line.name)) return;
    this.#lines.set(line.name, { line, login });
    if (!this.#workers.has(login)) this.#workers.set(login, this.#work(login));
  }

  /** Never rejects. */
  async #work(login: string): Promise<void> {
    // `offer` registers the worker first.
    await Promise.resolve();
    while (!this.#stop.signal.aborted) {
      const own = [...this.#lines.values()].filter((one) => one.login === login);
      const offered = own.find(({ head }) => head === undefined) ?? own.toSorted(byTurn)[0];
      if (offered === undefined) break;
      const { name } = offered.line;
      this.#sending.add(name);
      const goesOn = await this.#advance(offered).catch((err: unknown) => {
        this.#deps.log.error({ err, line: name }, 'mail cannot be sent');
        return false;
      });
      this.#sending.delete(name);
      if (!goesOn && this.#lines.get(name) === offered) this.#lines.delete(name);
    }
    this.#workers.delete(login);
  }

  /** Reads the line's head, or sends it. False if the line ends for now. */
  async #advance(offered: Offered): Promise<boolean> {
    const { line, head } = offered;
    if (head === undefined) {
      offered.head = (await line.next()) ?? undefined;
      return offered.head !== undefined;
    }
    const { signal } = this.#stop;
    let isWritten = false as boolean;
    const write = () => {
      isWritten = true;
      return head.write();
    };
    let outcome: Outcome | null;
    try {
      const isSent = await sendInTurn(this.#deps, line.channel, { ...line, signal }, write);
      outcome = isSent ? { state: 'sent' } : null;
    } catch (error) {
      if (error instanceof NoTurn || (!isWritten && signal.aborted)) return false;
      if (!isWritten) throw error;
      outcome = this.#judge(error, line, head);
    }
    if (outcome !== null) {
      await head.record(outcome);
      await this.#count(line, head, outcome);
    }
    if (outcome?.state === 'held') return true;
    this.#blocking.delete(line.name);
    offered.head = undefined;
    return true;
  }

  async #count({ name, page }: Line, { failures }: WaitingMail, outcome: Outcome): Promise<void> {
    const { database } = this.#deps;
    if (outcome.state === 'held') return;
    if (outcome.state === 'sent') return deleteRefusals(database, name);
    const refused = { line: name, page: page ?? null, error: outcome.error };
    return noteRefusal(database, refused, failures > 0);
  }

  #judge(error: unknown, { name }: Line, { id, failures }: WaitingMail): Outcome {
    const fields = { line: name, error: showError(error) };
    if (error instanceof NotConfirmed) {
      this.#deps.log.warn(fields, 'a message counts as sent without a confirmation');
      return { state: 'sent' };
    }
    const held = { state: 'held', error: fields.error } as const;
    if (this.#stop.signal.aborted || isTrustMonitorError(error, 'postgres.unavailable'))
      return held;
    const isLater = error instanceof NotSent && error.fault === 'later';
    this.#deps.log[isLater ? 'debug' : 'warn'](fields, 'a mail was not sent');
    if (!(error instanceof NotSent) || !error.isOfServer) return toRefusal(error, failures);
    if (!isLater || !error.namesRecipient) return held;
    const known = this.#blocking.get(name);
    const sinceMs = known?.id === id ? known.sinceMs : performance.now();
    this.#blocking.set(name, { id, sinceMs });
    return performance.now() - sinceMs < MAX_BLOCKING_MS ? held : toRefusal(error, failures);
  }
}

const byTurn = (a: Offered, b: Offered): number =>
  PRIORITIES.indexOf(a.line.priority) - PRIORITIES.indexOf(b.line.priority) ||
  (a.head?.sinceMs ?? 0) - (b.head?.sinceMs ?? 0);
