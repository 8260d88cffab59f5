/** Asks the services for replies to an SMS, and for Pushover's button. This needs no public address. */
import { askAnswer, confirmAnswer } from '@trustmonitor/channels';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { unsealChannel } from '../channels/channels.ts';
import { selectOutboxRow } from '../channels/outbox-table.ts';
import {
  claimQuestions,
  closeQuestion,
  hasQuestions,
  type OpenQuestion,
} from '../channels/questions-table.ts';
import { chooseClient } from '../channels/registry.ts';
import { findAddressee } from './addressee.ts';
import { takeAnswer, type AnswerDeps } from './take-answer.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

const TIMEOUT_MS = 30_000;
const BUSY_MS = 1_000;
/** Finds the questions of a coordinator that has died. */
const IDLE_MS = 30_000;
const MAX_PER_POLL = 20;

interface Deps extends AnswerDeps {
  readonly secretBox: SecretBox;
  readonly log: Logger;
}

export class AnswerChecker extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'read-answers', everyMs: BUSY_MS, retryMs: 5 * BUSY_MS };
  /** By message and recipient. A slow service delays only its own. */
  readonly #running = new Map<string, Promise<void>>();

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  async run(): Promise<number> {
    const { database, log } = this.deps;
    if (!(await hasQuestions(database))) return IDLE_MS;
    for (const question of await claimQuestions(database, MAX_PER_POLL)) {
      const { message, recipient, channel } = question;
      const key = `${message} ${recipient}`;
      if (this.#running.has(key)) continue;
      const done = this.#check(question)
        .catch((err: unknown) => log.warn({ err, channel, message }, 'cannot read an answer'))
        .finally(() => this.#running.delete(key));
      this.#running.set(key, done);
    }
    return BUSY_MS;
  }

  /** The question is closed last, so that no crash loses an answer. */
  async #check(question: OpenQuestion): Promise<void> {
    const { database, secretBox, clock, log } = this.deps;
    const addressee = question.isOpen ? await findAddressee(database, question.channel) : null;
    if (addressee === null) {
      await closeQuestion(database, question);
      return;
    }
    const channel = unsealChannel(addressee.stored, secretBox);
    const client = chooseClient(addressee.stored);
    const signal = this.stopSignal;
    const act = await askAnswer(channel, question, {
      client,
      signal: timeLimit(TIMEOUT_MS, signal),
    });
    if (act === 'none yet') return;
    const row = await selectOutboxRow(database, question.message);
    if (act === 'over' || row === null) {
      await closeQuestion(database, question);
      return;
    }
    const { recipient } = question;
    const origin = { address: null, requestId: null };
    const { words, isStillAsked, isAcknowledged } = await takeAnswer(this.deps, {
      act,
      row,
      addressee,
      recipient,
      origin,
    });
    if (!(await closeQuestion(database, question))) return;
    if (isAcknowledged) return;
    const text = isStillAsked ? `${words} Acknowledge it by the link.` : words;
    const error = await confirmAnswer(channel, question, text, { client, signal, nowMs: clock() });
    if (error !== null) log.warn({ channel: row.channel, error }, 'cannot confirm an answer');
  }
}
