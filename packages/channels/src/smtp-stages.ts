/** Follows an SMTP conversation through nodemailer's log, and gives each stage its own deadline. */
import { abortWith } from '@trustmonitor/timeouts';
import type { Attempt, Wait } from './channel.ts';
import { describeTimeout, SMTP_WAIT_MS } from './deadlines.ts';

type Stage = keyof typeof SMTP_WAIT_MS;

/** Any other line answers a challenge of the login, and must not be shown. */
const COMMAND = /^(?:EHLO|HELO|STARTTLS|MAIL FROM|RCPT TO|DATA)\b/;

export class SmtpStages {
  /** Aborts with the attempt, or when a stage takes too long. */
  readonly signal: AbortSignal;
  /** Null outside the conversation itself. */
  stage: Stage | null = null;
  readonly #server: string;
  readonly #onWait: Attempt['onWait'];
  readonly #deadline = new AbortController();
  /** Several, if the server offers pipelining. */
  readonly #unanswered: string[] = [];
  readonly #release: () => void;
  #wait: Wait;
  #sinceMs = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(server: string, { signal, onWait }: Pick<Attempt, 'signal' | 'onWait'>) {
    this.#server = server;
    this.#onWait = onWait;
    this.#wait = { what: server, isSent: false };
    this.signal = this.#deadline.signal;
    this.#release = abortWith(signal, this.#deadline);
  }

  get timeout(): string {
    return describeTimeout(this.#wait, performance.now() - this.#sinceMs);
  }

  /** Begins a wait that is no part of the conversation. Without `limitMs`, it has its own deadline. */
  waitFor(what: string, limitMs?: number): void {
    if (this.#isOver || this.signal.aborted) return;
    clearTimeout(this.#timer);
    this.#wait = { what, isSent: this.stage === 'confirmation' };
    this.#sinceMs = performance.now();
    if (limitMs !== undefined) this.#timer = setTimeout(() => this.#deadline.abort(), limitMs);
    this.#onWait?.(this.#wait);
  }

  noteConnected(isTls: boolean): void {
    this.#unanswered.length = 0;
    if (isTls) this.#enter('tls', 'the TLS handshake');
    else this.#enter('greeting', 'the greeting');
  }

  /** The whole mail has been written, up to the final dot. */
  noteSent(): void {
    if (this.stage === 'content') this.#enter('confirmation', 'the confirmation');
  }

  end(): void {
    this.#isOver = true;
    this.#release();
    clearTimeout(this.#timer);
  }

  /** Takes a line of nodemailer's log, with `transactionLog`. */
  follow(source: string | undefined, line: string): void {
    if (source === 'network' && line.includes('established')) {
      this.#enter('greeting', 'the greeting');
    } else if (source === 'client') {
      if (this.#unanswered.push(COMMAND.exec(line)?.[0] ?? 'AUTH') === 1) this.#awaitReply();
    } else if (source === 'server') {
      const answered = this.#unanswered.shift();
      const isAccepted = /^[23]/.test(line);
      if (isAccepted && answered === 'STARTTLS') this.#enter('tls', 'the TLS handshake');
      else if (isAccepted && answered === 'DATA')
        this.#enter('content', 'the mail to be read', 'by');
      else this.#awaitReply();
    }
  }

  #awaitReply(): void {
    const [command] = this.#unanswered;
    if (command === undefined) return;
    this.#enter(command === 'DATA' ? 'data' : 'command', `the reply to ${command}`, 'from');
  }

  #enter(stage: Stage, what: string, preposition = 'of'): void {
    if (this.#isOver || this.signal.aborted) return;
    this.stage = stage;
    this.waitFor(`${what} ${preposition} ${this.#server}`, SMTP_WAIT_MS[stage]);
  }
}
