/** Sets and resets a region's location on the map. */
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import {
  deleteRegionLocation,
  upsertRegionLocation,
  type Coordinates,
} from './region-locations-table.ts';
import type { Database } from '../../platform/store/database.ts';

export function locateRegion(
  database: Database,
  region: string,
  coordinates: Coordinates,
  actor: Actor,
): Promise<void> {
  return database.transaction(async (tx) => {
    if (!(await upsertRegionLocation(tx, region, coordinates))) return;
    const detail = { ...coordinates };
    await insertAudit(tx, { actor, action: 'region.located', subject: region, detail });
  });
}

export function forgetLocation(database: Database, region: string, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    if (!(await deleteRegionLocation(tx, region))) return;
    await insertAudit(tx, { actor, action: 'region.location_forgotten', subject: region });
  });
}
