/** Acknowledges an incident, or adds a note: one transaction each, with its audit entry and events. */
import type { AlertFacts, InheritedAck } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import { endAlertAck, insertAlertEvents, type NewAlertEvent } from '../messages/alerts-table.ts';
import { acknowledgedMessageOf } from '../messages/announce.ts';
import { loadAckEnds } from '../on-call/ack-end.ts';
import { storedFacts } from '../messages/facts.ts';
import {
  insertIncidentNotes,
  retireAck,
  selectAcks,
  selectIncidentsAckedBy,
  type IncidentNote,
} from '../../platform/store/incident-notes-table.ts';
import { selectActorNames } from '../../platform/accounts/accounts-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { grouped } from '../../platform/runtime/grouped.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudits, SYSTEM, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import {
  lockIncident,
  lockIncidents,
  type StoredIncident,
} from '../../platform/store/incidents.ts';
import { selectMonitors } from '../../platform/store/monitors.ts';
import { selectEverSelectable, type Reach } from '../../platform/teams/index.ts';

export interface AckRequest {
  readonly id: Uuid7;
  readonly note: string | null;
  readonly actor: Actor;
  readonly atMs: number;
  readonly forMs?: number | undefined;
  /** For an acknowledgement of its group: the other members. Those that join later inherit it. */
  readonly peers?: readonly Uuid7[] | undefined;
}

/** Returns the acknowledgement in force, which only one with `forMs` replaces. Throws `not_found`. */
export function acknowledge(
  database: Database,
  request: AckRequest,
  apiUrl: string,
): Promise<IncidentNote> {
  const { id, peers, forMs } = request;
  return database.transaction(async (tx) => {
    const incidents = await lockIncidents(tx, [id, ...(peers ?? [])]);
    const known = await selectAcks(tx, listIds(incidents));
    const waiting = incidents.filter(
      (one) => !known.has(one.id) || (forMs !== undefined && isOpen(one)),
    );
    const ack = {
      ...request,
      isForGroup: peers !== undefined,
      findEnd: await loadAckEnds(tx, request),
    };
    const added = await addAcks(tx, waiting, ack, apiUrl);
    return found(added.get(id) ?? known.get(id) ?? null, `incident ${id}`);
  });
}

/** Call in the router's turn. It waits for no incident, since the router asks again. */
export async function inheritAcks(
  tx: Queryable,
  all: readonly InheritedAck[],
  apiUrl: string,
): Promise<void> {
  for (const [from, heirs] of grouped(all, (one) => one.from)) {
    const incidents = await lockIncidents(
      tx,
      heirs.map(({ key }) => key),
      true,
    );
    const known = await selectAcks(tx, [from, ...listIds(incidents)]);
    const first = known.get(from);
    if (first === undefined) continue;
    const actor = { ...SYSTEM, name: first.actor };
    const ack = { actor, note: first.note, isForGroup: true, findEnd: () => first.until ?? null };
    await addAcks(
      tx,
      incidents.filter((one) => isOpen(one) && !known.has(one.id)),
      ack,
      apiUrl,
    );
  }
}

interface NewAck extends Pick<AckRequest, 'actor' | 'note'> {
  readonly isForGroup: boolean;
  readonly findEnd: (facts: AlertFacts) => Date | null;
}

async function addAcks(
  tx: Queryable,
  incidents: readonly StoredIncident[],
  { actor, note, isForGroup, findEnd }: NewAck,
  apiUrl: string,
): Promise<Map<Uuid7, IncidentNote>> {
  if (incidents.length === 0) return new Map();
  const stored = await selectMonitors(
    tx,
    incidents.map(({ monitor }) => monitor),
  );
  const monitors = new Map(stored.map(({ definition }) => [definition.id, definition]));
  const each = incidents.map((incident) => {
    const facts = storedFacts(incident, monitors.get(incident.monitor) ?? null);
    return { ...incident, facts, until: isOpen(incident) ? findEnd(facts) : null };
  });
  await retireAck(tx, listIds(incidents));
  const acks = await add(tx, each, { kind: 'ack', note, isPublic: false, actor });
  const name = (await selectActorNames(tx, [actor.name])).get(actor.name);
  const events = each.filter(isOpen).flatMap((incident): NewAlertEvent[] => {
    const ack = acks.get(incident.id);
    if (ack === undefined) return [];
    const runbook = monitors.get(incident.monitor)?.runbook ?? null;
    const message = acknowledgedMessageOf(incident, ack, name, { apiUrl, runbook });
    const facts = { ...incident.facts, ack: { by: actor.name, isForGroup } };
    return [{ step: 'acknowledged', facts, message, ackUntil: incident.until?.toISOString() }];
  });
  await insertAlertEvents(tx, events);
  return acks;
}

const isOpen = ({ resolvedAtMs }: StoredIncident): boolean => resolvedAtMs === null;
const listIds = (incidents: readonly StoredIncident[]): Uuid7[] => incidents.map(({ id }) => id);

/** Changes only those that are open and acknowledged. Throws `not_found`. */
export function unacknowledge(
  database: Database,
  { id, peers = [], actor }: Pick<AckRequest, 'id' | 'peers' | 'actor'>,
): Promise<void> {
  return database.transaction(async (tx) => {
    const incidents = await lockIncidents(tx, [id, ...peers]);
    found(incidents[0] ?? null, `incident ${id}`);
    const acks = await selectAcks(tx, listIds(incidents));
    await takeAckBack(
      tx,
      incidents.filter((one) => isOpen(one) && acks.has(one.id)),
      actor,
    );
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
    if (reach?.has({ teams: monitor?.teams ?? [] }) !== true)
      await takeAckBack(tx, [stored], actor);
  }
}

async function takeAckBack(
  tx: Queryable,
  stored: readonly StoredIncident[],
  actor: Actor,
): Promise<void> {
  await retireAck(tx, listIds(stored));
  await add(tx, stored, { kind: 'unack', note: null, isPublic: false, actor });
  await endAlertAck(tx, listIds(stored));
}

/** Ends the acknowledgement. Stored as a note, which the timelines of earlier releases can show. */
export async function noteEscalation(
  tx: Queryable,
  stored: readonly StoredIncident[],
  actor: Actor,
) {
  await retireAck(tx, listIds(stored));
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
    const added = await add(tx, [stored], { ...note, kind: 'note' });
    return added.get(incident) as IncidentNote;
  });
}

const ACTIONS = {
  ack: 'incident.acknowledged',
  unack: 'incident.unacknowledged',
  note: 'incident.noted',
};

interface Addition extends Pick<IncidentNote, 'note' | 'isPublic'> {
  readonly kind: keyof typeof ACTIONS;
  readonly actor: Actor;
}

/** Returns the notes by incident. */
async function add(
  tx: Queryable,
  incidents: readonly (StoredIncident & Pick<IncidentNote, 'until'>)[],
  addition: Addition,
  action = ACTIONS[addition.kind],
): Promise<Map<Uuid7, IncidentNote>> {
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
  if (at === undefined) return new Map();
  const after = digestOfState({ kind, note, ...(isPublic ? { public: true } : {}) });
  await insertAudits(
    tx,
    incidents.map(({ id }) => ({ actor, action, subject: id, after })),
  );
  await insertEvents(
    tx,
    incidents.map(({ id, monitor, verdict }) => ({
      type: 'incident.updated',
      at,
      incident: id,
      monitor,
      verdict,
    })),
  );
  return new Map(added.map((one) => [one.incident, one]));
}
