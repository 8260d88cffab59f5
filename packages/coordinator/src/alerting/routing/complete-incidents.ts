/** Adds to the messages of incidents what has become known since they were written. */
import type { RoutingState } from '@trustmonitor/alerting';
import type { Logger } from 'pino';
import type { Queryable } from '../../platform/store/database.ts';
import { selectExplanations } from '../causes/around-table.ts';
import { selectAlertMessages } from '../messages/alerts-table.ts';
import type { IncidentMessage } from '../messages/kinds/incident.ts';
import { quoteServer } from '../messages/server-says.ts';
import { readBudgetUses } from '../slo/budget-use.ts';

interface Turn {
  readonly atMs: number;
  readonly log: Logger;
}

/** Returns a function that completes any of these messages. */
export async function loadCompletions(
  db: Queryable,
  messages: readonly IncidentMessage[],
  state: RoutingState,
  turn: Turn,
): Promise<(message: IncidentMessage) => IncidentMessage> {
  const ids = messages.map(({ incident }) => incident);
  const explanations = await selectExplanations(db, ids);
  const costs = await readCosts(db, messages, turn);
  const symptoms = await describeSymptoms(
    db,
    state,
    new Set(messages.map(({ monitor }) => monitor.id)),
  );
  return (message) => {
    const { cause = null, findings = [] } = explanations.get(message.incident) ?? {};
    const serverSays = quoteServer(findings, message);
    const cost = costs.get(message.monitor.id);
    const own = symptoms.filter(
      ({ by, words }) => by === message.monitor.id && (cost === undefined || words !== BURNS),
    );
    const effects = [...new Set([cost ?? [], own.map(({ words }) => words)].flat())];
    return {
      ...message,
      ...(cause !== null && { cause }),
      ...(serverSays !== undefined && { serverSays }),
      ...(effects.length > 0 && { effects }),
    };
  };
}

/** A first alert does not wait for this figure, and no message fails with it. */
async function readCosts(
  tx: Queryable,
  messages: readonly IncidentMessage[],
  { atMs, log }: Turn,
): Promise<Map<string, string>> {
  const later = messages.filter(({ type }) => type !== 'incident.opened');
  if (later.length === 0) return new Map();
  await tx.query('savepoint budgets');
  try {
    return await readBudgetUses(
      tx,
      later.map(({ monitor }) => monitor.id),
      atMs,
    );
  } catch (err) {
    await tx.query('rollback to savepoint budgets');
    log.warn({ err }, 'cannot measure error budgets for messages');
    return new Map();
  }
}

/** Without its name: the SLO may be another team's. */
const BURNS = 'burns an error budget';

/** The open alerts that incidents of these monitors explain. */
async function describeSymptoms(
  db: Queryable,
  { alerts }: RoutingState,
  monitors: ReadonlySet<string>,
): Promise<{ by: string; words: string }[]> {
  const explained = [...alerts.values()].flatMap(({ tracks, newest, over }) => {
    const by = tracks.find(({ held }) => held?.kind === 'explained')?.held?.by ?? '';
    return over === null && monitors.has(by) ? { by, newest } : [];
  });
  if (explained.length === 0) return [];
  const messages = await selectAlertMessages(
    db,
    explained.map(({ newest }) => newest),
  );
  return explained.flatMap(({ by, newest }) => {
    const message = messages.get(newest);
    return message === undefined ? [] : { by, words: 'slo' in message ? BURNS : message.summary };
  });
}
