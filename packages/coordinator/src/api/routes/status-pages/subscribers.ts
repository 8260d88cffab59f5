/** The subscribers of a page, for its operators. */
import {
  AddedSubscribers,
  MailShortfalls,
  NewSubscribers,
  PageOf,
  PageQuery,
  PageSubscriber,
  Slug,
  Strict,
  TotalQuery,
  Uuid7,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { requireStatusPage } from '../../../publishing/status-pages/definitions/directory.ts';
import {
  countSubscribers,
  selectSubscriberList,
} from '../../../publishing/status-pages/tables/subscribers-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate, BY_UUID } from '../../http/pagination.ts';
import { addSubscribers } from '../../../publishing/status-pages/subscribers/add.ts';
import { removeSubscriber } from '../../../publishing/status-pages/subscribers/remove.ts';
import { findShortfalls } from '../../../publishing/status-pages/subscribers/shortfall.ts';
import { selectClaimedPages } from '../../../publishing/status-pages/tables/status-pages-table.ts';
import { ofPage } from './teams.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

export function subscriberRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'status pages');
  api.get('/v1/status-pages/:id/subscribers', {
    // Even for listing, since every visitor of a private page has `pages:read`.
    scope: 'pages:write',
    teams: ofPage,
    summary: 'List the subscribers of a status page',
    params: Strict({ id: Slug }),
    querystring: Strict({
      ...PageQuery.properties,
      ...TotalQuery,
      search: Type.Optional(
        Type.String({
          maxLength: 254,
          pattern: '^[^\\u0000]*$',
          description: 'Only those whose address contains this text.',
        }),
      ),
    }),
    response: { 200: PageOf(PageSubscriber) },
    handler: async ({ params, query }) => {
      await requireStatusPage(database, params.id);
      const { search } = query;
      const page = await paginate(query, BY_UUID, (after, limit) =>
        selectSubscriberList(database, params.id, after, limit, search),
      );
      return query.total === true
        ? { ...page, total: await countSubscribers(database, params.id, search) }
        : page;
    },
  });

  api.post('/v1/status-pages/:id/subscribers', {
    scope: 'pages:write',
    teams: ofPage,
    summary: 'Add subscribers by email, and list those that are left out',
    params: Strict({ id: Slug }),
    body: NewSubscribers,
    response: { 200: AddedSubscribers },
    handler: ({ params, body, actor }) => addSubscribers(database, params.id, body, actor),
  });

  api.get('/v1/mail-shortfalls', {
    scope: 'read',
    summary: 'List the status pages that have more subscribers than their mail login can serve',
    response: { 200: MailShortfalls },
    handler: async () => {
      const pages = (await selectClaimedPages(database)).map(({ definition }) => definition);
      return { shortfalls: await findShortfalls(database, pages) };
    },
  });

  api.delete('/v1/status-pages/:id/subscribers/:subscriber', {
    scope: 'pages:write',
    teams: ofPage,
    summary: 'Remove a subscriber',
    params: Strict({ id: Slug, subscriber: Uuid7 }),
    review: ({ params: { id } }) =>
      describeAct('Remove', 'subscriber', null, [
        `They get no more messages of the status page ${id}.`,
      ]),
    handler: ({ params: { id, subscriber }, actor }) =>
      removeSubscriber(database, id, subscriber, actor),
  });
}
