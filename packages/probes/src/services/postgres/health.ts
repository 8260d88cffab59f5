/** The role of a PostgreSQL server, and whether it fills it. */
import type pg from 'pg';
import { refusal, type Visit } from '../frame.ts';
import type { Impairment } from '../health.ts';

const ROLE = `SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END AS role,
  CASE current_setting('transaction_read_only') WHEN 'on' THEN 'read-only' ELSE 'read-write' END AS mode`;

/** A monitor's own user or session may be read-only on purpose. */
const STATE = `SELECT pg_is_in_recovery() AS standby, EXISTS (SELECT 1 FROM pg_settings
  WHERE name = 'default_transaction_read_only' AND setting = 'on'
    AND source IN ('configuration file', 'command line', 'database')) AS locked`;

const wantedBy = ({ service }: Visit): string =>
  service.parameters['target_session_attrs']?.toLowerCase() ?? 'any';

/** Throws unless the session is of the kind that `target_session_attrs` asks for. */
export async function requireFit(client: pg.Client, visit: Visit): Promise<void> {
  const wanted = wantedBy(visit);
  if (wanted === 'any' || wanted === 'prefer-standby') return;
  const { role, mode } = (await client.query<{ role: string; mode: string }>(ROLE)).rows[0] ?? {};
  if (wanted === role || wanted === mode) return;
  throw refusal(visit.run, `it is a ${mode} ${role}, and target_session_attrs asks for ${wanted}`);
}

/** `announced`: the settings that the server sent at the login. From version 14 they spare a healthy primary the query. */
export async function findImpairment(
  client: pg.Client,
  visit: Visit,
  announced: ReadonlyMap<string, string>,
): Promise<Impairment | null> {
  if (
    ['in_hot_standby', 'default_transaction_read_only'].every(
      (name) => announced.get(name) === 'off',
    )
  )
    return null;
  const { standby, locked } =
    (await client.query<{ standby: boolean; locked: boolean }>(STATE)).rows[0] ?? {};
  if (standby === true) {
    const { rows } = await client.query('SELECT 1 FROM pg_stat_wal_receiver');
    return rows.length > 0
      ? null
      : { words: 'this standby streams from no primary, so its data grows stale' };
  }
  const isUnwanted = locked === true && wantedBy(visit) !== 'read-only';
  return isUnwanted
    ? { words: 'it refuses writes, because default_transaction_read_only is on' }
    : null;
}
