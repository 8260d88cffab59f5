/** What a status page still shows of monitors that have left it. */
import { Slug, Strict, FormerMonitorList } from '@trustmonitor/protocol';
import { requireStatusPage } from '../../../publishing/status-pages/definitions/directory.ts';
import {
  listFormerMonitors,
  withdrawMonitor,
} from '../../../publishing/status-pages/former-monitors.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofPage } from './teams.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

export function formerMonitorRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const api = endpoints(app, 'status pages');

  api.get('/v1/status-pages/:id/former-monitors', {
    config: { isLong: true },
    scope: 'pages:read',
    teams: ofPage,
    summary: 'List the monitors that have left a status page, and whose past it still shows',
    params: Strict({ id: Slug }),
    response: { 200: FormerMonitorList },
    handler: async ({ params }) => {
      const { page } = await requireStatusPage(database, params.id);
      return { monitors: await listFormerMonitors(database, page, clock()) };
    },
  });

  api.delete('/v1/status-pages/:id/former-monitors/:monitor', {
    scope: 'pages:write',
    teams: ofPage,
    summary: 'Withdraw the incidents and maintenance of a former monitor from a status page',
    params: Strict({ id: Slug, monitor: Slug }),
    review: ({ params: { id, monitor } }) =>
      describeAct('Withdraw', 'incidents', `of ${monitor}`, [
        `They leave the status page ${id} with its maintenance, and links to them stop working.`,
      ]),
    handler: async ({ params, actor }) => {
      const { page } = await requireStatusPage(database, params.id);
      await withdrawMonitor(context, page, params.monitor, actor);
    },
  });
}
