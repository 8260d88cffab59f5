/** Lists and lifts API bans. */
import { BanResource, PageOf, PageQuery, Strict, Uuid7 } from '@trustmonitor/protocol';
import { selectBan, selectBanPage, type StoredBan } from '../../manage/bans/bans-table.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import type { Guard } from '../http/defence/guard.ts';
import { lift } from '../../manage/bans/lift.ts';
import { paginate, BY_UUID } from '../http/pagination.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Uuid7 });

export function banRoutes(app: Router, { database, clock }: ApiContext, guard: Guard): void {
  const api = endpoints(app, 'bans');
  api.get('/v1/bans', {
    scope: 'bans:read',
    summary: 'List bans of addresses and tokens, newest first, including expired ones',
    querystring: PageQuery,
    response: { 200: PageOf(BanResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) =>
        (await selectBanPage(database, before, limit)).map((ban) => showBan(ban, clock())),
      ),
  });

  api.get('/v1/bans/:id', {
    scope: 'bans:read',
    summary: 'Show a ban',
    params: Path,
    response: { 200: BanResource },
    handler: async ({ params: { id } }) =>
      showBan(found(await selectBan(database, id), `ban ${id}`), clock()),
  });

  api.delete('/v1/bans/:id', {
    scope: 'bans:write',
    summary: 'Lift a ban; other replicas follow within seconds',
    params: Path,
    review: async ({ params: { id } }) => {
      const { subject } = found(await selectBan(database, id), `ban ${id}`);
      return describeAct('Lift', 'ban', `of ${subject}`, ['Its requests are accepted again.']);
    },
    handler: async ({ params: { id }, actor }) => {
      await lift(database, id, actor);
      await guard.run();
    },
  });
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
