/** The questions that wait for an answer, while those in the database cannot be claimed. */
import { isOpen, isWaiting } from '../alerts/alert.ts';
import type { Asked } from '../../recipients/channels/questions-table.ts';
import type { AlertsInMemory } from '../delivery/ack-link.ts';
import type { AskingMessage, QuestionStore } from '../delivery/question-store.ts';
import { isAnswerOwed } from '../delivery/told-alerts.ts';
import type { Episode } from './episode.ts';
import type { Page } from './news.ts';
import type { Unstored } from './unstored.ts';

const MAX_PER_POLL = 100;

type Sent = Pick<
  Page,
  'id' | 'channel' | 'keys' | 'atMs' | 'deliveredAtMs' | 'questions' | 'firstAtMs'
>;

interface Deps {
  readonly alerts: AlertsInMemory;
  readonly clock: () => number;
  readonly unstored: Pick<Unstored, 'questions'>;
  /** Null unless this coordinator sends from memory. */
  readonly episode: () => Episode | null;
}

export class MemoryQuestions implements QuestionStore {
  readonly alerts: AlertsInMemory;
  readonly #deps: Deps;
  readonly #closed = new Set<string>();

  constructor(deps: Deps) {
    this.alerts = deps.alerts;
    this.#deps = deps;
  }

  /** All are due at each poll. */
  claim(): Promise<Asked[]> {
    const open = this.#listSent()
      .flatMap(({ id: message, channel, atMs, deliveredAtMs, questions = [] }) =>
        questions.map((one) => ({ ...one, message, channel, sinceMs: deliveredAtMs ?? atMs })),
      )
      .filter((one) => !this.#closed.has(nameQuestion(one)));
    return Promise.resolve(open.slice(-MAX_PER_POLL));
  }

  /** A question whose alerts memory does not know stays open for the database. */
  async find(question: Asked): Promise<AskingMessage | null> {
    const sent = this.#listSent().find(({ id }) => id === question.message);
    const { addressee, alerts = [] } = (await this.alerts.findMessage(question.message)) ?? {};
    if (sent === undefined || addressee === undefined || alerts.length === 0) return null;
    const firstAtMs = sent.firstAtMs ?? sent.atMs;
    return {
      addressee,
      firstAtMs,
      isTest: false,
      isOpen: alerts.some(isOpen),
      isWaiting: () => Promise.resolve(isAnswerOwed(alerts, sent.keys)),
      isSuperseded: () => {
        const later = this.#listLaterKeys(sent);
        return Promise.resolve(sent.keys.every((key) => later.has(key)));
      },
      loadAlerts: () => Promise.resolve(alerts),
      askAgain: async () => {
        const episode = this.#deps.episode();
        // The database is back, and its reader finds the question expired.
        if (episode === null) return;
        const later = this.#listLaterKeys(sent);
        const owed = alerts.filter((one) => isWaiting(one) && !later.has(one.facts.key));
        const config = episode.store.configAt(this.#deps.clock());
        episode.outbox.addRepeat(sent.channel, owed, firstAtMs, config);
        await this.close(question);
      },
    };
  }

  close(question: Asked): Promise<boolean> {
    this.#closed.add(nameQuestion(question));
    this.#deps.unstored.questions.add(question);
    return Promise.resolve(true);
  }

  /** Oldest first. A page in memory replaces the stored message of its id. */
  #listSent(): Sent[] {
    const all = this.#deps.episode()?.listSent() ?? [];
    return [...new Map(all.map((one) => [one.id, one])).values()];
  }

  /** Those of the later messages to the same channel. */
  #listLaterKeys({ id, channel }: Sent): Set<string> {
    const all = this.#listSent().filter((one) => one.channel === channel);
    const later = all.slice(all.findIndex((one) => one.id === id) + 1);
    return new Set(later.flatMap(({ keys }) => keys));
  }
}

const nameQuestion = ({ message, recipient }: Asked): string => `${message} ${recipient}`;
