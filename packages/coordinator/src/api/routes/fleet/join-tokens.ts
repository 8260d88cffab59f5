/** Creates, lists and revokes join tokens. */
import {
  JoinTokenId,
  JoinTokenInput,
  JoinTokenResource,
  JoinTokenSummary,
  PageOf,
  REUSABLE_TOKEN,
  Strict,
  AwaitedJoinsInput,
  AwaitedJoinsResource,
} from '@trustmonitor/protocol';
import { createJoinToken, findJoinToken, listJoinTokens } from '../../../fleet/enrolment/invite.ts';
import {
  claimsFor,
  installLine,
  writeContainerLine,
  writeJoinCommand,
} from '../../../manage/installer/line.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { ListQuery, pageOfList } from '../../http/pagination.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { NOT_REHEARSED } from '../../http/act-review.ts';
import { reviewTokenRevocation } from '../../../fleet/regions/review-revocation.ts';

const Path = Strict({ id: JoinTokenId });

/** The previous release's command line uses the second path. */
const COLLECTIONS = [
  { path: '/v1/join-tokens', name: 'JoinToken', notes: {} },
  {
    path: '/v1/agents/join-tokens',
    name: 'AgentJoinToken',
    notes: { deprecated: true, description: 'Use `/v1/join-tokens`.' },
  },
] as const;

function collectionRoutes(
  api: Endpoints,
  { path, name, notes }: (typeof COLLECTIONS)[number],
  context: ApiContext,
): void {
  const { enrolment, settings } = context;

  api.post(path, {
    scope: 'agents:write',
    operationId: `create${name}`,
    summary: 'Create a token with which agents join a region',
    description:
      'The token is shown only in this response. It works once, within an hour at most. If it is `reusable`, it admits ' +
      `\`limit\` ephemeral agents at a time: by default ${REUSABLE_TOKEN.defaultLimit}, for ${REUSABLE_TOKEN.defaultDays} days.`,
    ...notes,
    body: JoinTokenInput,
    response: { 201: JoinTokenResource },
    handler: async ({ body, actor }, reply) => {
      enrolment.requireRegion(body.region);
      const claims = await claimsFor(settings, body.region);
      const created = await createJoinToken(body, claims, actor, context);
      reply.status(201).header('location', `/v1/join-tokens/${created.id}`);
      return {
        ...created,
        command: writeJoinCommand(settings, created.token, created),
        install: await installLine(settings, created.token),
        container: writeContainerLine(settings, created.token, created),
      };
    },
  });

  api.get(path, {
    scope: 'agents:read',
    operationId: `list${name}s`,
    summary: 'List reusable join tokens, and one-time tokens that still work',
    ...notes,
    querystring: ListQuery,
    response: { 200: PageOf(JoinTokenSummary) },
    handler: async ({ query }) => pageOfList(query, await listJoinTokens(context)),
  });
}

export function joinTokenRoutes(app: Router, context: ApiContext): void {
  const { enrolment } = context;
  const api = endpoints(app, 'agents');
  for (const collection of COLLECTIONS) collectionRoutes(api, collection, context);

  api.get('/v1/join-tokens/:id', {
    scope: 'agents:read',
    summary: 'Show a join token, also one that was used or has expired',
    params: Path,
    response: { 200: JoinTokenSummary },
    handler: async ({ params: { id } }) =>
      found(await findJoinToken(id, context), `join token ${id}`),
  });

  api.post('/v1/agents/awaited-joins', {
    scope: 'keys:write',
    operationId: 'awaitJoins',
    summary: 'Show who joins with these tokens, so that the root key can enrol them',
    description:
      'For ten seconds after this request, their new keys wait for a version of the key ring that the root signs.',
    body: AwaitedJoinsInput,
    response: { 200: AwaitedJoinsResource },
    handler: async ({ body }) => ({ joins: await enrolment.awaited.poll(body.tokens) }),
  });

  api.delete('/v1/join-tokens/:id', {
    scope: 'agents:write',
    operationId: 'revokeJoinToken',
    summary: 'Revoke a join token, and the ephemeral agents that joined with it',
    params: Path,
    config: NOT_REHEARSED,
    review: ({ params }) => reviewTokenRevocation(params.id, context),
    handler: ({ params, actor }) => enrolment.revokeToken(params.id, actor),
  });
}
