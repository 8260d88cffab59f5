/** What people call regions. */
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';

/** By region. */
export async function selectRegionNames(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ region: string; name: string }>(
    'select region, name from region_name',
  );
  return new Map(rows.map(({ region, name }) => [region, name]));
}

/** Null removes the name. */
export async function nameRegion(
  tx: Queryable,
  region: string,
  name: string | null,
  actor: Actor,
): Promise<void> {
  const before = (await selectRegionNames(tx)).get(region) ?? null;
  if (name === before) return;
  await (name === null
    ? tx.query('delete from region_name where region = $1', [region])
    : tx.query(
        `insert into region_name (region, name) values ($1, $2)
         on conflict (region) do update set name = $2`,
        [region, name],
      ));
  const detail = { before: { name: before }, after: { name } };
  await insertAudit(tx, { actor, action: 'region.changed', subject: region, detail });
}
