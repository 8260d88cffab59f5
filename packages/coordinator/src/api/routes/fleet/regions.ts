/** Adds, changes and removes regions, and says beforehand what that does. */
import {
  KeyRingResource,
  RegionChangeInput,
  RegionInput,
  RegionPlan,
  RegionPlanInput,
  RegionRemovalInput,
  Slug,
  Strict,
  type RegionResource,
} from '@trustmonitor/protocol';
import {
  addRegion,
  changeRegion,
  removeRegion,
  revokeRegion,
} from '../../../fleet/regions/change.ts';
import { planRegion } from '../../../fleet/regions/plan.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { listHiddenRegions, type Reach } from '../../../platform/teams/index.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';

const Path = Strict({ region: Slug });
const SIGNED = 'Signed by the root, so its key must be on the server.';

export function regionRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'agents');
  const newest = () => ({ version: context.keyRings.ring.version });

  api.post('/v1/regions/:region/plan', {
    scope: 'keys:write',
    operationId: 'planRegion',
    summary: 'Show what adding, changing or removing a region would do to quorums and monitors',
    params: Path,
    body: RegionPlanInput,
    response: { 200: RegionPlan },
    handler: ({ params, body }) => planRegion(context.database, params.region, body, context),
  });

  api.post('/v1/regions', {
    scope: 'keys:write',
    operationId: 'addRegion',
    summary: 'Add a region that agents can join',
    description: SIGNED,
    body: RegionInput,
    response: { 201: KeyRingResource },
    handler: async ({ body, actor }, reply) => {
      await addRegion(body, actor, context);
      return reply.status(201).send(newest());
    },
  });

  api.patch('/v1/regions/:region', {
    scope: 'keys:write',
    operationId: 'changeRegion',
    summary: 'Make a region private or public, or give it to a team',
    description: `${SIGNED} A change of the team alone needs no key.`,
    params: Path,
    body: RegionChangeInput,
    response: { 200: KeyRingResource },
    handler: ({ params, body, actor }) =>
      changeRegion(params.region, body, actor, context).then(newest),
  });

  api.post('/v1/regions/:region/remove', {
    scope: 'keys:write',
    operationId: 'removeRegion',
    summary: 'Remove a region, and revoke its agents',
    description: SIGNED,
    params: Path,
    body: RegionRemovalInput,
    response: { 200: KeyRingResource },
    handler: ({ params, body, actor }) =>
      removeRegion(params.region, body, actor, context).then(newest),
  });

  api.post('/v1/regions/:region/revoke', {
    scope: 'keys:write',
    operationId: 'revokeRegion',
    summary: 'Revoke all agents of a private region',
    description: 'The step of a removal that needs no root key.',
    params: Path,
    response: { 200: KeyRingResource },
    handler: ({ params, actor }) => revokeRegion(params.region, actor, context).then(newest),
  });
}

/** Adds each region's team, and leaves out the regions of other teams. */
export async function fitToTeams(
  db: Queryable,
  reach: Reach,
  regions: readonly RegionResource[],
): Promise<RegionResource[]> {
  const teams = await selectRegionTeams(db);
  const hidden = await listHiddenRegions(db, reach);
  return regions.flatMap((one) => {
    const team = teams.get(one.region);
    const sharesMachineWith = one.sharesMachineWith.filter((other) => !hidden.has(other));
    return hidden.has(one.region)
      ? []
      : { ...one, ...(team !== undefined && { team }), sharesMachineWith };
  });
}
