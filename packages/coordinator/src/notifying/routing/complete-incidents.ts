/** Adds to the messages of incidents what has become known since they were written. */
import { receiversOf, type RoutingState } from '@trustmonitor/alerting/routing';
import type { Logger } from 'pino';
import { addOutages } from '../../history/timeline/outages.ts';
import { selectBegunUnseen } from '../../history/timeline/timeline-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectExplanations } from '../../alerting/causes/around-table.ts';
import { selectAlertMessages } from '../../messages/alerts-table.ts';
import type { IncidentMessage } from '../../messages/kinds/incident.ts';
import { withOutage, type ToldOutage } from '../../messages/message.ts';
import { quoteServer } from '../../messages/server-says.ts';
import { readBudgetUses } from '../../alerting/slo/budget-use.ts';
import { readVendorLines } from './vendor-lines.ts';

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
  const outages = await readOutages(db, messages, turn);
  const monitors = messages.map(({ monitor }) => monitor.id);
  const vendors = await tryMeasure(db, monitors, turn, () =>
    readVendorLines(db, monitors, turn.atMs),
  );
  const symptoms = await describeSymptoms(db, state, new Set(monitors));
  return (message) => {
    const { cause = null, findings = [] } = explanations.get(message.incident) ?? {};
    const serverSays = quoteServer(findings, message);
    const vendorSays = vendors.get(message.monitor.id);
    const cost = costs.get(message.monitor.id);
    const outage = outages.get(message.incident);
    const own = symptoms.filter(
      ({ by, words }) => by === message.monitor.id && (cost === undefined || words !== BURNS),
    );
    const effects = [...new Set([cost ?? [], own.map(({ words }) => words)].flat())];
    return {
      ...(outage === undefined ? message : withOutage(message, outage)),
      ...(cause !== null && { cause }),
      ...(serverSays !== undefined && { serverSays }),
      ...(vendorSays !== undefined && { vendorSays }),
      ...(effects.length > 0 && { effects }),
    };
  };
}

/** A first alert does not wait for this figure. */
function readCosts(
  tx: Queryable,
  messages: readonly IncidentMessage[],
  turn: Turn,
): Promise<Map<string, string>> {
  const monitors = messages.flatMap(({ type, monitor }) =>
    type === 'incident.opened' ? [] : monitor.id,
  );
  return tryMeasure(tx, monitors, turn, () => readBudgetUses(tx, monitors, turn.atMs));
}

function readOutages(
  tx: Queryable,
  messages: readonly IncidentMessage[],
  turn: Turn,
): Promise<Map<string, ToldOutage>> {
  const incidents = messages.map(({ incident }) => ({ id: incident }));
  return tryMeasure(tx, incidents, turn, async () => {
    const outages = await addOutages(tx, incidents, turn.atMs);
    const unseen = await selectBegunUnseen(tx, outages);
    return new Map(outages.map((one) => [one.id, { ...one, beganUnseen: unseen.has(one.id) }]));
  });
}

/** No message fails with its figures. */
export async function tryMeasure<T>(
  tx: Queryable,
  subjects: readonly unknown[],
  { log }: Turn,
  read: () => Promise<Map<string, T>>,
): Promise<Map<string, T>> {
  if (subjects.length === 0) return new Map();
  await tx.query('savepoint figures');
  try {
    return await read();
  } catch (err) {
    await tx.query('rollback to savepoint figures');
    log.warn({ err }, 'cannot measure the figures of messages');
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
  const explained = [...alerts.values()].flatMap((alert) => {
    const suppressions = receiversOf(alert).map((receiver) => receiver.hold);
    const by = suppressions.find((one) => one?.kind === 'explained')?.by ?? '';
    return alert.over === null && monitors.has(by) ? { by, newest: alert.newest } : [];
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
