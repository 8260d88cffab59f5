/** The six operations of a region, and the plan that says beforehand what a write does. */
import {
  KeyRingResource,
  PageOf,
  RegionChangeInput,
  RegionInput,
  RegionPlan,
  RegionPlanInput,
  RegionRemovalInput,
  RegionReplacement,
  RegionResource,
  Slug,
  Strict,
  WrittenRegion,
} from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import {
  addRegion,
  changeRegion,
  removeRegion,
  revokeRegion,
  requireAllowed,
} from '../../../fleet/regions/change.ts';
import { planRegion } from '../../../fleet/regions/plan.ts';
import { found, invalidInput } from '../../../platform/runtime/input-errors.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ListQuery, pageOfList } from '../../http/pagination.ts';
import { etagOfState, PreconditionHeaders, requireUnchanged } from '../../http/preconditions.ts';
import { listRegions } from './show.ts';
import { NOT_REHEARSED } from '../../http/act-review.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ region: Slug });
const SIGNED = 'Signed by the root, so its key must be on the server.';
const WRITE = {
  scope: 'keys:write',
  config: {
    dryRunHint: 'POST /v1/regions/{region}/plan says what the change would do.',
    ...NOT_REHEARSED,
  },
} as const;
const GUARDED_WRITE = { ...WRITE, params: Path, headers: PreconditionHeaders } as const;

/** Of what can be written, so that an agent's keepalive fails no precondition. */
const computeEtag = ({ name, group, private: isPrivate = false, team }: RegionResource): string =>
  etagOfState({ group, isPrivate, team: team ?? null, ...(name !== undefined && { name }) });

async function findRegion(context: ApiContext, request: FastifyRequest, id: string) {
  return (await listRegions(context, reachIn(request))).find((one) => one.id === id);
}

/** The region before a write. Throws `not_found`, or `conflict` if a precondition fails. */
async function readGuarded(context: ApiContext, request: FastifyRequest, id: string) {
  await context.keyRings.refresh(context.database);
  const stored = await findRegion(context, request, id);
  if (request.method !== 'PUT') found(stored, `region ${id}`);
  requireUnchanged(request.headers, stored ? computeEtag(stored) : null, `region ${id}`);
  return stored;
}

async function showRegion(context: ApiContext, reply: FastifyReply, id: string) {
  const region = found(await findRegion(context, reply.request, id), `region ${id}`);
  reply.header('etag', computeEtag(region));
  return region;
}

const showWritten = async (context: ApiContext, reply: FastifyReply, id: string) => ({
  ...(await showRegion(context, reply, id)),
  version: context.keyRings.ring.version,
});

/** Throws `input.invalid` unless the path and the body name one region. */
function readId({ id, region }: RegionInput, inPath?: string): string {
  const [name, other] = new Set([inPath, id, region].filter((one) => one !== undefined));
  if (name === undefined) throw invalidInput('/id', 'id is missing', 'Write "id": "eu-west".');
  if (other === undefined) return name;
  throw invalidInput('/id', `the request names both ${name} and ${other}`, 'Name one region.');
}

async function reviewRemoval(region: string, context: ApiContext) {
  const { summary } = await requireAllowed(context.database, region, { action: 'remove' }, context);
  return describeAct('Remove', 'region', region, summary);
}

export function regionRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'network');

  api.get('/v1/regions', {
    scope: 'agents:read',
    teams: 'filtered',
    summary: 'List regions, including those without an agent',
    querystring: ListQuery,
    response: { 200: PageOf(RegionResource) },
    handler: async (request) =>
      pageOfList(request.query, await listRegions(context, reachIn(request))),
  });

  api.get('/v1/regions/:region', {
    scope: 'agents:read',
    teams: 'filtered',
    summary: 'Show a region',
    params: Path,
    response: { 200: RegionResource },
    handler: ({ params }, reply) => showRegion(context, reply, params.region),
  });

  writeRoutes(app, context);
  stepRoutes(app, context);
}

function writeRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'network');

  api.post('/v1/regions', {
    ...WRITE,
    operationId: 'addRegion',
    summary: 'Add a region that agents can join',
    description: SIGNED,
    body: RegionInput,
    response: { 201: WrittenRegion },
    handler: async ({ body, actor }, reply) => {
      const { id: _id, region: _region, ...wanted } = body;
      const id = readId(body);
      await addRegion(id, wanted, actor, context);
      reply.status(201).header('location', `/v1/regions/${id}`);
      return showWritten(context, reply, id);
    },
  });

  api.put('/v1/regions/:region', {
    ...GUARDED_WRITE,
    summary: 'Add or replace a region',
    description: `${SIGNED} The voting group of an existing region cannot change.`,
    body: RegionReplacement,
    response: { 200: RegionResource },
    handler: async (request, reply) => {
      const { params, body, actor } = request;
      const id = readId(body, params.region);
      const { name, group, private: isPrivate = false, team = null, passphrase } = body;
      const wanted = {
        private: isPrivate,
        team,
        ...(name !== undefined && { name }),
        ...(group && { group }),
        ...(passphrase && { passphrase }),
      };
      const write = (await readGuarded(context, request, id)) ? changeRegion : addRegion;
      await write(id, wanted, actor, context);
      return showRegion(context, reply, id);
    },
  });

  api.patch('/v1/regions/:region', {
    ...GUARDED_WRITE,
    operationId: 'changeRegion',
    summary: 'Rename a region, make it private or public, or give it to a team',
    description: `${SIGNED} A change of the name or the team needs no key.`,
    body: RegionChangeInput,
    response: { 200: WrittenRegion },
    handler: async (request, reply) => {
      const { params, body, actor } = request;
      await readGuarded(context, request, params.region);
      await changeRegion(params.region, body, actor, context);
      return showWritten(context, reply, params.region);
    },
  });

  api.delete('/v1/regions/:region', {
    ...GUARDED_WRITE,
    summary: 'Delete a region, and revoke its agents',
    description: `${SIGNED} If that key has a passphrase, use \`removeRegion\`.`,
    review: ({ params }) => reviewRemoval(params.region, context),
    handler: async (request) => {
      await readGuarded(context, request, request.params.region);
      await removeRegion(request.params.region, {}, request.actor, context);
    },
  });
}

function stepRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'network');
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

  api.post('/v1/regions/:region/remove', {
    ...WRITE,
    operationId: 'removeRegion',
    summary: 'Delete a region, with the passphrase of the root key',
    description: SIGNED,
    params: Path,
    body: RegionRemovalInput,
    response: { 200: KeyRingResource },
    review: ({ params }) => reviewRemoval(params.region, context),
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
    config: NOT_REHEARSED,
    review: ({ params }) => reviewRemoval(params.region, context),
    handler: ({ params, actor }) => revokeRegion(params.region, actor, context).then(newest),
  });
}
