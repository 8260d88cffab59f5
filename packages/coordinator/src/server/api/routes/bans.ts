/** Lists and lifts API bans. */
import { BanResource, PageOf, PageQuery, Strict, Uuid7 } from '@trustmonitor/protocol';
import { insertAudit } from '../../../store/audit.ts';
import { liftBan, selectBan, selectBanPage, type StoredBan } from './bans-table.ts';
import type { ApiContext, Router } from '../context.ts';
import type { Guard } from '../defence/guard.ts';
import { NO_CONTENT, paginate, BY_UUID } from '../page.ts';
import { found } from '../../errors.ts';

const tags = ['bans'];
const Path = Strict({ id: Uuid7 });

export function banRoutes(app: Router, { database, clock }: ApiContext, guard: Guard): void {
  app.get(
    '/v1/bans',
    {
      config: { scope: 'bans:read' },
      schema: {
        summary: 'List bans of addresses and tokens, newest first, including expired ones',
        tags,
        querystring: PageQuery,
        response: { 200: PageOf(BanResource) },
      },
    },
    ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) =>
        (await selectBanPage(database, before, limit)).map((ban) => showBan(ban, clock())),
      ),
  );

  app.get(
    '/v1/bans/:id',
    {
      config: { scope: 'bans:read' },
      schema: { summary: 'Show a ban', tags, params: Path, response: { 200: BanResource } },
    },
    async ({ params: { id } }) =>
      showBan(found(await selectBan(database, id), `ban ${id}`), clock()),
  );

  app.delete(
    '/v1/bans/:id',
    {
      config: { scope: 'bans:write' },
      schema: {
        summary: 'Lift a ban; other replicas follow within seconds',
        tags,
        params: Path,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await database.transaction(async (tx) => {
        const ban = found(await liftBan(tx, id, actor.name), `ban ${id}`);
        const detail = { subject: ban.subject };
        await insertAudit(tx, { actor, action: 'ban.lifted', subject: id, detail });
      });
      await guard.refresh();
      return reply.status(204).send(null);
    },
  );
}

function showBan(ban: StoredBan, nowMs: number): BanResource {
  const { startedAt, until, liftedAt } = ban;
  return {
    ...ban,
    state: liftedAt !== null ? 'lifted' : until.getTime() <= nowMs ? 'over' : 'active',
    startedAt: startedAt.toISOString(),
    until: until.toISOString(),
    liftedAt: liftedAt?.toISOString() ?? null,
  };
}
