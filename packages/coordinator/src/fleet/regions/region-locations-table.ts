/** Region locations set by operators. */
import type { Queryable } from '../../platform/store/database.ts';

/** In degrees. */
export interface Coordinates {
  readonly latitude: number;
  readonly longitude: number;
}

/** By region. */
export async function selectRegionLocations(db: Queryable): Promise<Map<string, Coordinates>> {
  const { rows } = await db.query<Coordinates & { region: string }>(
    'select region, latitude, longitude from region_location',
  );
  return new Map(rows.map(({ region, ...coordinates }) => [region, coordinates]));
}

/** False if unchanged. */
export async function upsertRegionLocation(
  tx: Queryable,
  region: string,
  { latitude, longitude }: Coordinates,
): Promise<boolean> {
  const { rowCount } = await tx.query(
    `insert into region_location (region, latitude, longitude) values ($1, $2, $3)
     on conflict (region) do update
       set latitude = excluded.latitude, longitude = excluded.longitude
     where (region_location.latitude, region_location.longitude)
           is distinct from (excluded.latitude, excluded.longitude)`,
    [region, latitude, longitude],
  );
  return rowCount === 1;
}

/** False if no location was set. */
export async function deleteRegionLocation(tx: Queryable, region: string): Promise<boolean> {
  const { rowCount } = await tx.query('delete from region_location where region = $1', [region]);
  return rowCount === 1;
}
