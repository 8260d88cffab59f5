/** The questions in PostgreSQL. */
import { Reach } from '../../platform/teams/index.ts';
import { selectKeysToldLater, selectOutboxRow } from '../../recipients/channels/outbox-table.ts';
import {
  askAgain,
  claimQuestions,
  closeQuestion,
  closeTestQuestion,
  hasQuestions,
  type OpenQuestion,
} from '../../recipients/channels/questions-table.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { buildStory, type Message } from '../../messages/story.ts';
import { findAddressee } from './addressee.ts';
import type { AskingMessage, QuestionStore } from './question-store.ts';
import { alertsIn } from './team-message.ts';
import { isAnswerOwed, loadAnswerable, loadToldAlerts, type ToldDeps } from './told-alerts.ts';
import { dropSuperseded } from './turns.ts';

const MAX_PER_POLL = 20;

export function storedQuestions(deps: ToldDeps): QuestionStore<OpenQuestion> {
  const { database, stored } = deps;
  return {
    alerts: stored,
    claim: async () =>
      (await hasQuestions(database)) ? claimQuestions(database, MAX_PER_POLL) : null,
    find: (question) => findMessage(deps, question),
    close: (question, outcome) =>
      outcome === undefined
        ? closeQuestion(database, question)
        : closeTestQuestion(database, question, outcome),
  };
}

/** Closes a question whose message or channel is gone. */
async function findMessage(deps: ToldDeps, question: OpenQuestion): Promise<AskingMessage | null> {
  const { database } = deps;
  const addressee = await findAddressee(database, question.channel);
  const row = await selectOutboxRow(database, question.message);
  if (addressee === null || row === null) {
    await closeQuestion(database, question);
    return null;
  }
  const payload = row.payload as Message;
  const { isOpen, hasJustEnded, isUnacknowledged } = question;
  return {
    addressee,
    firstAtMs: row.createdAt.getTime(),
    isTest: payload.type === 'channel.test',
    isOpen: isOpen || hasJustEnded,
    async isWaiting() {
      // An alert that it only reported as acknowledged or over rings by a message of its own.
      if (isUnacknowledged && alertsIn(payload).every(isAcknowledgeable)) return isOpen;
      // The message may stand for a whole group, which costs more to read.
      const alerts = await loadToldAlerts(deps, row, Reach.ALL);
      return alerts.length === 0 ? isOpen : isAnswerOwed(alerts, buildStory(payload).keys);
    },
    async isSuperseded() {
      const later = new Set(await selectKeysToldLater(database, row.id));
      return dropSuperseded(payload, later) === null;
    },
    loadAlerts: () => loadAnswerable(deps, row, addressee),
    askAgain: () => askAgain(database, question),
  };
}
