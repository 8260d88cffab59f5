/** Sets a region's location on the map, if its name implies none or a wrong one. */
import { RegionLocationInput, Slug, Strict } from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { locateRegion, forgetLocation } from '../../../fleet/regions/locate.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ region: Slug });

export function regionLocationRoutes(
  app: Router,
  { database, keyRings, enrolment }: ApiContext,
): void {
  const api = endpoints(app, 'network');
  const requireRegion = (region: string): void => {
    if (enrolment.regions.includes(region)) return;
    if (keyRings.members.some((member) => member.region === region)) return;
    throw notFound(`region ${region}`);
  };

  api.put('/v1/regions/:region/location', {
    scope: 'agents:write',
    summary: 'Set the location of a region on maps',
    params: Path,
    body: RegionLocationInput,
    response: { 200: RegionLocationInput },
    handler: async ({ params: { region }, body: { source, ...coordinates }, actor }) => {
      requireRegion(region);
      if (source === 'name') await forgetLocation(database, region, actor);
      else await locateRegion(database, region, coordinates, actor);
      return coordinates;
    },
  });

  api.delete('/v1/regions/:region/location', {
    scope: 'agents:write',
    summary: 'Reset the location of a region to the one that its name implies',
    params: Path,
    review: ({ params: { region } }) =>
      describeAct('Reset', 'location', `of ${region}`, [
        'Maps show the place that its name implies, if any.',
      ]),
    handler: async ({ params: { region }, actor }) => {
      requireRegion(region);
      await forgetLocation(database, region, actor);
    },
  });
}
