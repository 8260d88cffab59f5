/** What an outage that has ended did to users' requests. */
import { SERVICE_LABEL, TRAFFIC_STEP_MS, type Uuid7 } from '@trustmonitor/protocol';
import type { IncidentEffect, MonitorEffect } from '../../core/rounds/effects.ts';
import { addOutages } from '../../history/timeline/outages.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { usersSentence } from '../../messages/incident-details.ts';
import { findReporting, usersFindings } from '../traffic/users.ts';

/** The sentence of each recovery among the steps, by its incident. */
export async function describeUsersHit(
  db: Queryable,
  steps: readonly MonitorEffect<IncidentEffect>[],
  nowMs: number,
): Promise<Map<Uuid7, string | null>> {
  const ended = steps.flatMap(({ scheduled: { definition }, effect: { step, incident, at } }) => {
    const service = definition.labels[SERVICE_LABEL];
    if (step !== 'resolve' || service === undefined) return [];
    return { id: incident.id, definition, service, fromMs: incident.openedAt, toMs: at };
  });
  const reporting = await findReporting(
    db,
    ended.map(({ service }) => service),
    ended.reduce((ms, { fromMs }) => Math.min(ms, fromMs), Infinity),
  );
  const sentences = new Map<Uuid7, string | null>();
  const asked = ended.filter(({ service }) => reporting.has(service));
  if (asked.length === 0) return sentences;
  // The monitors of a service mostly fail together, and all checks wait for this commit.
  const byPeriod = new Map<string, string | null>();
  for (const outage of await addOutages(db, asked, nowMs)) {
    const { id, definition, service, beganAtMs: fromMs } = outage;
    const toMs = outage.endedAtMs ?? outage.toMs;
    const period = [
      service,
      ...[fromMs, toMs].map((ms) => Math.floor(ms / TRAFFIC_STEP_MS)),
    ].join();
    if (!byPeriod.has(period))
      byPeriod.set(period, usersSentence(await usersFindings(db, definition, fromMs, toMs)));
    sentences.set(id, byPeriod.get(period) ?? null);
  }
  return sentences;
}
