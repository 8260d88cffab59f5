/** Whether a MySQL server that answers would serve an application. Nothing is written to find out. */
import { messageOf } from '../../failure.ts';
import type { Impairment } from '../health.ts';
import type { Column, Row } from '../sql.ts';

export type Select = (
  sql: string,
) => Promise<{ readonly columns: readonly Column[]; readonly rows: readonly Row[] }>;

const [NOT_READY, SYNTAX_ERROR, NOT_GRANTED] = [1047, 1064, 1227];
const SETTINGS =
  "SHOW VARIABLES WHERE Variable_name IN ('wsrep_on', 'read_only', 'group_replication_group_name')";

/** Null unless the server sent the error. */
export function errnoOf(error: unknown): number | null {
  const { errno } = error as { readonly errno?: unknown };
  return typeof errno === 'number' ? errno : null;
}

export async function findImpairment(select: Select): Promise<Impairment | null> {
  const settings = new Map((await select(SETTINGS)).rows.map(([name, value]) => [name, value]));
  if (settings.get('wsrep_on') === 'ON') return inspectGalera(select);
  // The secondaries of a group are read-only, and have no source.
  if (settings.get('group_replication_group_name')) return null;
  return (settings.get('read_only') ?? 'OFF') === 'OFF' ? null : inspectReadOnly(select);
}

async function inspectGalera(select: Select): Promise<Impairment | null> {
  if ((await select("SHOW STATUS LIKE 'wsrep_ready'")).rows[0]?.[1] !== 'OFF') return null;
  try {
    // The node refuses this before it looks for the table or the right to read it.
    await select('SELECT 1 FROM trustmonitor.probe');
  } catch (error) {
    if (errnoOf(error) === NOT_READY) return { words: messageOf(error), refusesReads: true };
  }
  return { words: 'this Galera node is not ready (wsrep_ready is OFF), and refuses writes' };
}

async function inspectReadOnly(select: Select): Promise<Impairment | null> {
  const refusesWrites = 'it is read-only, and refuses writes';
  try {
    const { columns, rows } = await select('SHOW REPLICA STATUS').catch((error: unknown) => {
      if (errnoOf(error) !== SYNTAX_ERROR) throw error;
      return select('SHOW SLAVE STATUS');
    });
    if (rows.length === 0) return { words: refusesWrites };
    const stopped = columns.find(
      ({ name }, i) => /_(?:IO|SQL)_Running$/.test(name) && rows.some((row) => row[i] !== 'Yes'),
    );
    return stopped === undefined
      ? null
      : {
          words: `this replica does not follow its source (see ${stopped.name}), so its data grows stale`,
        };
  } catch (error) {
    if (errnoOf(error) !== NOT_GRANTED) throw error;
    return {
      words: `${refusesWrites}. If it is a replica, grant the monitor’s user REPLICATION CLIENT (SLAVE MONITOR in MariaDB)`,
    };
  }
}
