/** `POST /v1/client-removals`: removes the client of a group. */
import { ClientRemoval, ClientRemovalInput } from '@trustmonitor/protocol';
import { previewRemoval, removeClient } from '../../../manage/clients/remove-client.ts';
import { requireScope } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { describeSingleRun } from '../../http/resources/run.ts';

export function clientRemovalRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'monitors').post('/v1/client-removals', {
    config: {
      // What ends with the client is in the response, so only what others lose is reviewed.
      changes: ({ body }) =>
        (body as ClientRemovalInput).dryRun === true ? null : { monitors: null, settings: true },
      dryRunHint: 'Put "dryRun": true in the body.',
    },
    scope: 'monitors:write',
    operationId: 'removeClient',
    summary: 'End a group with its own status pages, subscribers, channels, SLAs and shared links',
    description:
      'Atomic. Also needs the scope of each part that it deletes. A dry run needs `pages:read` and `channels:read`.',
    body: ClientRemovalInput,
    response: { 200: ClientRemoval },
    handler: async (request) => {
      const { body, actor } = request;
      for (const scope of ['pages:read', 'channels:read'] as const) requireScope(request, scope);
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
