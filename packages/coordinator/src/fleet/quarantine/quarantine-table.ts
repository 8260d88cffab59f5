/** Current and past quarantines. */
import type { RegionRecord } from './plan.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs, dateOf } from '../../platform/store/sql-time.ts';

/** Serialises writers, which together could quarantine too many regions. */
export async function lockQuarantine(tx: Queryable): Promise<Map<string, RegionRecord>> {
  await lock(tx, 'quarantine');
  return selectQuarantine(tx);
}

export async function selectQuarantine(db: Queryable): Promise<Map<string, RegionRecord>> {
  const { rows } = await db.query<RegionRecord>(
    `select region, reason, agreeing, offence, ${epochMs('since')} as "sinceMs",
            ${epochMs('agreeing_since')} as "agreeingSinceMs",
            ${epochMs('released_at')} as "releasedAtMs", ${epochMs('withheld_at')} as "withheldAtMs"
       from quarantine order by region`,
    [],
    { isCacheable: true },
  );
  return new Map(rows.map((row) => [row.region, row]));
}

export async function upsertQuarantine(
  tx: Queryable,
  records: readonly RegionRecord[],
): Promise<void> {
  await tx.query(
    `insert into quarantine (region, reason, since, agreeing, agreeing_since, offence,
                             released_at, withheld_at)
     select * from unnest($1::text[], $2::text[], $3::timestamptz[], $4::int[],
                          $5::timestamptz[], $6::int[], $7::timestamptz[], $8::timestamptz[])
     on conflict (region) do update
       set reason = excluded.reason, since = excluded.since, agreeing = excluded.agreeing,
           agreeing_since = excluded.agreeing_since, offence = excluded.offence,
           released_at = excluded.released_at, withheld_at = excluded.withheld_at`,
    [
      records.map(({ region }) => region),
      records.map(({ reason }) => reason),
      records.map(({ sinceMs }) => dateOf(sinceMs)),
      records.map(({ agreeing }) => agreeing),
      records.map(({ agreeingSinceMs }) => dateOf(agreeingSinceMs)),
      records.map(({ offence }) => offence),
      records.map(({ releasedAtMs }) => dateOf(releasedAtMs)),
      records.map(({ withheldAtMs }) => dateOf(withheldAtMs)),
    ],
  );
}
