/** The status page that a client or a group would get. It takes a query, because a frame can only GET. */
import { Slug, StatusPage, Strict, makeClientPage, writtenText } from '@trustmonitor/protocol';
import Type from 'typebox';
import { requireClient } from '../../../platform/clients/index.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { previewStatusPage } from '../../../publishing/status-pages/preview.ts';
import { secured } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';

export function previewRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'status pages').get('/v1/status-page-preview', {
    config: { isLong: true },
    // It shows any group, as only a writer of pages could otherwise.
    scope: 'pages:write',
    summary: 'Show the status page that a client or a group would get, without saving it',
    querystring: Strict({
      group: Type.Optional(writtenText(Type.String({ minLength: 1, maxLength: 200 }))),
      client: Type.Optional(Slug),
      title: StatusPage.properties.title,
    }),
    response: {
      200: { description: 'A web page', content: { 'text/html': { schema: Type.Unknown() } } },
    },
    handler: async ({ query: { group, client, title } }, reply) => {
      if ((group === undefined) === (client === undefined))
        throw invalidInput('/client', 'name either a client or a group', 'Such as client=bakery.');
      const owner =
        client === undefined
          ? { selector: { groups: [group ?? ''] } }
          : (await requireClient(context.database, client)).definition;
      const page = makeClientPage(owner, 'preview', title);
      const { html, policy } = await previewStatusPage(page, context);
      return secured(reply, policy)
        .type('text/html; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(html);
    },
  });
}
