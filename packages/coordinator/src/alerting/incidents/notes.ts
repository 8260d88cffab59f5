/** Acknowledges an incident, or adds a note: one transaction each, with its audit entry and events. */
import { TrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import { hasAckLapsed, insertAlertEvents } from '../messages/alerts-table.ts';
import { acknowledgedMessageOf } from '../messages/announce.ts';
import { storedFacts } from '../messages/facts.ts';
import {
  insertIncidentNote,
  selectAcks,
  type IncidentNote,
} from '../../platform/store/incident-notes-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncident, type StoredIncident } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';

/** Returns the first acknowledgement. Throws `not_found`. */
export function acknowledge(
  database: Database,
  apiUrl: string,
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
      await notifyOfAck(tx, stored, acknowledgement, apiUrl);
    }
    if (added !== null) await emitUpdate(tx, stored, added);
    const first = added ?? (await selectAcks(tx, [incident])).get(incident);
    if (first === undefined) throw new TrustMonitorError('internal', 'an acknowledgement is gone');
    return first;
  });
}

/** Throws `not_found`. */
export function addNote(database: Database, note: Omit<Addition, 'kind'>): Promise<IncidentNote> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, note.incident), `incident ${note.incident}`);
    const written = await add(tx, { ...note, kind: 'note' });
    if (written === null) throw new TrustMonitorError('internal', 'a note was not written');
    await emitUpdate(tx, stored, written);
    return written;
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
