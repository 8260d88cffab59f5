/** Join tokens, of which only digests are kept, and the broker keys of enrolled agents. */
import type { RootKey } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface JoinGrant {
  readonly region: string;
  /** The only agent name that may use it; null for any unused name. */
  readonly agent: string | null;
}

export async function insertJoinToken(
  tx: Queryable,
  token: JoinGrant & { hash: string; createdBy: string; ttlSeconds: number },
): Promise<Date> {
  const { rows } = await tx.query<{ expires_at: Date }>(
    `insert into join_token (hash, region, agent, created_by, expires_at)
     values (decode($1, 'hex'), $2, $3, $4, now() + $5 * interval '1 second')
     returning expires_at`,
    [token.hash, token.region, token.agent, token.createdBy, token.ttlSeconds],
  );
  return rows[0]?.expires_at ?? new Date(0);
}

/** Consumes a token. Null if it is unknown, used or expired. */
export async function useJoinToken(
  tx: Queryable,
  hash: string,
  usedBy: string,
): Promise<JoinGrant | null> {
  const { rows } = await tx.query<{ region: string; agent: string | null }>(
    `update join_token set used_at = now(), used_by = $2
      where hash = decode($1, 'hex') and used_at is null and expires_at > now()
      returning region, agent`,
    [hash, usedBy],
  );
  return rows[0] ?? null;
}

export async function upsertEnrolledAgent(
  tx: Queryable,
  agent: string,
  nkey: string,
  waitingWitnessKey: RootKey | null = null,
): Promise<void> {
  await tx.query(
    `insert into enrolled_agent (agent, nkey, waiting_witness_key) values ($1, $2, $3)
     on conflict (agent) do update set nkey = excluded.nkey, enrolled_at = now(),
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
