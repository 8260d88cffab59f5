/** Adds notes to incidents, with their audit entries and events. */
import type { LiveEvent, Uuid7 } from '@trustmonitor/protocol';
import {
  insertIncidentNotes,
  retireAck,
  selectAcks,
  type IncidentNote,
} from '../../platform/store/incident-notes-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudits, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncident, type StoredIncident } from '../../platform/store/incidents.ts';

/** Its acknowledgement. One without an open alert, as when it is resolved, only gets the note. Throws `not_found`. */
export function findOrAddAck(
  database: Database,
  id: Uuid7,
  ack: Pick<Addition, 'actor' | 'note'>,
): Promise<IncidentNote> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, id), `incident ${id}`);
    const known = (await selectAcks(tx, [id])).get(id);
    if (known !== undefined) return known;
    await retireAck(tx, id);
    const addition = { ...ack, kind: 'ack', isPublic: false } as const;
    return (await addNotes(tx, [stored], addition, 'acknowledged'))[0] as IncidentNote;
  });
}

/** Throws `not_found`. */
export function addNote(
  database: Database,
  { incident, ...note }: Omit<Addition, 'kind'> & { readonly incident: Uuid7 },
): Promise<IncidentNote> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, incident), `incident ${incident}`);
    return (await addNotes(tx, [stored], { ...note, kind: 'note' }, 'noted'))[0] as IncidentNote;
  });
}

interface Addition extends Pick<IncidentNote, 'kind' | 'note' | 'isPublic'> {
  readonly actor: Actor;
}

/** `act` names the audit entry, and the event's `change`. */
export async function addNotes(
  tx: Queryable,
  incidents: readonly (StoredIncident & Pick<IncidentNote, 'until'>)[],
  addition: Addition,
  act: NonNullable<Extract<LiveEvent, { type: 'incident.updated' }>['change']>,
): Promise<IncidentNote[]> {
  const { kind, note, isPublic, actor } = addition;
  const added = await insertIncidentNotes(
    tx,
    incidents.map(({ id, until = null }) => ({
      ...addition,
      incident: id,
      actor: actor.name,
      until,
    })),
  );
  const at = added[0]?.at.toISOString();
  if (at === undefined) return [];
  const after = digestOfState({ kind, note, ...(isPublic ? { public: true } : {}) });
  await insertAudits(
    tx,
    incidents.map(({ id }) => ({ actor, action: `incident.${act}`, subject: id, after })),
  );
  await insertEvents(
    tx,
    incidents.map(({ id, monitor, verdict }) => ({
      type: 'incident.updated',
      at,
      incident: id,
      monitor,
      verdict,
      change: act,
      by: actor.name,
    })),
  );
  return added;
}
