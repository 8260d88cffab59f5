/** Actions on an incident: acknowledge, escalate, add a note, resolve manually, correct. */
import {
  Escalated,
  IncidentAckInput,
  IncidentResolveInput,
  IncidentNoteInput,
  IncidentNoteResource,
  IncidentResource,
  Strict,
  Uuid7,
  isTrustMonitorError,
  CorrectionInput,
  CorrectionList,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import type { IncidentNote } from '../../../platform/store/incident-notes-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { addNote, findOrAddAck } from '../../../alerting/incidents/notes.ts';
import { resolveByHand } from '../../../alerting/incidents/resolve.ts';
import { DEPRECATED_ANSWERING, Answers, ESCALATE_SUMMARY } from '../answer-alerts.ts';
import { loadIncident, showUntil } from './show.ts';
import { ofIncident, redactorFor } from './limits.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { FastifyRequest } from 'fastify';
import type { Alert, AlertStore } from '../../../notifying/alerts/alert.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { correctOutage } from '../../../alerting/incidents/correct-outage.ts';
import { afterCommit } from '../../../platform/store/held-commit.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Uuid7 });
/** Not strict, because earlier releases ignored every parameter here. */
const GroupQuery = Type.Object({
  group: Type.Optional(
    Type.Boolean({ description: 'Also the other open incidents of its group.' }),
  ),
});

export function incidentAckRoutes(app: Router, context: ApiContext): void {
  const { database, alertsInMemory: memory } = context;
  const [api, answers] = [endpoints(app, 'incidents'), new Answers(context, 'incident')];

  api.post('/v1/incidents/:id/ack', {
    ...DEPRECATED_ANSWERING,
    summary:
      'Acknowledge an incident until it gets worse, or `for` (default: the `ackTimeout` of its route) ' +
      'has passed. Only an acknowledgement with `for` replaces another',
    params: Path,
    body: IncidentAckInput,
    response: { 200: IncidentNoteResource },
    handler(request) {
      const { params, body, actor } = request;
      const note = body.note ?? null;
      const loadNote = async (id: Uuid7) =>
        showNote(await findOrAddAck(database, id, { actor, note }));
      const showAck = async (
        { id, ack }: Alert,
        store: AlertStore,
      ): Promise<IncidentNoteResource> => {
        if (store !== memory) return loadNote(id);
        // The note gets its own id when it is stored.
        const { by, name: _, ...words } = found(ack, `open incident ${id}`);
        return { ...words, id, kind: 'ack', actor: by, public: false };
      };
      return answers
        .acknowledge(request, body, showAck)
        .catch(ifOnlyStored(request, database, () => loadNote(params.id)));
    },
  });

  api.delete('/v1/incidents/:id/ack', {
    ...DEPRECATED_ANSWERING,
    summary: 'Unacknowledge an incident, which starts its escalation again',
    params: Path,
    querystring: GroupQuery,
    review: (request) => answers.reviewUnacknowledging(request),
    handler: (request) =>
      answers
        .unacknowledge(request, request.query.group)
        .catch(ifOnlyStored(request, database, () => undefined)),
  });

  api.post('/v1/incidents/:id/escalate', {
    ...DEPRECATED_ANSWERING,
    summary: `Pass an incident on ${ESCALATE_SUMMARY}`,
    params: Path,
    querystring: GroupQuery,
    response: { 200: Escalated },
    handler: (request) => answers.escalate(request, request.query.group),
  });
}

/** An incident is kept longer than its alert. */
function ifOnlyStored<T>(request: FastifyRequest, db: Queryable, instead: () => T | Promise<T>) {
  return async (error: unknown): Promise<T> => {
    if (!isTrustMonitorError(error, 'not_found')) throw error;
    await ofIncident(request, reachIn(request), db).catch(() => Promise.reject(error));
    return instead();
  };
}

export function incidentActionRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'incidents');

  api.post('/v1/incidents/:id/notes', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: 'Add an internal note or a public update to an incident',
    params: Path,
    body: IncidentNoteInput,
    response: { 201: IncidentNoteResource },
    handler: async ({ params: { id: incident }, body, actor }, reply) => {
      const { note, public: isPublic = false } = body;
      const added = await addNote(database, { incident, note, isPublic, actor });
      return reply.status(201).send(showNote(added));
    },
  });

  api.post('/v1/incidents/:id/resolve', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary:
      'Resolve an incident manually; the reason becomes part of the signed record. A monitor ' +
      'that still fails opens another',
    params: Path,
    body: IncidentResolveInput,
    response: { 200: IncidentResource },
    review: () =>
      describeAct('Resolve', 'incident', null, [
        'Its notifications end, and your reason becomes part of its signed record.',
        'If the monitor still fails, another incident opens.',
      ]),
    handler: async (request) => {
      const { id } = request.params;
      const closed = await resolveByHand(context, id, request.body.reason, request.actor);
      const redact = await redactorFor(database, reachIn(request));
      return loadIncident(database, redact(closed), context.clock(), reachIn(request));
    },
  });

  api.post('/v1/incidents/:id/corrections', {
    // It changes uptime, which a responder cannot.
    scope: 'monitors:write',
    teams: ofIncident,
    summary:
      'Mark an outage that is over as a false alarm or as planned work, or undo that. Status pages and SLOs follow; credits do not',
    params: Path,
    body: CorrectionInput,
    response: { 200: CorrectionList },
    handler: async ({ params, body, actor }) => {
      const corrections = await correctOutage(context, params.id, body, actor);
      await afterCommit(() => (context.directory.generation += 1));
      return { corrections };
    },
  });
}

function showNote({
  id,
  kind,
  actor,
  at,
  note,
  isPublic,
  until,
}: IncidentNote): IncidentNoteResource {
  return {
    id,
    kind: kind === 'note' ? kind : 'ack',
    actor,
    at: at.toISOString(),
    note,
    public: isPublic,
    ...showUntil(until),
  };
}
