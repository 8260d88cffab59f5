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
import { selectTrafficBanPage } from '../../../alerting/traffic/bans/bans-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate, BY_UUID } from '../../http/pagination.ts';
import { liftBan, requireBan } from '../../../alerting/traffic/bans/lift.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  service: Type.Optional(ServiceName),
  state: Type.Optional(
    Type.Enum(['open', 'ended'], { description: '`open`: neither expired nor lifted.' }),
  ),
});

export function trafficBanRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'traffic');
  api.get('/v1/traffic-bans', {
    scope: 'bans:read',
    summary: 'List banned clients of monitored services, newest first',
    querystring: ListQuery,
    response: { 200: PageOf(TrafficBanResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, (before, limit) => {
        const { service = null, state = null } = query;
        return selectTrafficBanPage(database, { service, state, before }, limit);
      }),
  });

  api.get('/v1/traffic-bans/:id', {
    scope: 'bans:read',
    summary: 'Get the ban of a client',
    params: Path,
    response: { 200: TrafficBanResource },
    handler: ({ params: { id } }) => requireBan(database, id),
  });

  api.delete('/v1/traffic-bans/:id', {
    scope: 'bans:write',
    summary: 'Lift the ban of a client; it is `lifting` until its agent confirms',
    params: Path,
    review: async ({ params: { id } }) => {
      const { client } = await requireBan(database, id);
      return describeAct('Lift', 'ban', `of ${client}`, ['Its requests reach the site again.']);
    },
    handler: ({ params: { id }, actor }) => liftBan(database, id, actor),
  });
}
