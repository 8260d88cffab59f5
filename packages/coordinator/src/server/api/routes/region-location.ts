/** Sets a region's location on the map, if its name implies none or a wrong one. */
import { RegionLocationInput, Slug, Strict } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../../store/audit.ts';
import {
  deleteRegionLocation,
  upsertRegionLocation,
  type Coordinates,
} from '../../../fleet/regions/region-locations-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT } from '../page.ts';
import { notFound } from '../../errors.ts';

const tags = ['network'];
const Path = Strict({ region: Slug });
const WRITE = { scope: 'agents:write' as const };

export function regionLocationRoutes(app: Router, { database, keyRings }: ApiContext): void {
  const requireRegion = (region: string): void => {
    if (keyRings.members.some((member) => member.region === region)) return;
    throw notFound(`region ${region}`);
  };
  const locate = (region: string, coordinates: Coordinates, actor: Actor) =>
    database.transaction(async (tx) => {
      if (!(await upsertRegionLocation(tx, region, coordinates))) return;
      const entry = { actor, action: 'region.located', subject: region };
      await insertAudit(tx, { ...entry, detail: { ...coordinates } });
    });
  const forget = (region: string, actor: Actor) =>
    database.transaction(async (tx) => {
      if (!(await deleteRegionLocation(tx, region))) return;
      await insertAudit(tx, { actor, action: 'region.location_forgotten', subject: region });
    });

  app.put(
    '/v1/regions/:region/location',
    {
      config: WRITE,
      schema: {
        summary: 'Set the location of a region on maps',
        tags,
        params: Path,
        body: RegionLocationInput,
        response: { 200: RegionLocationInput },
      },
    },
    async ({ params: { region }, body: { source, ...coordinates }, actor }) => {
      requireRegion(region);
      if (source === 'name') await forget(region, actor);
      else await locate(region, coordinates, actor);
      return coordinates;
    },
  );

  app.delete(
    '/v1/regions/:region/location',
    {
      config: WRITE,
      schema: {
        summary: 'Reset the location of a region to the one that its name implies',
        tags,
        params: Path,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { region }, actor }, reply) => {
      requireRegion(region);
      await forget(region, actor);
      return reply.status(204).send(null);
    },
  );
}
