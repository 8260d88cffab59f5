/** Clients of monitored services that agents have banned. */
import {
  PageOf,
  PageQuery,
  ServiceName,
  Strict,
  TrafficBanResource,
  Uuid7,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { insertAudit } from '../../../store/audit.ts';
import type { Queryable } from '../../../store/database.ts';
import {
  requestLift,
  selectTrafficBan,
  selectTrafficBanPage,
} from '../../../traffic/bans/bans-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT, paginate, BY_UUID } from '../page.ts';
import { found } from '../../errors.ts';

const tags = ['traffic'];
const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  service: Type.Optional(ServiceName),
  state: Type.Optional(
    Type.Enum(['open', 'ended'], { description: '`open`: neither expired nor lifted.' }),
  ),
});

export function trafficBanRoutes(app: Router, { database }: ApiContext): void {
  app.get(
    '/v1/traffic-bans',
    {
      config: { scope: 'bans:read' },
      schema: {
        summary: 'List banned clients of monitored services, newest first',
        tags,
        querystring: ListQuery,
        response: { 200: PageOf(TrafficBanResource) },
      },
    },
    async ({ query }) => {
      const { service = null, state = null } = query;
      return paginate(query, BY_UUID, (before, limit) =>
        selectTrafficBanPage(database, { service, state, before }, limit),
      );
    },
  );

  app.get(
    '/v1/traffic-bans/:id',
    {
      config: { scope: 'bans:read' },
      schema: {
        summary: 'Get the ban of a client',
        tags,
        params: Path,
        response: { 200: TrafficBanResource },
      },
    },
    ({ params: { id } }) => requireBan(database, id),
  );

  app.delete(
    '/v1/traffic-bans/:id',
    {
      config: { scope: 'bans:write' },
      schema: {
        summary: 'Lift the ban of a client; it is `lifting` until its agent confirms',
        tags,
        params: Path,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await database.transaction(async (tx) => {
        await requireBan(tx, id);
        if (!(await requestLift(tx, id, actor.name))) return;
        await insertAudit(tx, { actor, action: 'traffic_ban.lift_requested', subject: id });
      });
      return reply.status(204).send(null);
    },
  );
}

async function requireBan(db: Queryable, id: Uuid7): Promise<TrafficBanResource> {
  return found(await selectTrafficBan(db, id), `ban ${id}`);
}
