/**
 * Asks the services for replies to an SMS, and for Pushover's button. This needs no public address.
 * It also keeps an emergency ringing while one of its alerts needs an answer, and no longer.
 */
import { askAnswer, confirmAnswer, withdrawQuestion, type Attempt } from '@trustmonitor/channels';
import { HOUR_MS, MINUTE_MS, type OpenedChannel } from '@trustmonitor/protocol';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { BackgroundJob, type JobPlan } from '../../platform/runtime/background-job.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import type { Asked } from '../../recipients/channels/questions-table.ts';
import { chooseClient } from '../../recipients/channels/registry.ts';
import type { AskingMessage, QuestionStore } from './question-store.ts';
import { takeAnswer } from './take-answer.ts';

const TIMEOUT_MS = 30_000;
const STORED_PLAN = { name: 'read-answers', everyMs: 1_000, retryMs: 5_000 };
/** A question is due again after this time, at the earliest. */
const CLAIMED_FOR_MS = 5_000;
/** Finds the questions of a coordinator that has died. */
const IDLE_MS = 30_000;
/** After that, only reminders ring, which heed silences and handovers. */
const RING_AGAIN_FOR_MS = 3 * HOUR_MS;
const TEST_REPLY_MS = 15 * MINUTE_MS;
const NO_TEST_REPLY =
  'no reply came within 15 minutes. If one was sent, give the Twilio number a webhook for messages, such as a TwiML Bin';

interface Asking<Q> extends Pick<Attempt, 'client' | 'signal'> {
  readonly channel: OpenedChannel;
  readonly question: Q;
  readonly message: AskingMessage;
}

interface Deps {
  readonly clock: () => number;
  readonly secretBox: SecretBox;
  readonly log: Logger;
}

export class AnswerChecker<Q extends Asked = Asked> extends BackgroundJob<Deps> {
  protected readonly plan: JobPlan;
  readonly #store: QuestionStore<Q>;
  /** By message and recipient. A slow service delays only its own. */
  readonly #running = new Map<string, Promise<void>>();
  #polling: Promise<unknown> = Promise.resolve();

  constructor(deps: Deps, store: QuestionStore<Q>, plan: JobPlan = STORED_PLAN) {
    super(deps);
    this.#store = store;
    this.plan = plan;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  async run(): Promise<number> {
    const polling = this.#poll();
    this.#polling = polling.catch(() => undefined);
    return (await polling) === null ? IDLE_MS : this.plan.everyMs;
  }

  /** Asks about every question that is due, and resolves when the answers have been taken. */
  async catchUp(): Promise<void> {
    const untilMs = this.deps.clock() + CLAIMED_FOR_MS;
    await this.#polling;
    while (this.deps.clock() < untilMs && (await this.#poll())) continue;
    await Promise.all(this.#running.values());
  }

  /** Starts the checks that are due, and counts them. Null if no question is open. */
  async #poll(): Promise<number | null> {
    const { log } = this.deps;
    const due = await this.#store.claim();
    if (due === null) return null;
    for (const question of due) {
      const { message, recipient, channel } = question;
      const key = `${message} ${recipient}`;
      if (this.#running.has(key)) continue;
      const done = this.#check(question)
        .catch((err: unknown) => log.warn({ err, channel, message }, 'cannot read an answer'))
        .finally(() => this.#running.delete(key));
      this.#running.set(key, done);
    }
    return due.length;
  }

  /** The question is closed last, so that no crash loses an answer. */
  async #check(question: Q): Promise<void> {
    const { secretBox, clock } = this.deps;
    const message = await this.#store.find(question);
    if (message === null) return;
    const { addressee } = message;
    const channel = unsealChannel(addressee.stored, secretBox);
    const signal = timeLimit(TIMEOUT_MS, this.stopSignal);
    const asking = { channel, question, message, client: chooseClient(addressee.stored), signal };
    if (message.isTest) return this.#checkTest(asking);
    // An SMS makes no more noise, and a late reply to it is told who has acknowledged.
    const isWanted = channel.type === 'pushover' ? await message.isWaiting() : message.isOpen;
    if (!isWanted) return this.#withdraw(asking);
    const act = await askAnswer(channel, question, asking);
    if (act === 'none yet') return;
    if (act === 'over') return this.#close(question);
    if (act === 'expired') return this.#ringAgain(asking);
    const alerts = await message.loadAlerts();
    const { words, isStillAsked, isAcknowledged } = await takeAnswer(this.#store.alerts, alerts, {
      act,
      atMs: clock(),
      addressee,
      recipient: question.recipient,
      origin: { address: null, requestId: null },
    });
    if (!(await this.#store.close(question))) return;
    if (isAcknowledged) return;
    await this.#confirm(asking, isStillAsked ? `${words} Acknowledge it by the link.` : words);
  }

  /** A failure is tried again at the next poll, until the emergency has surely expired. */
  async #withdraw({ channel, question, ...attempt }: Asking<Q>): Promise<void> {
    if (this.deps.clock() - question.sinceMs < HOUR_MS)
      await withdrawQuestion(channel, question, attempt);
    await this.#close(question);
  }

  /** Not for the alerts of a later message, which rings itself. */
  async #ringAgain({ question, message }: Asking<Q>): Promise<void> {
    const isDue =
      this.deps.clock() - message.firstAtMs < RING_AGAIN_FOR_MS && !(await message.isSuperseded());
    await (isDue ? message.askAgain() : this.#close(question));
  }

  async #checkTest(asking: Asking<Q>): Promise<void> {
    const { channel, question } = asking;
    if (this.deps.clock() - question.sinceMs > TEST_REPLY_MS) {
      await this.#store.close(question, NO_TEST_REPLY);
      return;
    }
    if ((await askAnswer(channel, question, asking)) !== 'acknowledge') return;
    if (await this.#store.close(question, 'the reply arrived'))
      await this.#confirm(asking, 'Your reply arrived, so you can acknowledge alerts by SMS.');
  }

  async #close(question: Q): Promise<void> {
    await this.#store.close(question);
  }

  async #confirm({ channel, question, client }: Asking<Q>, text: string): Promise<void> {
    const { clock, log } = this.deps;
    const error = await confirmAnswer(channel, question, text, {
      client,
      signal: this.stopSignal,
      nowMs: clock(),
    });
    if (error !== null) log.warn({ channel: question.channel, error }, 'cannot confirm an answer');
  }
}
