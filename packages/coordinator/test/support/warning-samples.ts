import type { Sql } from './database.ts';

const ID = '01980f5e-0000-7000-8000-5f0e8a6b2d18';

/** One call for each route of warnings, about a warning of the monitor `shown` that this stores. */
export async function warningSamples(sql: Sql) {
  await sql.rows(
    `with added as (
       insert into warning (id, kind, subject, is_shared, alert_key, severity, stage, summary, reason,
                            regions, opened_at)
       values ($1, 'latency', 'shown', false, 'anomaly/latency/shown', 'warning', 0,
               'shown is slower than usual', '820 ms in eu', '{eu}', now()) returning id)
     insert into warning_monitor (warning, monitor, is_seen) select id, 'shown', true from added`,
    [ID],
  );
  return {
    'GET /v1/domains': () => ({ path: '/v1/domains', status: 200 }),
    'GET /v1/firing-alerts': () => ({ path: '/v1/firing-alerts', status: 200 }),
    'GET /v1/warnings': () => ({ path: '/v1/warnings?state=open&monitor=shown', status: 200 }),
    'POST /v1/warnings/{id}/ack': () => ({ path: `/v1/warnings/${ID}/ack`, status: 200, body: {} }),
    'DELETE /v1/warnings/{id}/ack': () => ({ path: `/v1/warnings/${ID}/ack`, status: 204 }),
    'GET /v1/warnings/{id}': () => ({ path: `/v1/warnings/${ID}`, status: 200 }),
  };
}
