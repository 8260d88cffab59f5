/** Stores incident groups: those that the router forms, and a person's merges and splits. */
import type { AlertChange } from '@trustmonitor/alerting';
import {
  mergeInto,
  splitOff,
  type AlertState,
  type Routed,
  type RoutingState,
} from '@trustmonitor/alerting/routing';
import { formatTimestamp, type Uuid7 } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import {
  deleteGroupMembers,
  selectGroupMembers,
  upsertGroupMembers,
  type GroupPlace,
} from '../../platform/store/incident-groups.ts';
import { selectIncident, selectIncidents } from '../../platform/store/incidents.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { loadGroupMembers } from '../../alerting/incidents/group-members.ts';
import {
  listChanges,
  lockAlertTurn,
  raiseAlertTurn,
  selectLatestEvent,
  selectRoutedAlerts,
  upsertAlerts,
} from '../../messages/alerts-table.ts';

/** Adds its group to the opening of an incident that a person has merged before the router came to it. */
export async function withStoredGroups(
  tx: Queryable,
  events: readonly AlertChange[],
): Promise<AlertChange[]> {
  const opened = events.flatMap(({ step, facts }) =>
    step === 'opened' && facts.kind === 'incident' ? facts.key : [],
  );
  const groups = new Map(
    (await selectGroupMembers(tx, opened)).map(({ incident, group }) => [incident, group]),
  );
  return events.map((event) => ({ ...event, mergedInto: groups.get(event.facts.key) }));
}

/** Call in the router's turn. */
export async function storeGroups(
  tx: Queryable,
  before: RoutingState,
  { state, ended }: Routed,
  atMs: number,
): Promise<void> {
  const changed = listChanges(before.alerts, state.alerts).written.map(([, alert]) => alert);
  const places = [...changed, ...ended].flatMap(
    ({ facts: { key, kind }, member }): GroupPlace[] => {
      const known = before.alerts.get(key)?.member;
      if (
        kind !== 'incident' ||
        !member ||
        (known?.group === member.group && known.reason === member.reason)
      )
        return [];
      return [{ incident: key, group: member.group, reason: member.reason, place: member.place }];
    },
  );
  if (places.length === 0) return;
  await upsertGroupMembers(tx, places);
  await announce(
    tx,
    places.map(({ incident }) => incident),
    atMs,
  );
}

interface Request {
  readonly actor: Actor;
  readonly atMs: number;
}

/** Makes one group of these incidents, and of the members of their groups within `reach`. Throws `not_found`. */
export async function mergeIncidents(
  tx: Queryable,
  { ids, reach, actor, atMs }: Request & { readonly ids: readonly Uuid7[]; readonly reach: Reach },
): Promise<void> {
  await lockAlertTurn(tx);
  const incidents = await selectIncidents(tx, ids);
  const own = await reach.among(
    tx,
    incidents.map(({ monitor }) => monitor),
  );
  for (const id of ids)
    found(incidents.find((one) => one.id === id && own.has(one.monitor)) ?? null, `incident ${id}`);
  const members = new Map(
    (await loadGroupMembers(tx, ids, reach)).map((one) => [one.incident, one]),
  );
  const group = ids.flatMap((id) => members.get(id)?.group ?? [])[0] ?? newRoundId(atMs);
  const all = [...new Set([...ids, ...members.keys()])];
  const moved = all.filter((id) => members.get(id)?.group !== group);
  if (all.length < 2 || moved.length === 0) return;
  await upsertGroupMembers(
    tx,
    moved.map((incident) => ({ incident, group, reason: 'merged', place: null })),
  );
  const merged = await selectGroupMembers(tx, moved);
  const alerts = await selectRoutedAlerts(tx, all);
  const routed = merged.flatMap(({ incident, reason, place }) => {
    const alert = alerts.get(incident);
    return alert === undefined ? [] : { alert, reason, place };
  });
  await storeAlerts(tx, mergeInto(group, routed));
  await insertAudit(tx, {
    actor,
    action: 'incident.merged',
    subject: group,
    detail: { incidents: moved },
  });
  await announce(tx, moved, atMs);
}

/** Takes an incident out of its group. Does nothing if it is alone. Throws `not_found`. */
export async function splitIncident(
  tx: Queryable,
  { id, actor, atMs }: Request & { readonly id: Uuid7 },
): Promise<void> {
  await lockAlertTurn(tx);
  found(await selectIncident(tx, id), `incident ${id}`);
  const all = (await selectGroupMembers(tx, [id])).map(({ incident }) => incident);
  if (all.length === 0) return;
  await deleteGroupMembers(tx, [id]);
  const alerts = await selectRoutedAlerts(tx, all);
  const alert = alerts.get(id);
  const rest = [...alerts.values()].filter((one) => one !== alert);
  if (alert !== undefined)
    await storeAlerts(tx, splitOff(alert, rest, atMs, await selectLatestEvent(tx, [id])));
  await insertAudit(tx, { actor, action: 'incident.split', subject: id });
  await announce(tx, [id], atMs);
}

/** The router's next sweep sends what has become due. */
async function storeAlerts(tx: Queryable, alerts: readonly AlertState[]): Promise<void> {
  await upsertAlerts(tx, alerts, false);
  await raiseAlertTurn(tx);
}

async function announce(tx: Queryable, ids: readonly Uuid7[], atMs: number): Promise<void> {
  const at = formatTimestamp(atMs);
  const incidents = await selectIncidents(tx, ids);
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
}
