/** A monitor's SLA: its credits, and the recipients of its monthly report. */
import { formatTimestamp, Sla, SlaResource } from '@trustmonitor/protocol';
import { selectReportDeliveries } from '../../../publishing/sla/deliveries-table.ts';
import { noSla, SLAS } from '../../../publishing/sla/change-sla.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofMonitor } from '../../http/access/teams.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import type { StoredSla } from '../../../publishing/reports/sla-table.ts';

const DELIVERIES_SHOWN = 100;

export function slaRoutes(app: Router, context: ApiContext): void {
  new ResourceRoutes(endpoints(app, 'reports'), context, {
    kind: {
      singular: 'SLA of a monitor',
      plural: 'SLAs',
      path: '/v1/monitors/:id/sla',
      isSingle: true,
      ownership: 'none',
      scopes: { read: 'monitors:read', write: 'monitors:write' },
      input: Sla,
      shown: SlaResource,
      written: (sla: Sla) => sla,
    },
    storage: SLAS,
    guard: ofMonitor,
    prepare: (sla, id) => ({ id, sla }),
    show: (stored, _request, db) => showSla(db, stored),
    notes: {
      write: 'It gets a signed report each month. `email` needs `channels:write`.',
      delete: 'Signed reports are kept.',
    },
    missing: noSla,
  })
    .addGet({ config: { absentStatus: 404 } })
    .addWrites();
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
