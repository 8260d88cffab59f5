/** The key ring's private regions, and their teams. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import { lock } from './advisory-locks.ts';
import type { Database, Queryable } from './database.ts';
import { isNewestVersion } from './keyrings.ts';

/** SQL on `monitor_revision r`: whether it names a private region. */
export const NAMES_PRIVATE_REGION = `exists (select from private_region p where r.definition -> 'regions' ? p.region)`;

/** Copies them from the ring, unless a newer one is stored. A region that is no longer private loses its team. */
export async function followPrivateRegions(
  database: Database,
  { privateRegions, version }: TrustedKeyRing,
): Promise<void> {
  const { rows } = await database.query<{ region: string }>('select region from private_region');
  if (rows.length === privateRegions.size && rows.every(({ region }) => privateRegions.has(region)))
    return;
  await database.transaction(async (tx) => {
    await lock(tx, 'monitors');
    if (!(await isNewestVersion(tx, version))) return;
    await replacePrivateRegions(tx, [...privateRegions]);
  });
}

async function replacePrivateRegions(tx: Queryable, regions: readonly string[]): Promise<void> {
  await tx.query(
    `with gone as (delete from private_region where region <> all($1::text[]))
     insert into private_region (region) select unnest($1::text[]) on conflict do nothing`,
    [regions],
  );
}

/** The team of each region that has one. */
export async function selectRegionTeams(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ region: string; team: string }>(
    'select region, team from private_region where team is not null order by region',
  );
  return new Map(rows.map(({ region, team }) => [region, team]));
}

export async function updateRegionTeam(
  tx: Queryable,
  region: string,
  team: string | null,
): Promise<void> {
  await tx.query(
    `insert into private_region (region, team) values ($1, $2)
     on conflict (region) do update set team = excluded.team`,
    [region, team],
  );
}

export interface ForeignUse {
  readonly monitor: string;
  readonly region: string;
  readonly team: string;
}

/** The monitors that name the region of a team which they are not in. */
export async function selectForeignUses(db: Queryable): Promise<ForeignUse[]> {
  const { rows } = await db.query<ForeignUse>(
    `select m.id as monitor, p.region, p.team
       from private_region p, monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where p.team is not null and m.deleted_at is null and r.definition -> 'regions' ? p.region
        and p.team <> all(coalesce(m.teams, '{}'))
      order by m.id`,
  );
  return rows;
}
