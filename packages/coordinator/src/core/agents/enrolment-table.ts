/** The broker keys and waiting witness keys of enrolled agents. */
import type { RootKey } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export async function upsertEnrolledAgent(
  tx: Queryable,
  agent: string,
  nkey: string,
  waitingWitnessKey: RootKey | null = null,
): Promise<void> {
  await tx.query(
    `insert into enrolled_agent (agent, nkey, waiting_witness_key) values ($1, $2, $3)
     on conflict (agent) do update set nkey = excluded.nkey, enrolled_at = $now,
       waiting_witness_key = excluded.waiting_witness_key`,
    [agent, nkey, waitingWitnessKey],
  );
}

/** The NKey that an agent joined with; null for one that did not join here. */
export async function selectEnrolledNkey(db: Queryable, agent: string): Promise<string | null> {
  const { rows } = await db.query<{ nkey: string }>(
    'select nkey from enrolled_agent where agent = $1',
    [agent],
  );
  return rows[0]?.nkey ?? null;
}

/** The NKeys of all agents that joined here, by agent. */
export async function selectEnrolledNkeys(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ agent: string; nkey: string }>(
    'select agent, nkey from enrolled_agent',
  );
  return new Map(rows.map(({ agent, nkey }) => [agent, nkey]));
}

/** The witness key that an agent joined with; null if an earlier release enrolled it. */
export async function selectWaitingWitnessKey(
  db: Queryable,
  agent: string,
): Promise<RootKey | null> {
  const { rows } = await db.query<{ key: RootKey | null }>(
    'select waiting_witness_key as key from enrolled_agent where agent = $1',
    [agent],
  );
  return rows[0]?.key ?? null;
}
