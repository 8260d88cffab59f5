/** A monitor's SLA: its credits, and the recipients of its monthly report. */
import { formatTimestamp, Sla, SlaResource, Slug, Strict } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { selectReportDeliveries } from '../../../publishing/sla/deliveries-table.ts';
import {
  removeSla,
  requireSla,
  writeSla,
  type EmailGuard,
} from '../../../publishing/sla/change-sla.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { reachFor, requireScope } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { acceptSpec } from '../../http/written.ts';
import { ofMonitor } from '../../http/access/teams.ts';

const PATH = '/v1/monitors/:id/sla';
const params = Strict({ id: Slug });
const DELIVERIES_SHOWN = 100;

export function slaRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'reports');
  const { database } = context;

  api.get(PATH, {
    config: { absentStatus: 404 },
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: "Show a monitor's SLA and the emails of its monthly reports",
    params,
    response: { 200: SlaResource },
    handler: ({ params: { id } }) => showSla(database, id),
  });

  api.put(PATH, {
    scope: 'monitors:write',
    teams: ofMonitor,
    summary: "Set a monitor's SLA: a signed report each month. `email` needs channels:write",
    params,
    body: Sla,
    response: { 200: SlaResource },
    preValidation: acceptSpec,
    handler: async (request) => {
      await writeSla(context, request.params.id, request.body, request.actor, guardOf(request));
      return showSla(database, request.params.id);
    },
  });

  api.delete(PATH, {
    scope: 'monitors:write',
    teams: ofMonitor,
    summary: "Delete a monitor's SLA; signed reports are kept",
    params,
    handler: (request) => removeSla(database, request.params.id, request.actor, guardOf(request)),
  });
}

/** Ending the emails also needs a role for everything, since a team could not set them again. */
function guardOf(request: Pick<FastifyRequest, 'token' | 'permission'>): EmailGuard {
  return (email) => {
    if (email !== undefined || reachFor(request, 'monitors:write').isLimited) {
      requireScope(request, 'channels:write');
    }
  };
}

async function showSla(db: Queryable, id: string): Promise<SlaResource> {
  const { definition, next, error } = await requireSla(db, id);
  return {
    spec: definition,
    next: { from: formatTimestamp(next.fromMs), to: formatTimestamp(next.toMs), error },
    deliveries: await selectReportDeliveries(db, id, DELIVERIES_SHOWN),
  };
}
