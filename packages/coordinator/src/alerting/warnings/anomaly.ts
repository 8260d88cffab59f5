/** Anomalies that notify are warnings. They keep their own message types and alert keys. */
import type { Monitor } from '@trustmonitor/protocol';
import { insertAlertEvents, isAlertOpen } from '../../messages/alerts-table.ts';
import { anomalyKey, warningFacts } from '../../messages/facts.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { reportProblems } from './report.ts';
import type { AnomalyMessage } from '../../messages/kinds/anomaly.ts';

/** Notifies of every `monitor.anomalous`, and of a `monitor.normal` whose alert is open. */
export async function reportAnomaly(
  tx: Queryable,
  monitor: Monitor,
  message: AnomalyMessage,
  apiUrl: string,
): Promise<void> {
  const { kind: name, summary, reason, regions } = message;
  const key = anomalyKey(name, monitor.id);
  const isOver = message.type === 'monitor.normal';
  const problems = isOver ? [] : [{ summary, reason, regions }];
  const report = { kind: { name }, monitor, problems, atMs: Date.parse(message.at) };
  await reportProblems(tx, { ...report, resolution: reason, alert: { key, message } }, apiUrl);
  if (!isOver || !(await isAlertOpen(tx, key))) return;
  // An earlier release opened the alert, without a warning.
  const facts = warningFacts(monitor, {
    kind: name,
    alertKey: key,
    severity: 'warning',
    isShared: false,
  });
  await insertAlertEvents(tx, [{ step: 'resolved', facts, message }]);
}
