/** Stored trust scores; see `score.ts`. */
import type { TrustScore } from './score.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs, dateOf } from '../../platform/store/sql-time.ts';

export interface StoredTrust {
  readonly agent: string;
  readonly score: TrustScore;
  /** When its flag was last notified, if ever. */
  readonly toldAtMs: number | null;
}

/** An advisory lock, so that it also covers agents without a row. */
export async function lockTrust(tx: Queryable): Promise<Map<string, StoredTrust>> {
  await lock(tx, 'trust');
  return selectTrust(tx);
}

export const selectTrust = (db: Queryable) => selectWhere(db, 'true');
export const selectFlagged = (db: Queryable) => selectWhere(db, 'flagged_at is not null');

async function selectWhere(db: Queryable, condition: string): Promise<Map<string, StoredTrust>> {
  const { rows } = await db.query<StoredTrust>(
    `select agent, score, ${epochMs('told_at')} as "toldAtMs" from agent_trust where ${condition}`,
  );
  return new Map(rows.map((row) => [row.agent, row]));
}

export async function upsertTrust(tx: Queryable, rows: readonly StoredTrust[]): Promise<void> {
  await tx.query(
    `insert into agent_trust (agent, score, flagged_at, told_at)
     select * from unnest($1::text[], $2::jsonb[], $3::timestamptz[], $4::timestamptz[])
     on conflict (agent) do update
       set score = excluded.score, flagged_at = excluded.flagged_at, told_at = excluded.told_at`,
    [
      rows.map(({ agent }) => agent),
      rows.map(({ score }) => JSON.stringify(score)),
      rows.map(({ score }) => dateOf(score.flaggedAtMs)),
      rows.map(({ toldAtMs }) => dateOf(toldAtMs)),
    ],
  );
}

export async function deleteTrust(tx: Queryable, agent: string): Promise<void> {
  await tx.query('delete from agent_trust where agent = $1', [agent]);
}
