/** The broker's revocation list, which all coordinators share. */
import type { Queryable } from '../../platform/store/database.ts';

export async function upsertRevokedKeys(
  db: Queryable,
  nkeys: readonly string[],
  untilMs: number,
): Promise<void> {
  await db.query(
    `insert into revoked_broker_key (nkey, until) select unnest($1::text[]), $2
     on conflict (nkey) do update set until = excluded.until`,
    [nkeys.toSorted(), new Date(untilMs)],
  );
}

export async function deleteRevokedKey(db: Queryable, nkey: string): Promise<void> {
  await db.query('delete from revoked_broker_key where nkey = $1', [nkey]);
}

/** Until when each NKey is refused, in ms since the epoch. */
export async function selectRevokedKeys(
  db: Queryable,
  nowMs: number,
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ nkey: string; until: Date }>(
    'select nkey, until from revoked_broker_key where until > $1 order by nkey',
    [new Date(nowMs)],
  );
  return new Map(rows.map(({ nkey, until }) => [nkey, until.getTime()]));
}
