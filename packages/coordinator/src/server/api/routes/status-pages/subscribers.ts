/** The subscribers of a page, for its operators. */
import {
  PageOf,
  PageQuery,
  PageSubscriber,
  Slug,
  Strict,
  TrustMonitorError,
  Uuid7,
} from '@trustmonitor/protocol';
import { insertAudit } from '../../../../store/audit.ts';
import { requireStatusPage } from '../../../status-page/directory.ts';
import {
  deleteSubscriber,
  selectSubscriberList,
} from '../../../status-page/subscribers/subscribers-table.ts';
import type { ApiContext, Router } from '../../context.ts';
import { NO_CONTENT, paginate, BY_UUID } from '../../page.ts';

const tags = ['status pages'];
/** Even for listing, since every visitor of a private page has `pages:read`. */
const config = { scope: 'pages:write' as const };

export function subscriberRoutes(app: Router, { database }: ApiContext): void {
  app.get(
    '/v1/status-pages/:id/subscribers',
    {
      config,
      schema: {
        summary: 'List the subscribers of a status page',
        tags,
        params: Strict({ id: Slug }),
        querystring: PageQuery,
        response: { 200: PageOf(PageSubscriber) },
      },
    },
    async ({ params, query }) => {
      await requireStatusPage(database, params.id);
      return paginate(query, BY_UUID, (after, limit) =>
        selectSubscriberList(database, params.id, after, limit),
      );
    },
  );

  app.delete(
    '/v1/status-pages/:id/subscribers/:subscriber',
    {
      config,
      schema: {
        summary: 'Remove a subscriber',
        tags,
        params: Strict({ id: Slug, subscriber: Uuid7 }),
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id, subscriber }, actor }, reply) => {
      await database.transaction(async (tx) => {
        if (!(await deleteSubscriber(tx, id, subscriber))) {
          throw new TrustMonitorError('not_found', `${id} has no subscriber ${subscriber}`);
        }
        const detail = { subscriber };
        await insertAudit(tx, { actor, action: 'status_page.unsubscribed', subject: id, detail });
      });
      return reply.status(204).send(null);
    },
  );
}
