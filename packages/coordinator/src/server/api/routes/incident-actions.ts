/** Actions on an incident: acknowledge, add a note, resolve manually. */
import {
  IncidentAckInput,
  IncidentResolveInput,
  IncidentNoteInput,
  IncidentNoteResource,
  IncidentResource,
  Strict,
  TrustMonitorError,
  Uuid7,
} from '@trustmonitor/protocol';
import { storedFacts } from '../../../alerts/facts.ts';
import { acknowledgedMessageOf } from '../../../alerts/announce.ts';
import { digestOfState } from '../../../runtime/state-digest.ts';
import { hasAckLapsed, insertAlertEvents } from '../../../alerts/alerts-table.ts';
import { insertAudit, type Actor } from '../../../store/audit.ts';
import type { Queryable } from '../../../store/database.ts';
import { insertEvents } from '../../../store/events.ts';
import {
  insertIncidentNote,
  selectAcks,
  type IncidentNote,
} from '../../../alerts/incident-notes-table.ts';
import { lockIncident, selectIncident, type StoredIncident } from '../../../store/incidents.ts';
import { selectMonitor } from '../../../store/monitors.ts';
import type { ApiContext, Router } from '../context.ts';
import { endpoints } from '../endpoints.ts';
import { changeSigned } from '../signed-change.ts';
import { showIncident } from './show-incident.ts';
import { found } from '../../errors.ts';

const Path = Strict({ id: Uuid7 });

export function incidentActionRoutes(app: Router, context: ApiContext): void {
  const { database, reportKey } = context;
  const api = endpoints(app, 'incidents');

  api.post('/v1/incidents/:id/ack', {
    scope: 'incidents:write',
    summary:
      'Acknowledge an incident; the first acknowledgement wins. If it gets worse, it can be ' +
      'acknowledged again',
    params: Path,
    body: IncidentAckInput,
    response: { 200: IncidentNoteResource },
    handler: async ({ params, body, actor }) =>
      showNote(await acknowledge(context, params.id, body.note ?? null, actor)),
  });

  api.post('/v1/incidents/:id/notes', {
    scope: 'incidents:write',
    summary: 'Add an internal note or a public update to an incident',
    params: Path,
    body: IncidentNoteInput,
    response: { 201: IncidentNoteResource },
    handler: async ({ params: { id: incident }, body, actor }, reply) => {
      const { note, public: isPublic = false } = body;
      const added = await database.transaction(async (tx) => {
        const stored = found(await lockIncident(tx, incident), `incident ${incident}`);
        const written = await add(tx, { incident, kind: 'note', note, isPublic, actor });
        if (written === null) throw new TrustMonitorError('internal', 'a note was not written');
        await emitUpdate(tx, stored, written);
        return written;
      });
      return reply.status(201).send(showNote(added));
    },
  });

  api.post('/v1/incidents/:id/resolve', {
    scope: 'incidents:write',
    summary:
      'Resolve an incident manually; the reason becomes part of the signed record. A monitor ' +
      'that still fails opens another',
    params: Path,
    body: IncidentResolveInput,
    response: { 200: IncidentResource },
    handler: async ({ params: { id }, body: { reason }, actor }) => {
      // Refuse the action if it cannot be signed.
      reportKey.inForce();
      await changeSigned(context, actor, (_tx, { closings }) =>
        closings.add(id, { by: 'hand', reason }),
      );
      const closed = found(await selectIncident(database, id), `incident ${id}`);
      return showIncident(closed, (await selectAcks(database, [id])).get(id));
    },
  });
}

function acknowledge(
  { database, settings }: ApiContext,
  incident: Uuid7,
  note: string | null,
  actor: Actor,
): Promise<IncidentNote> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, incident), `incident ${incident}`);
    const addition = { incident, kind: 'ack', note, isPublic: false, actor } as const;
    const added = await add(tx, addition);
    const isAgain = added === null && (await hasAckLapsed(tx, incident));
    if (isAgain) await audit(tx, addition);
    if (stored.resolvedAtMs === null && (added !== null || isAgain)) {
      const acknowledgement = added ?? { actor: actor.name, at: new Date(), note };
      await notifyOfAck(tx, stored, acknowledgement, settings.publicUrl);
    }
    if (added !== null) await emitUpdate(tx, stored, added);
    const first = added ?? (await selectAcks(tx, [incident])).get(incident);
    if (first === undefined) throw new TrustMonitorError('internal', 'an acknowledgement is gone');
    return first;
  });
}

interface Addition {
  readonly incident: Uuid7;
  readonly kind: IncidentNote['kind'];
  readonly note: string | null;
  readonly isPublic: boolean;
  readonly actor: Actor;
}

/** Null for a second acknowledgement. */
async function add(tx: Queryable, addition: Addition): Promise<IncidentNote | null> {
  const { actor, ...written } = addition;
  const added = await insertIncidentNote(tx, { ...written, actor: actor.name });
  if (added !== null) await audit(tx, addition);
  return added;
}

async function emitUpdate(
  tx: Queryable,
  { id: incident, monitor, verdict }: StoredIncident,
  added: IncidentNote,
): Promise<void> {
  const at = added.at.toISOString();
  await insertEvents(tx, [{ type: 'incident.updated', at, incident, monitor, verdict }]);
}

async function audit(
  tx: Queryable,
  { incident, kind, note, isPublic, actor }: Addition,
): Promise<void> {
  await insertAudit(tx, {
    actor,
    action: kind === 'ack' ? 'incident.acknowledged' : 'incident.noted',
    subject: incident,
    after: digestOfState({ kind, note, ...(isPublic ? { public: true } : {}) }),
  });
}

/** Stops reminders and escalation, and informs the channels already notified. */
async function notifyOfAck(
  tx: Queryable,
  incident: StoredIncident,
  ack: Pick<IncidentNote, 'actor' | 'at' | 'note'>,
  apiUrl: string,
): Promise<void> {
  const definition = (await selectMonitor(tx, incident.monitor))?.definition ?? null;
  const runbook = definition?.runbook ?? null;
  const message = acknowledgedMessageOf(incident, ack, { apiUrl, runbook });
  const facts = storedFacts(incident, definition);
  await insertAlertEvents(tx, [{ step: 'acknowledged', facts, message }]);
}

function showNote({ id, kind, actor, at, note, isPublic }: IncidentNote): IncidentNoteResource {
  return { id, kind, actor, at: at.toISOString(), note, public: isPublic };
}
