/** Fixtures for the tests of self-monitoring. */
import { pino } from 'pino';
import { AlertRouter } from '../../src/notifying/routing/router.ts';
import { selectFailing } from '../../src/notifying/self-monitoring/notices/notices-table.ts';
import type { Database, Queryable } from '../../src/platform/store/database.ts';
import { insertAlertEvents } from '../../src/messages/alerts-table.ts';
import type { AnyNotice } from '../../src/messages/kinds/notice.ts';
import { writeOpening } from '../../src/alerting/notices/notice-event.ts';
import { Calm } from '../../src/platform/runtime/calm.ts';

export async function insertUnknownMonitor(database: Queryable, now: number, id = 'blind') {
  await database.query(`insert into monitor (id, revision, shard) values ($1, 1, 0)`, [id]);
  await database.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, created_at)
     values ($1, 1, '{"enabled": true, "intervalMs": 3600000}', $2, $3)`,
    [id, Buffer.alloc(32), new Date(now)],
  );
  await database.query(
    `insert into monitor_state (monitor, state, verdict, last_round_at) values ($1, $2, 'unknown', $3)`,
    [id, { unknown: { alerted: true, since: now } }, new Date(now)],
  );
}

const subjectsOf = (payload: Record<string, unknown>) => (payload['subjects'] ?? []) as string[];

export async function routeAlerts(database: Database, nowMs = Date.now()): Promise<void> {
  const deps = { database, clock: () => nowMs, log: pino({ enabled: false }) };
  await new AlertRouter({
    calm: new Calm(),
    ...deps,
    apiUrl: 'https://tm.example',
    onQueued: () => undefined,
  }).look();
}

/** The messages queued for the channel since the last call. */
export async function takeMessages(database: Database): Promise<string[]> {
  await routeAlerts(database);
  const { rows } = await database.query<{ payload: Record<string, unknown> }>(
    `with gone as (delete from outbox where channel = 'ops' returning number, payload)
     select payload from gone order by number`,
  );
  return rows.map(({ payload }) =>
    [payload['type'], payload['topic'], ...subjectsOf(payload)].join(' ').trim(),
  );
}

export const hasBlindingNotice = async (database: Queryable): Promise<boolean> =>
  (await selectFailing(database)).some(({ blinds, isNotified }) => blinds && isNotified);

/** Opens or resolves the alert of a notice, and routes it. */
export async function raiseNotice(database: Database, message: AnyNotice): Promise<void> {
  const step = message.type === 'monitoring.recovered' ? 'resolved' : 'opened';
  await insertAlertEvents(database, [{ ...(await writeOpening(database, message)), step }]);
  await routeAlerts(database);
}
