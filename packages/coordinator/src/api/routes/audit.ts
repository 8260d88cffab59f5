/** Reads the audit log, which every change writes to. */
import { AuditResource, PageOf, PageQuery, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import { selectAuditPage, type StoredAudit } from '../../platform/store/audit.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { paginate, BY_UUID, TimeRange, timeRangeOf } from '../http/pagination.ts';

const Word = Type.Optional(Type.String({ minLength: 1, maxLength: 200 }));
const Query = Strict({
  ...PageQuery.properties,
  actor: Word,
  action: Word,
  subject: Word,
  ...TimeRange('Written'),
});

export function auditRoutes(app: Router, { database }: ApiContext): void {
  endpoints(app, 'audit').get('/v1/audit', {
    scope: 'audit:read',
    summary: 'List the change history, newest first',
    querystring: Query,
    response: { 200: PageOf(AuditResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) => {
        const { actor = null, action = null, subject = null } = query;
        const filter = { actor, action, subject, before, ...timeRangeOf(query) };
        return (await selectAuditPage(database, filter, limit)).map(showEntry);
      }),
  });
}

function showEntry({ at, actor, ...entry }: StoredAudit): AuditResource {
  const { name, address, requestId } = actor;
  return { ...entry, at: at.toISOString(), actor: name, address, requestId };
}
