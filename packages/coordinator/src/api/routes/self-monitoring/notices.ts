/** Current and past problems of the monitoring itself. */
import { NoticeResource, PageOf, PageQuery, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import {
  selectNoticePage,
  type StoredNotice,
} from '../../../notifying/self-monitoring/notices/notices-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate, BY_UUID } from '../../http/pagination.ts';

const Query = Strict({
  ...PageQuery.properties,
  state: Type.Optional(Type.Enum(['open', 'ended'])),
});

export function noticeRoutes(app: Router, { database }: ApiContext): void {
  endpoints(app, 'health').get('/v1/notices', {
    scope: 'agents:read',
    summary: 'List current and past problems of the monitoring itself, newest first',
    querystring: Query,
    response: { 200: PageOf(NoticeResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) =>
        (await selectNoticePage(database, { state: query.state ?? null, before }, limit)).map(show),
      ),
  });
}

function show(notice: StoredNotice): NoticeResource {
  const { id, topic, subject, detail, told, beganAt, endedAt } = notice;
  return {
    id,
    topic,
    subject: subject === '' ? null : subject,
    detail,
    state: endedAt === null ? 'open' : 'ended',
    told,
    beganAt: beganAt.toISOString(),
    endedAt: endedAt?.toISOString() ?? null,
  };
}
