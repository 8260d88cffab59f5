/** A monitor's SLA: its credits, and the recipients of its monthly report. */
import {
  formatTimestamp,
  isPush,
  type SlaResource,
  SlaRetention,
  Slug,
  Strict,
  SLA_KIND,
} from '@trustmonitor/protocol';
import { estimateSlaRetention } from '../../../history/retention/kept-results.ts';
import { selectReportDeliveries } from '../../../publishing/sla/deliveries-table.ts';
import { noSla, SLAS } from '../../../publishing/sla/change-sla.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { selectMonitor } from '../../../platform/store/monitors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofMonitor } from '../../http/access/teams.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import type { StoredSla } from '../../../publishing/reports/sla-table.ts';

const DELIVERIES_SHOWN = 100;

export function slaRoutes(app: Router, context: ApiContext): void {
  new ResourceRoutes(endpoints(app, 'reports'), context, {
    kind: SLA_KIND,
    storage: SLAS,
    guard: ofMonitor,
    // Ending it deletes results, so it is not ended by a client that does not know it.
    prepare: ({ keepResults, ...sla }, id, stored) => ({
      id,
      sla: (keepResults ?? stored?.definition.keepResults) ? { ...sla, keepResults: true } : sla,
    }),
    show: (stored, _request, db) => showSla(db, stored),
    notes: {
      write: 'It gets a signed report each month. `email` needs `channels:write`.',
      delete: 'Signed reports are kept.',
    },
    missing: noSla,
  })
    .addGet({ config: { absentStatus: 404 } })
    .addWrites();

  endpoints(app, 'reports').get('/v1/monitors/:id/sla/retention', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: "Show how long an SLA's `keepResults` keeps results, and the disk space for that",
    params: Strict({ id: Slug }),
    response: { 200: SlaRetention },
    handler: async ({ params: { id } }) => {
      const { database, keyRings, settings } = context;
      if ((await selectMonitor(database, id)) === null) throw notFound(`monitor ${id}`);
      const voters = keyRings.ring.voters().filter((voter) => !isPush(voter));
      const regions = new Set(voters.map(({ region }) => region)).size;
      return estimateSlaRetention(database, settings.retention, { agents: voters.length, regions });
    },
  });
}

async function showSla(
  db: Queryable,
  { monitor: id, definition, next, error }: StoredSla,
): Promise<SlaResource> {
  return {
    spec: definition,
    next: { from: formatTimestamp(next.fromMs), to: formatTimestamp(next.toMs), error },
    deliveries: await selectReportDeliveries(db, id, DELIVERIES_SHOWN),
  };
}
