/** Actions on an incident: acknowledge, escalate, add a note, resolve manually. */
import {
  Escalated,
  IncidentAckInput,
  IncidentResolveInput,
  IncidentNoteInput,
  IncidentNoteResource,
  IncidentResource,
  Strict,
  Uuid7,
  readAckInput,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { listOpenPeers } from '../../../alerting/incidents/group-members.ts';
import type { IncidentNote } from '../../../platform/store/incident-notes-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { acknowledge, addNote, unacknowledge } from '../../../alerting/incidents/notes.ts';
import { resolveByHand } from '../../../alerting/incidents/resolve.ts';
import { ESCALATE_SUMMARY, escalateByHand } from '../alerts/escalate.ts';
import { guardInMemoryToo, orInMemory } from '../alerts/in-memory.ts';
import { selectContinuation } from '../../../alerting/messages/carried-table.ts';
import { loadIncident, showUntil } from './show.ts';
import { ofIncident, ofOutage, redactorFor } from './limits.ts';
import { reachIn } from '../../http/access/teams.ts';

const Path = Strict({ id: Uuid7 });
/** Not strict, because earlier releases ignored every parameter here. */
const GroupQuery = Type.Object({
  group: Type.Optional(
    Type.Boolean({ description: 'Also the other open incidents of its group.' }),
  ),
});

export function incidentAckRoutes(
  app: Router,
  { database, alertsInMemory: memory, settings, clock }: ApiContext,
): void {
  const api = endpoints(app, 'incidents');

  api.post('/v1/incidents/:id/ack', {
    scope: 'incidents:write',
    teams: guardInMemoryToo(memory, 'incident', ofOutage),
    config: { outlivesDatabase: true },
    summary:
      'Acknowledge an incident until it gets worse, or `for` (default: the `ackTimeout` of its route) ' +
      'has passed. Only an acknowledgement with `for` replaces another',
    params: Path,
    body: IncidentAckInput,
    response: { 200: IncidentNoteResource },
    handler: async (asked) => {
      const {
        params: { id },
        body,
        actor,
      } = asked;
      const request = { id, ...readAckInput(body), actor, atMs: clock() };
      const group = body.group === true ? reachIn(asked) : undefined;
      const ack = await orInMemory(memory, id, {
        async stored() {
          const incident = (await selectContinuation(database, id)) ?? id;
          const peers = group && (await listOpenPeers(database, incident, group));
          const note = await acknowledge(
            database,
            { ...request, id: incident, peers },
            settings.publicUrl,
          );
          await memory?.catchUp();
          return note;
        },
        remembered: (alerts) => alerts.acknowledgeIncident(request, group),
      });
      return showNote(ack);
    },
  });

  api.delete('/v1/incidents/:id/ack', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: 'Unacknowledge an incident, which starts its escalation again',
    params: Path,
    querystring: GroupQuery,
    handler: async (request) => {
      const { params, query, actor } = request;
      const peers =
        query.group === true ? await listOpenPeers(database, params.id, reachIn(request)) : [];
      await unacknowledge(database, { ...params, peers, actor });
    },
  });
}

export function incidentActionRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'incidents');

  api.post('/v1/incidents/:id/escalate', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: `Pass an incident on ${ESCALATE_SUMMARY}`,
    params: Path,
    querystring: GroupQuery,
    response: { 200: Escalated },
    handler: async (request) => {
      const { params, query, actor } = request;
      const peers =
        query.group === true ? await listOpenPeers(database, params.id, reachIn(request)) : [];
      return escalateByHand(context, {
        kind: 'incident',
        ...params,
        peers,
        actor,
        reach: reachIn(request),
      });
    },
  });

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
    handler: async (request) => {
      const { id } = request.params;
      const closed = await resolveByHand(context, id, request.body.reason, request.actor);
      const redact = await redactorFor(database, reachIn(request));
      return loadIncident(database, redact(closed), context.clock(), reachIn(request));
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
