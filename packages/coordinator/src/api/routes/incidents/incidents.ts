/** Incidents, their signed records, and the evidence file. */
import {
  IncidentDetail,
  IncidentResource,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TotalQuery,
  Uuid7,
  BUNDLE_MEDIA_TYPES,
} from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { selectOperator } from '../../../platform/store/operator.ts';
import { incidentDocument } from '../../../publishing/documents/content.ts';
import { bundleOf, foreignEvidenceOf } from '../../../history/evidence/evidence.ts';
import {
  countIncidents,
  selectIncident,
  selectIncidentPage,
} from '../../../platform/store/incidents.ts';
import { cosignBundleOf } from '../../../history/evidence/sigstore/export.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { MonitorSelection, labelsOf } from '../../http/monitor-selection.ts';
import { paginate, BY_UUID, TimeRange, timeRangeOf } from '../../http/pagination.ts';
import {
  sendPdf,
  evidenceResponse,
  sendBundle,
  sendSigstore,
  SMALL_QUERY,
} from '../evidence/send-evidence.ts';
import { noEvidence } from '../../../alerting/incidents/no-evidence.ts';
import { loadIncidents, loadIncidentDetail } from './show.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { reachIn } from '../../http/access/teams.ts';
import { ofIncident, redactAlerts, redactTimeline, redactorFor } from './limits.ts';
import { withChannelNames } from '../../../recipients/on-call/people.ts';
import { prepareOwn } from '../../../history/evidence/verify-own.ts';
import { requireShareable } from '../../../publishing/reports/other-clients.ts';

const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(Type.Enum(['open', 'resolved'])),
  monitor: Type.Optional(Slug),
  ...TimeRange('Opened'),
  group: MonitorSelection.group,
  label: MonitorSelection.label,
  q: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 200,
      description: "A case-insensitive substring of the monitor's id or name, target or reason.",
    }),
  ),
  sort: Type.Optional(
    Type.Enum(['-openedAt', 'openedAt'], { description: 'Default: newest first.' }),
  ),
  grouped: Type.Optional(
    Type.Boolean({ description: 'Only one incident of each incident group.' }),
  ),
  ...TotalQuery,
});

const EvidenceQuery = Strict({
  format: Type.Optional(Type.Enum(['bundle', 'pdf', 'cosign', 'sigstore', 'tlog-proof'])),
  ...SMALL_QUERY,
});

export function incidentRoutes(app: Router, context: ApiContext): void {
  const { database, keyRings } = context;
  const api = endpoints(app, 'incidents');

  api.get('/v1/incidents', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List incidents, newest first',
    querystring: ListQuery,
    response: { 200: PageOf(IncidentResource) },
    handler: async (request) => {
      const [{ query }, reach] = [request, reachIn(request)];
      const redact = await redactorFor(database, reach);
      const filter = {
        state: query.state ?? null,
        monitor: query.monitor ?? null,
        ...timeRangeOf(query),
        group: query.group ?? null,
        labels: labelsOf(query.label),
        text: query.q ?? null,
        isGrouped: query.grouped === true,
        among: await reach.ids(database),
      };
      const page = await paginate(query, BY_UUID, async (after, limit) => {
        const place = { after, isOldestFirst: query.sort === 'openedAt' };
        const rows = await selectIncidentPage(database, filter, place, limit);
        return loadIncidents(database, rows.map(redact), context.clock(), reach);
      });
      if (query.total !== true) return page;
      return { ...page, total: await countIncidents(database, filter) };
    },
  });

  api.get('/v1/incidents/:id', {
    scope: 'incidents:read',
    teams: ofIncident,
    summary: 'Show an incident with its signed records and timeline',
    params: Path,
    response: { 200: IncidentDetail },
    handler: async (request) => {
      const [{ id }, reach] = [request.params, reachIn(request)];
      const redact = await redactorFor(database, reach);
      const incident = found(await selectIncident(database, id), `incident ${id}`);
      const { alerts, ...detail } = await loadIncidentDetail(context, redact(incident), reach);
      return {
        ...detail,
        alerts: await withChannelNames(database, await redactAlerts(database, reach, alerts)),
        timeline: await withChannelNames(database, redactTimeline(reach, detail.timeline)),
      };
    },
  });

  api.get('/v1/incidents/:id/evidence', {
    scope: 'incidents:read',
    teams: ofIncident,
    summary: 'Download the evidence file, which `trustmonitor verify` checks offline',
    params: Path,
    querystring: EvidenceQuery,
    response: { 200: evidenceResponse('The evidence file', BUNDLE_MEDIA_TYPES) },
    handler: async ({ params, query }, reply) => {
      const { format = 'bundle' } = query;
      if (format !== 'bundle' && format !== 'pdf')
        return sendForeign(reply, params.id, format, context);
      const bundle = await bundleOf(database, params.id, keyRings);
      if (bundle === null) throw await noEvidence(database, params.id);
      if (format === 'pdf') return sendDocument(reply, params.id, bundle, context);
      return sendBundle(reply, bundle, `incident-${params.id}`, keyRings.root);
    },
  });
}

async function sendDocument(
  reply: FastifyReply,
  incident: Uuid7,
  bundle: Uint8Array,
  { database, keyRings, settings, clock }: ApiContext,
): Promise<FastifyReply> {
  await requireShareable(database, incident, clock());
  await prepareOwn(bundle, keyRings.root);
  const name = (await selectIncident(database, incident))?.summary.monitorName;
  const operator = await selectOperator(database);
  return sendPdf(
    reply,
    incidentDocument(bundle, keyRings.root, settings.publicUrl, name, operator),
  );
}

/** Sends the newest record in a format for third-party tools. */
async function sendForeign(
  reply: FastifyReply,
  incident: Uuid7,
  format: 'cosign' | 'sigstore' | 'tlog-proof',
  context: ApiContext,
): Promise<FastifyReply> {
  const evidence = await foreignEvidenceOf(context.database, incident, context);
  if (evidence === null) throw await noEvidence(context.database, incident);
  if (format === 'cosign')
    return sendSigstore(reply, await cosignBundleOf(evidence.record, context));
  if (format === 'tlog-proof') {
    return reply.type('text/plain; charset=utf-8').send(Buffer.from(evidence.tlogProof));
  }
  return sendSigstore(reply, JSON.stringify(evidence.sigstore));
}
