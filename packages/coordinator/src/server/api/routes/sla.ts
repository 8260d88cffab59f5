/** A monitor's SLA: its credits, and the recipients of its monthly report. */
import {
  formatTimestamp,
  parserOf,
  Sla,
  SlaResource,
  Slug,
  Strict,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { selectReportDeliveries } from '../../../evidence/monthly/deliveries-table.ts';
import { firstReportFromMs } from '../../../evidence/monthly/months.ts';
import {
  deleteSla,
  selectSla,
  upsertSla,
  type StoredSla,
} from '../../../evidence/monthly/sla-table.ts';
import { selectReportedMonitor } from '../../../evidence/uptime/reports-table.ts';
import { digestOfState } from '../../../runtime/state-digest.ts';
import { insertAudit, type Actor } from '../../../store/audit.ts';
import type { Queryable } from '../../../store/database.ts';
import { selectMonitor } from '../../../store/monitors.ts';
import { requireScope } from '../access/auth.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT } from '../page.ts';
import { writtenBody } from '../written.ts';
import { notFound, requireEmailChannel } from '../../errors.ts';

const PATH = '/v1/monitors/:id/sla';
const tags = ['reports'];
const params = Strict({ id: Slug });
const DELIVERIES_SHOWN = 100;
/** A GET returns it only as `spec`. */
const FORMS = { complete: parserOf(Sla), fields: [], written: (sla: Sla) => sla };

export function slaRoutes(app: Router, context: ApiContext): void {
  const { database } = context;

  app.get(
    PATH,
    {
      config: { scope: 'monitors:read' },
      schema: {
        summary: "Show a monitor's SLA and the emails of its monthly reports",
        tags,
        params,
        response: { 200: SlaResource },
      },
    },
    ({ params: { id } }) => showSla(database, id),
  );

  app.put(
    PATH,
    {
      config: { scope: 'monitors:write' },
      preValidation: async (request) => {
        request.body = await writtenBody(request.body, FORMS, () => Promise.resolve(null));
      },
      schema: {
        summary: "Set a monitor's SLA: a signed report each month. `email` needs channels:write",
        tags,
        params,
        body: Sla,
        response: { 200: SlaResource },
      },
    },
    async (request) => {
      if (request.body.email !== undefined) requireScope(request, 'channels:write');
      await writeSla(context, request.params.id, request.body, request.actor);
      return showSla(database, request.params.id);
    },
  );

  app.delete(
    PATH,
    {
      config: { scope: 'monitors:write' },
      schema: {
        summary: "Delete a monitor's SLA; signed reports are kept",
        tags,
        params,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await database.transaction(async (tx) => {
        const before = digestOfState((await requireSla(tx, id)).definition);
        await deleteSla(tx, id);
        await insertAudit(tx, { actor, action: 'sla.deleted', subject: id, before });
      });
      return reply.status(204).send(null);
    },
  );
}

async function writeSla(
  { database, clock, settings }: ApiContext,
  id: string,
  sla: Sla,
  actor: Actor,
): Promise<void> {
  await database.transaction(async (tx) => {
    const known = (await selectMonitor(tx, id)) && (await selectReportedMonitor(tx, id));
    if (known === null) throw notFound(`monitor ${id}`);
    await requireEmailChannel(tx, sla.email?.channel, '/email/channel');
    const stored = await selectSla(tx, id);
    const [before, after] = [stored && digestOfState(stored.definition), digestOfState(sla)];
    if (before === after) return;
    const fromMs = firstReportFromMs({ ...known, ...settings.retention, nowMs: clock() });
    await upsertSla(tx, id, sla, fromMs);
    await insertAudit(tx, { actor, action: 'sla.updated', subject: id, before, after });
  });
}

async function requireSla(db: Queryable, id: string): Promise<StoredSla> {
  const stored = await selectSla(db, id);
  if (stored !== null) return stored;
  throw new TrustMonitorError('not_found', `${id} has no SLA`, {
    hint: `Set one: trustmonitor sla set ${id} --credit 99.9=10`,
  });
}

async function showSla(db: Queryable, id: string): Promise<SlaResource> {
  const { definition, next, error } = await requireSla(db, id);
  return {
    spec: definition,
    next: { from: formatTimestamp(next.fromMs), to: formatTimestamp(next.toMs), error },
    deliveries: await selectReportDeliveries(db, id, DELIVERIES_SHOWN),
  };
}
