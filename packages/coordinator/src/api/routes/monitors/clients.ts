/** Clients, and the removal of one with all that it has. */
import {
  CLIENT_KIND,
  ClientRemoval,
  ClientRemovalInput,
  ClientResource,
  PageOf,
  PageQuery,
  Strict,
  formatTimestamp,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { CLIENTS } from '../../../platform/clients/index.ts';
import {
  selectBelongings,
  selectClients,
  selectEndedClients,
  type StoredClient,
} from '../../../platform/store/clients-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { BY_SLUG, limitOf, pageOf, readCursor } from '../../http/pagination.ts';
import { ResourceRoutes, amongAll } from '../../http/resources/routes.ts';
import { previewRemoval, removeClient } from '../../../manage/clients/remove-client.ts';
import { requireScope } from '../../http/access/auth.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { describeSingleRun } from '../../http/resources/run.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

type Row = StoredClient & { readonly removedAtMs?: number };

const showClient = async (
  db: Queryable,
  { definition, owner, removedAtMs }: Row,
): Promise<ClientResource> => ({
  ...definition,
  owner,
  removedAt: removedAtMs === undefined ? null : formatTimestamp(removedAtMs),
  ...(await selectBelongings(db, definition.id)),
});

function requireReading(request: Parameters<typeof requireScope>[0]): void {
  for (const scope of ['pages:read', 'channels:read'] as const) requireScope(request, scope);
}

export function clientRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  endpoints(app, 'monitors').get('/v1/clients', {
    scope: CLIENT_KIND.scopes.read,
    teams: 'filtered',
    summary: 'List clients, by id',
    querystring: Strict({
      ...PageQuery.properties,
      removed: Type.Optional(
        Type.Boolean({ description: 'List the removed ones, whose reports stay.' }),
      ),
    }),
    response: { 200: PageOf(ClientResource) },
    handler: async (request) => {
      const { query } = request;
      // A client belongs to no team.
      const select = amongAll<Row>(() =>
        (query.removed === true ? selectEndedClients : selectClients)(database),
      );
      const rows = reachIn(request).isLimited
        ? []
        : await select(readCursor(query.cursor, BY_SLUG.pattern) ?? '');
      const page = pageOf(rows, limitOf(query), ({ definition }) => definition.id);
      return {
        ...page,
        data: await Array.fromAsync(page.data, (row) => showClient(database, row)),
      };
    },
  });

  new ResourceRoutes(endpoints(app, 'monitors'), context, {
    kind: CLIENT_KIND,
    storage: CLIENTS,
    show: (stored, _request, db) => showClient(db, stored),
    reviewDeletion: () => ['Its signed reports are kept.'],
    notes: {
      write: 'A new selector takes the monitors that match it and have no client.',
      delete:
        'It must have nothing left. `POST /v1/client-removals` removes it with all that it has.',
    },
    onChanged: () => context.directory.refresh(),
  })
    .addGet()
    .addWrites();

  removalRoute(app, context);
}

function removalRoute(app: Router, context: ApiContext): void {
  endpoints(app, 'monitors').post('/v1/client-removals', {
    config: {
      // What ends with the client is in the response, so only what others lose is reviewed.
      changes: ({ body }) =>
        (body as ClientRemovalInput).dryRun === true ? null : { monitors: null, settings: true },
      dryRunHint: 'Put "dryRun": true in the body.',
    },
    scope: 'monitors:write',
    operationId: 'removeClient',
    summary: 'Remove a client with its status pages, subscribers, channels, SLAs and shared links',
    description:
      'Atomic. Also needs the scope of each part that it deletes. A dry run needs `pages:read` and `channels:read`.',
    body: ClientRemovalInput,
    response: { 200: ClientRemoval },
    review: async (request) => {
      const { body } = request;
      if (body.dryRun === true) return null;
      requireReading(request);
      const { removed, kept } = await previewRemoval(context.database, body, context.clock());
      return describeAct('Remove', 'client', body.client ?? body.group ?? null, [
        ...removed.map(({ summary }) => `Removed: ${summary}.`),
        ...kept.map(({ summary }) => `Kept: ${summary}.`),
        'This cannot be undone.',
      ]);
    },
    handler: async (request) => {
      const { body, actor } = request;
      requireReading(request);
      if (body.dryRun === true) return previewRemoval(context.database, body, context.clock());
      const removal = await removeClient(context, body, describeSingleRun(request, context), {
        actor,
        requireScope: (scope) => requireScope(request, scope),
        confirm: (tx) => request.permission?.confirm(tx),
      });
      await context.directory.refresh();
      return removal;
    },
  });
}
