/** Current and past problems of the monitoring itself. */
import { NoticeResource, PageOf, PageQuery, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import {
  selectNoticePage,
  type StoredNotice,
} from '../../../self-monitoring/notices/notices-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { UUID7_CURSOR, pageById } from '../page.ts';

const Query = Strict({
  ...PageQuery.properties,
  state: Type.Optional(Type.Enum(['open', 'ended'])),
});

export function noticeRoutes(app: Router, { database }: ApiContext): void {
  app.get(
    '/v1/notices',
    {
      config: { scope: 'agents:read' },
      schema: {
        summary: 'List current and past problems of the monitoring itself, newest first',
        tags: ['health'],
        querystring: Query,
        response: { 200: PageOf(NoticeResource) },
      },
    },
    ({ query }) =>
      pageById(
        query,
        UUID7_CURSOR,
        (before, limit) =>
          selectNoticePage(database, { state: query.state ?? null, before }, limit),
        show,
      ),
  );
}

function show({
  id,
  topic,
  subject,
  detail,
  told,
  beganAt,
  endedAt,
}: StoredNotice): NoticeResource {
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
