/** Acknowledges an incident, or adds a note: one transaction each, with its audit entry and events. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { endAlertAck, insertAlertEvents } from '../messages/alerts-table.ts';
import { acknowledgedMessageOf } from '../messages/announce.ts';
import { findAckEnd } from '../on-call/ack-end.ts';
import { storedFacts } from '../messages/facts.ts';
import {
  insertIncidentNote,
  retireAck,
  selectAcks,
  selectIncidentsAckedBy,
  type IncidentNote,
} from '../../platform/store/incident-notes-table.ts';
import { selectActorNames } from '../../platform/accounts/accounts-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncident, type StoredIncident } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectEverSelectable, type Reach } from '../../platform/teams/index.ts';

export interface AckRequest {
  readonly id: Uuid7;
  readonly note: string | null;
  readonly actor: Actor;
  readonly atMs: number;
  readonly forMs?: number | undefined;
}

/** Returns the acknowledgement in force, which only one with `forMs` replaces. Throws `not_found`. */
export function acknowledge(
  database: Database,
  request: AckRequest,
  apiUrl: string,
): Promise<IncidentNote> {
  const { id, note, actor, forMs } = request;
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, id), `incident ${id}`);
    const isOpen = stored.resolvedAtMs === null;
    const known = (await selectAcks(tx, [id])).get(id);
    if (known !== undefined && (forMs === undefined || !isOpen)) return known;
    const definition = (await selectMonitor(tx, stored.monitor))?.definition ?? null;
    const facts = storedFacts(stored, definition);
    const until = isOpen ? await findAckEnd(tx, facts, request) : null;
    await retireAck(tx, id);
    const ack = await add(tx, stored, { kind: 'ack', note, isPublic: false, actor, until });
    if (!isOpen) return ack;
    const name = (await selectActorNames(tx, [actor.name])).get(actor.name);
    const message = acknowledgedMessageOf(stored, ack, name, {
      apiUrl,
      runbook: definition?.runbook ?? null,
    });
    await insertAlertEvents(tx, [
      { step: 'acknowledged', facts, message, ackUntil: until?.toISOString() },
    ]);
    return ack;
  });
}

/** Does nothing unless it is open and acknowledged. Throws `not_found`. */
export function unacknowledge(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, id), `incident ${id}`);
    if (stored.resolvedAtMs !== null || !(await selectAcks(tx, [id])).has(id)) return;
    await takeAckBack(tx, stored, actor);
  });
}

/** Takes back somebody's acknowledgements of the open incidents that are outside `reach`; null for all. */
export async function endIncidentAcksOf(
  tx: Queryable,
  name: string,
  reach: Reach | null,
  actor: Actor,
): Promise<void> {
  for (const id of await selectIncidentsAckedBy(tx, name)) {
    const stored = await lockIncident(tx, id);
    if (stored?.resolvedAtMs !== null || (await selectAcks(tx, [id])).get(id)?.actor !== name)
      continue;
    const [monitor] = await selectEverSelectable(tx, [stored.monitor]);
    if (reach?.has({ teams: monitor?.teams ?? [] }) !== true) await takeAckBack(tx, stored, actor);
  }
}

async function takeAckBack(tx: Queryable, stored: StoredIncident, actor: Actor): Promise<void> {
  await retireAck(tx, stored.id);
  await add(tx, stored, { kind: 'unack', note: null, isPublic: false, actor });
  await endAlertAck(tx, stored.id);
}

/** Ends the acknowledgement. Stored as a note, which the timelines of earlier releases can show. */
export async function noteEscalation(tx: Queryable, stored: StoredIncident, actor: Actor) {
  await retireAck(tx, stored.id);
  const note = {
    kind: 'note',
    note: 'Escalated to the next step',
    isPublic: false,
    actor,
  } as const;
  await add(tx, stored, note, 'incident.escalated');
}

/** Throws `not_found`. */
export function addNote(
  database: Database,
  { incident, ...note }: Omit<Addition, 'kind'> & { readonly incident: Uuid7 },
): Promise<IncidentNote> {
  return database.transaction(async (tx) => {
    const stored = found(await lockIncident(tx, incident), `incident ${incident}`);
    return add(tx, stored, { ...note, kind: 'note' });
  });
}

const ACTIONS = {
  ack: 'incident.acknowledged',
  unack: 'incident.unacknowledged',
  note: 'incident.noted',
};

interface Addition extends Pick<IncidentNote, 'note' | 'isPublic' | 'until'> {
  readonly kind: keyof typeof ACTIONS;
  readonly actor: Actor;
}

async function add(
  tx: Queryable,
  { id: incident, monitor, verdict }: StoredIncident,
  addition: Addition,
  action = ACTIONS[addition.kind],
): Promise<IncidentNote> {
  const { kind, note, isPublic, actor } = addition;
  const added = await insertIncidentNote(tx, { ...addition, incident, actor: actor.name });
  const after = digestOfState({ kind, note, ...(isPublic ? { public: true } : {}) });
  await insertAudit(tx, { actor, action, subject: incident, after });
  const at = added.at.toISOString();
  await insertEvents(tx, [{ type: 'incident.updated', at, incident, monitor, verdict }]);
  return added;
}
