/** Reads and searches the audit log, which every change writes to. */
import {
  AuditResource,
  matchAuditEntries,
  PageOf,
  PageQuery,
  Strict,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { awaitSlice } from '../../platform/runtime/yield.ts';
import { selectAuditPage } from '../../platform/store/audit.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import {
  BY_UUID,
  limitOf,
  pageOf,
  paginate,
  readCursor,
  TimeRange,
  timeRangeOf,
  writeCursor,
  type Page,
} from '../http/pagination.ts';

/** One request searches at most this many entries, and its cursor continues after them. */
const MOST_SEARCHED = 10_000;
const SEARCHED_AT_ONCE = 500;

const Text = Type.String({ minLength: 1, maxLength: 200 });
const Query = Strict({
  ...PageQuery.properties,
  q: Type.Optional(
    Type.With(Text, {
      description:
        'Words that the console shows for an entry, such as `token revoked ci`. A page may be empty and still have a `nextCursor`.',
    }),
  ),
  actor: Type.Optional(Text),
  action: Type.Optional(Text),
  subject: Type.Optional(Text),
  ...TimeRange('Written'),
});

export function auditRoutes(app: Router, { database }: ApiContext): void {
  endpoints(app, 'audit').get('/v1/audit', {
    scope: 'audit:read',
    summary: 'List the change history, newest first',
    querystring: Query,
    response: { 200: PageOf(AuditResource) },
    handler: ({ query }) => {
      const { q, actor = null, action = null, subject = null } = query;
      const filter = { actor, action, subject, ...timeRangeOf(query) };
      const select: Select = (before, limit) =>
        selectAuditPage(database, { ...filter, before }, limit);
      return q === undefined ? paginate(query, BY_UUID, select) : search(q, query, select);
    },
  });
}

type Select = (before: string | null, limit: number) => Promise<AuditResource[]>;

/** The words of an entry are not stored, so each is worded as it is read. */
async function search(
  words: string,
  query: Static<typeof PageQuery>,
  select: Select,
): Promise<Page<AuditResource>> {
  const [matches, limit] = [matchAuditEntries(words), limitOf(query)];
  const found: AuditResource[] = [];
  let before = readCursor(query.cursor, BY_UUID.pattern);
  for (let searched = SEARCHED_AT_ONCE; ; searched += SEARCHED_AT_ONCE) {
    const entries = await select(before, SEARCHED_AT_ONCE);
    await awaitSlice();
    found.push(...entries.filter(matches));
    before = entries[SEARCHED_AT_ONCE - 1]?.id ?? null;
    if (before === null || found.length > limit) return pageOf(found, limit, ({ id }) => id);
    if (searched >= MOST_SEARCHED) return { data: found, nextCursor: writeCursor(before) };
  }
}
