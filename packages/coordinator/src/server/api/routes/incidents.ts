/** Incidents, their signed records, and the evidence file. */
import {
  BUNDLE_MEDIA_TYPE,
  BUNDLE_MEDIA_TYPE_V2,
  BUNDLE_MEDIA_TYPE_V3,
  BUNDLE_MEDIA_TYPE_V4,
  IncidentDetail,
  IncidentResource,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TotalQuery,
  TrustMonitorError,
  Uuid7,
} from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { incidentDocument } from '../../../evidence/document/content.ts';
import { bundleOf, foreignEvidenceOf } from '../../../evidence/evidence.ts';
import { selectAcks } from '../../../alerts/incident-notes-table.ts';
import type { Queryable } from '../../../store/database.ts';
import { countIncidents, selectIncident, selectIncidentPage } from '../../../store/incidents.ts';
import { cosignBundleOf } from '../../../evidence/sigstore/export.ts';
import type { ApiContext, Router } from '../context.ts';
import { MonitorSelection, labelsOf } from '../monitor-selection.ts';
import { paginate, BY_UUID, TimeRange, timeRangeOf } from '../page.ts';
import { sendPdf, evidenceResponse, sendBundle, sendSigstore } from './send-evidence.ts';
import { showIncident, loadIncidentDetail } from './show-incident.ts';
import { notFound, found } from '../../errors.ts';

const tags = ['incidents'];
const READ = { scope: 'incidents:read' as const };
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
  ...TotalQuery,
});

const EvidenceQuery = Strict({
  format: Type.Optional(Type.Enum(['bundle', 'pdf', 'cosign', 'sigstore', 'tlog-proof'])),
});

const BUNDLE_RESPONSE = evidenceResponse('The bundle file', [
  BUNDLE_MEDIA_TYPE,
  BUNDLE_MEDIA_TYPE_V2,
  BUNDLE_MEDIA_TYPE_V3,
  BUNDLE_MEDIA_TYPE_V4,
]);

export function incidentRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  evidenceRoute(app, context);
}

function readRoutes(app: Router, { database, settings }: ApiContext): void {
  app.get(
    '/v1/incidents',
    {
      config: READ,
      schema: {
        summary: 'List incidents, newest first',
        tags,
        querystring: ListQuery,
        response: { 200: PageOf(IncidentResource) },
      },
    },
    async ({ query }) => {
      const filter = {
        state: query.state ?? null,
        monitor: query.monitor ?? null,
        ...timeRangeOf(query),
        group: query.group ?? null,
        labels: labelsOf(query.label),
        text: query.q ?? null,
      };
      const page = await paginate(query, BY_UUID, async (after, limit) => {
        const place = { after, isOldestFirst: query.sort === 'openedAt' };
        const rows = await selectIncidentPage(database, filter, place, limit);
        const ids = rows.map(({ id }) => id);
        const acks = await selectAcks(database, ids);
        return rows.map((row) => showIncident(row, acks.get(row.id)));
      });
      if (query.total !== true) return page;
      return { ...page, total: await countIncidents(database, filter) };
    },
  );

  app.get(
    '/v1/incidents/:id',
    {
      config: READ,
      schema: {
        summary: 'Show an incident with its signed records and timeline',
        tags,
        params: Path,
        response: { 200: IncidentDetail },
      },
    },
    async ({ params: { id } }) => {
      const incident = found(await selectIncident(database, id), `incident ${id}`);
      return loadIncidentDetail(database, incident, settings.publicUrl);
    },
  );
}

function evidenceRoute(app: Router, context: ApiContext): void {
  const { database, keyRings } = context;

  app.get(
    '/v1/incidents/:id/evidence',
    {
      config: READ,
      schema: {
        summary: 'Download the evidence bundle, which `trustmonitor verify` checks offline',
        tags,
        params: Path,
        querystring: EvidenceQuery,
        response: { 200: BUNDLE_RESPONSE },
      },
    },
    async ({ params, query }, reply) => {
      const { format = 'bundle' } = query;
      if (format !== 'bundle' && format !== 'pdf') {
        return sendForeign(reply, params.id, format, context);
      }
      const bundle = await bundleOf(database, params.id, keyRings);
      if (bundle === null) throw await noEvidence(database, params.id);
      if (format === 'pdf') return sendPdf(reply, incidentDocument(bundle, keyRings.root));
      return sendBundle(reply, bundle, `incident-${params.id}`);
    },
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

/** An incident has no record if it opened while the coordinator had no signing key. */
export async function noEvidence(db: Queryable, id: Uuid7): Promise<TrustMonitorError> {
  if ((await selectIncident(db, id)) === null) return notFound(`incident ${id}`);
  return new TrustMonitorError('not_found', `incident ${id} has no signed record`, {
    hint: 'No report key was valid when it opened. `trustmonitor doctor` checks the current one.',
  });
}
