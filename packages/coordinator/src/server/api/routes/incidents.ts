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
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import { SIGSTORE_MEDIA_TYPE, mediaTypeIn } from '@trustmonitor/evidence';
import type { FastifyInstance, FastifyReply } from 'fastify';
import Type from 'typebox';
import { incidentDocument } from '../../../evidence/document/content.ts';
import { bundleOf, foreignEvidenceOf, roundsOf } from '../../../evidence/evidence.ts';
import { selectProofLink } from '../../../evidence/proof-links-table.ts';
import { usersSentence } from '../../../alerts/users-sentence.ts';
import { selectAlert } from '../../../alerts/alerts-table.ts';
import { selectDeliveriesOf } from './deliveries-table.ts';
import { selectAcks, selectIncidentNotes } from '../../../alerts/incident-notes-table.ts';
import type { Queryable } from '../../../store/database.ts';
import {
  countIncidents,
  selectIncident,
  selectIncidentPage,
  selectRecords,
  type StoredIncident,
} from '../../../store/incidents.ts';
import { selectCosignedPlaces } from '../../../store/log.ts';
import { selectMonitor } from '../../../store/monitors.ts';
import { selectWarnings } from '../../../store/results.ts';
import { usersFindings } from '../../../traffic/users.ts';
import { cosignBundleOf } from '../../../evidence/sigstore/export.ts';
import type { ApiContext } from '../context.ts';
import { MonitorSelection, labelsOf } from '../monitor-selection.ts';
import { Instant, UUID7_CURSOR, instantOf, limitOf, pageOf, readCursor } from '../page.ts';
import { PDF_MEDIA_TYPE, sendPdf } from './send-pdf.ts';
import { showIncident, showIncidentDetail } from './show-incident.ts';

const tags = ['incidents'];
const READ = { scope: 'incidents:read' as const };
/** More than any incident has, unless a channel goes wrong for days. */
const MAX_DELIVERIES_SHOWN = 500;
const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(Type.Enum(['open', 'resolved'])),
  monitor: Type.Optional(Slug),
  from: Type.Optional(Instant('Opened at this time or later.')),
  to: Type.Optional(Instant('Opened before this time.')),
  group: MonitorSelection.group,
  label: MonitorSelection.label,
  q: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 200,
      description: "Part of the monitor's id or name, the target or the reason, in any case.",
    }),
  ),
  sort: Type.Optional(
    Type.Enum(['-openedAt', 'openedAt'], { description: 'Newest first, if not given.' }),
  ),
  ...TotalQuery,
});

const EvidenceQuery = Strict({
  format: Type.Optional(Type.Enum(['bundle', 'pdf', 'cosign', 'sigstore', 'tlog-proof'])),
});

/** Its bytes are signed for, so it is sent as it was built; its schema is the verifier's. */
const BUNDLE_RESPONSE = {
  description: 'The bundle file',
  content: {
    [BUNDLE_MEDIA_TYPE]: { schema: Type.Unknown() },
    [BUNDLE_MEDIA_TYPE_V2]: { schema: Type.Unknown() },
    [BUNDLE_MEDIA_TYPE_V3]: { schema: Type.Unknown() },
    [BUNDLE_MEDIA_TYPE_V4]: { schema: Type.Unknown() },
    [SIGSTORE_MEDIA_TYPE]: { schema: Type.Unknown() },
    [PDF_MEDIA_TYPE]: { schema: Type.Unknown() },
  },
};

export function incidentRoutes(app: FastifyInstance, context: ApiContext): void {
  readRoutes(app, context);
  evidenceRoute(app, context);
}

function readRoutes(instance: FastifyInstance, { database, settings }: ApiContext): void {
  const app = instance.withTypeProvider<TypeBoxTypeProvider>();

  app.get(
    '/v1/incidents',
    {
      config: READ,
      schema: {
        summary: 'Incidents, newest first',
        tags,
        querystring: ListQuery,
        response: { 200: PageOf(IncidentResource) },
      },
    },
    async ({ query }) => {
      const limit = limitOf(query);
      const filter = {
        state: query.state ?? null,
        monitor: query.monitor ?? null,
        from: instantOf(query.from, '/from'),
        to: instantOf(query.to, '/to'),
        group: query.group ?? null,
        labels: labelsOf(query.label),
        text: query.q ?? null,
      };
      const after = readCursor(query.cursor, UUID7_CURSOR);
      const place = { after, isOldestFirst: query.sort === 'openedAt' };
      const rows = await selectIncidentPage(database, filter, place, limit + 1);
      const ids = rows.map(({ id }) => id);
      const acks = await selectAcks(database, ids);
      const page = pageOf(
        rows,
        limit,
        ({ id }) => id,
        (row) => showIncident(row, acks.get(row.id)),
      );
      if (query.total !== true) return page;
      return { ...page, total: await countIncidents(database, filter) };
    },
  );

  app.get(
    '/v1/incidents/:id',
    {
      config: READ,
      schema: {
        summary: 'An incident with its signed records and its timeline',
        tags,
        params: Path,
        response: { 200: IncidentDetail },
      },
    },
    async ({ params }) => {
      const incident = await selectIncident(database, params.id);
      if (incident === null) throw noIncident(params.id);
      const records = await selectRecords(database, params.id);
      const digests = records.map(({ digest }) => digest);
      return showIncidentDetail(incident, {
        records,
        places: await selectCosignedPlaces(database, digests),
        notes: await selectIncidentNotes(database, [params.id]),
        deliveries: await selectDeliveriesOf(database, params.id, MAX_DELIVERIES_SHOWN),
        alert: await selectAlert(database, params.id),
        warnings: await selectWarnings(database, roundsOf(records)),
        proofLink: await selectProofLink(database, params.id),
        publicUrl: settings.publicUrl,
        users: await usersOf(database, incident),
      });
    },
  );
}

/** By the monitor as it is now. */
async function usersOf(
  db: Queryable,
  { monitor, openedAtMs, resolvedAtMs }: StoredIncident,
): Promise<string | null> {
  const stored = await selectMonitor(db, monitor);
  if (stored === null) return null;
  return usersSentence(await usersFindings(db, stored.definition, openedAtMs, resolvedAtMs));
}

function evidenceRoute(instance: FastifyInstance, context: ApiContext): void {
  const app = instance.withTypeProvider<TypeBoxTypeProvider>();
  const { database, keyRings } = context;

  app.get(
    '/v1/incidents/:id/evidence',
    {
      config: READ,
      schema: {
        summary: 'The evidence bundle: checked offline by `trustmonitor verify`',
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
      return reply
        .type(mediaTypeIn(bundle))
        .header('content-disposition', `attachment; filename="incident-${params.id}.json"`)
        .send(Buffer.from(bundle));
    },
  );
}

/** The newest record in a form that the tools of others read. */
async function sendForeign(
  reply: FastifyReply,
  incident: Uuid7,
  format: 'cosign' | 'sigstore' | 'tlog-proof',
  context: ApiContext,
): Promise<FastifyReply> {
  const evidence = await foreignEvidenceOf(context.database, incident, context);
  if (evidence === null) throw await noEvidence(context.database, incident);
  if (format === 'cosign') {
    return reply
      .type(SIGSTORE_MEDIA_TYPE)
      .send(Buffer.from(await cosignBundleOf(evidence.record, context)));
  }
  if (format === 'tlog-proof') {
    return reply.type('text/plain; charset=utf-8').send(Buffer.from(evidence.tlogProof));
  }
  return reply.type(SIGSTORE_MEDIA_TYPE).send(Buffer.from(JSON.stringify(evidence.sigstore)));
}

/** An incident without a record opened while the coordinator had no key to sign it with. */
export async function noEvidence(db: Queryable, id: Uuid7): Promise<TrustMonitorError> {
  if ((await selectIncident(db, id)) === null) return noIncident(id);
  return new TrustMonitorError('not_found', `incident ${id} has no signed record`, {
    hint: 'No report key was in force when it opened. `trustmonitor doctor` says whether one is.',
  });
}

function noIncident(id: string): TrustMonitorError {
  return new TrustMonitorError('not_found', `there is no incident ${id}`);
}
