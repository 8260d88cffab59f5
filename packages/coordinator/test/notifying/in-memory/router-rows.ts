/** The router's events, and the rows that it reads beside them. */
import type { Uuid7, Verdict } from '@trustmonitor/protocol';
import { incidentFacts } from '../../../src/messages/facts.ts';
import type { Database } from '../../../src/platform/store/database.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import type { Sql } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';
import { monitorOf } from '../../support/scheduled.ts';

const MONITORS: Record<string, Record<string, unknown>> = {
  shop: { labels: { team: 'web' } },
  db: {},
  orders: { dependsOn: ['db'] },
  own: { alerts: [{ notify: 'boss', onResolve: false }] },
};

export async function insertMonitorsAndChannels(db: Database): Promise<void> {
  for (const [id, settings] of Object.entries(MONITORS)) await insertMonitor(db, id, settings);
  for (const [id, type] of Object.entries({ ops: 'pagerduty', boss: 'pagerduty', web: 'webhook' }))
    await db.query('insert into channel (id, definition) values ($1, $2)', [id, { id, type }]);
}

export function describeStep(
  monitor: string,
  id: Uuid7,
  step: 'opened' | 'resolved' | 'acknowledged',
  atMs: number,
) {
  const verdict = step === 'resolved' ? 'up' : 'down';
  const definition = monitorOf(monitor, MONITORS[monitor]);
  const facts = incidentFacts(definition, { id, verdict, regionsDown: [] });
  const about = { incident: id, monitor: { id: monitor, name: monitor, target: '' } };
  const message = incidentMessage({
    ...about,
    type: `incident.${step}`,
    verdict,
    at: new Date(atMs).toISOString(),
    since: new Date(atMs).toISOString(),
  });
  return { facts, message };
}

export async function insertLastRound(
  database: Database,
  monitor: string,
  verdict: Verdict,
  atMs: number,
): Promise<void> {
  await insertRounds(database, [
    roundRow({ id: newId(atMs), monitor, verdict, openedAtMs: atMs, closedAtMs: atMs }),
  ]);
  await database.query(
    `insert into monitor_state (monitor, state, verdict, last_round_at, traced_at, stands_until)
     values ($1, '{}', $2, $3, $3, $3) on conflict (monitor) do update set last_round_at = $3, traced_at = $3`,
    [monitor, verdict, new Date(atMs)],
  );
}

/** In `primary`, Ada and Ben take turns of four hours. */
export async function insertRotation(sql: Sql, startMs: number): Promise<void> {
  for (const name of ['ada', 'ben']) {
    await sql.rows(
      `with t as (insert into token (name, hash, scopes) values ($1, sha256(convert_to($1, 'UTF8')), '{admin}') returning id),
            a as (insert into account (name, email, token_id) select $1, $1 || '@example.com', id from t returning id)
       insert into personal_channel (id, account, after_ms, definition, sealed_secrets, filed_id)
       select 'person-' || $1, id, 0, $2, '{}', $1 from a`,
      [name, { by: 'channel', channel: { id: name, type: 'webhook' } }],
    );
  }
  const start = new Date(startMs).toISOString().slice(0, 16);
  const people = ['ada@example.com', 'ben@example.com'];
  await sql.rows(`insert into rotation (id, definition) values ('primary', $1)`, [
    { id: 'primary', timezone: 'UTC', people, start, every: '4h' },
  ]);
}
