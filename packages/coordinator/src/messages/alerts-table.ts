/** Alert events waiting to be routed, and the router's stored state. */
import type { AlertChange, AlertFacts, MonitorMemory } from '@trustmonitor/alerting';
import {
  fromStoredAlert,
  fromStoredGroup,
  fromStoredMonitor,
  toStoredAlert,
  toStoredGroup,
  type AlertState,
  type GroupState,
  type Routed,
  type RoutingState,
  type StoredAlert,
  type StoredGroup,
  type StoredMonitor,
} from '@trustmonitor/alerting/routing';
import type { SloMessage } from './kinds/slo.ts';
import type { AlertMessage } from './story.ts';
import type { Queryable } from '../platform/store/database.ts';
import type { Dissent } from '../platform/store/incidents.ts';
import { hasRows } from '../platform/store/has-rows.ts';
import { UNFLUSHED } from '../platform/store/unflushed.ts';

export interface NewAlertEvent {
  readonly step: AlertChange['step'];
  readonly facts: AlertFacts;
  readonly message: AlertMessage;
  /** For an acknowledgement that expires. */
  readonly ackUntil?: string | undefined;
}

/** Call in the transaction that causes the events; its commit wakes the router. */
export async function insertAlertEvents(
  tx: Queryable,
  events: readonly NewAlertEvent[],
): Promise<void> {
  if (events.length === 0) return;
  await tx.query(
    `insert into alert_event (key, step, facts, message, ack_until, at)
     select facts ->> 'key', step, facts, message, ack_until, $now
       from unnest($1::text[], $2::jsonb[], $3::jsonb[], $4::timestamptz[]) with ordinality
              as e (step, facts, message, ack_until, n)
      order by n`,
    [
      events.map(({ step }) => step),
      events.map(({ facts }) => JSON.stringify(facts)),
      events.map(({ message }) => JSON.stringify(message)),
      events.map(({ ackUntil }) => ackUntil ?? null),
    ],
  );
}

/** Changes the words of each alert's latest news, without notifying. */
export async function rewordAlerts(
  tx: Queryable,
  alerts: readonly {
    alertKey: string;
    summary: string;
    reason?: string;
    regions?: readonly string[];
    regionsDown?: readonly string[];
    dissent?: readonly Dissent[];
    figures?: Pick<SloMessage, 'objective' | 'burn' | 'budget'>;
  }[],
): Promise<void> {
  if (alerts.length === 0) return;
  await tx.query(
    `update alert_event e set message = e.message || given.words
       from unnest($1::text[], $2::jsonb[]) as given (key, words)
      where e.id = (select max(id) from alert_event
                     where key = given.key and step in ('opened', 'updated'))`,
    [
      alerts.map(({ alertKey }) => alertKey),
      alerts.map(({ summary, reason, regions, regionsDown, dissent, figures }) =>
        JSON.stringify({ summary, reason, regions, regionsDown, dissent, ...figures }),
      ),
    ],
  );
}

/** By alert, the message that last opened or updated it. */
export async function selectLatestNews(
  tx: Queryable,
  keys: readonly string[],
): Promise<Map<string, AlertMessage>> {
  const { rows } = await tx.query<{ key: string; message: AlertMessage }>(
    `select distinct on (key) key, message from alert_event
      where key = any($1::text[]) and step in ('opened', 'updated') order by key, id desc`,
    [keys],
  );
  return new Map(rows.map(({ key, message }) => [key, message]));
}

/** The event that last opened or updated the alert. */
export async function selectLatestChange(
  tx: Queryable,
  key: string,
): Promise<NewAlertEvent | null> {
  const { rows } = await tx.query<NewAlertEvent>(
    `select step, facts, message from alert_event
      where key = $1 and step in ('opened', 'updated') order by id desc limit 1`,
    [key],
  );
  return rows[0] ?? null;
}

/** Names its warning in each alert's latest news, also where an earlier release wrote that. */
export async function linkWarnings(
  tx: Queryable,
  idsByKey: ReadonlyMap<string, string>,
): Promise<void> {
  await tx.query(
    `update alert_event e set message = e.message || jsonb_build_object('warning', given.id)
       from unnest($1::text[], $2::text[]) as given (key, id)
      where not e.message ? 'warning'
        and e.id = (select max(id) from alert_event where key = given.key and step in ('opened', 'updated'))`,
    [[...idsByKey.keys()], [...idsByKey.values()]],
  );
}

/** By alert, the regions that fail according to its current words. */
export async function selectRegionsDown(
  tx: Queryable,
  keys: readonly string[],
): Promise<Map<string, string[]>> {
  if (keys.length === 0) return new Map();
  const { rows } = await tx.query<{ key: string; regions: string[] }>(
    `select distinct on (key) key, coalesce(message -> 'regionsDown', message -> 'regions') as regions
       from alert_event where key = any($1::text[]) and step in ('opened', 'updated') order by key, id desc`,
    [keys],
  );
  return new Map(rows.map(({ key, regions }) => [key, regions]));
}

/** Whether the alert's latest event leaves it open. */
export async function isAlertOpen(tx: Queryable, key: string): Promise<boolean> {
  const { rows } = await tx.query<{ step: AlertChange['step'] }>(
    'select step from alert_event where key = $1 order by id desc limit 1',
    [key],
  );
  return rows[0] !== undefined && rows[0].step !== 'resolved';
}

/** The id of these alerts' latest event, routed or not. */
export async function selectLatestEvent(tx: Queryable, keys: readonly string[]): Promise<number> {
  const { rows } = await tx.query<{ id: string | null }>(
    'select max(id) as id from alert_event where key = any($1::text[])',
    [keys],
  );
  return Number(rows[0]?.id ?? 0);
}

export function hasAlertEvents(db: Queryable): Promise<boolean> {
  return hasRows(db, 'select from alert_event where routed_at is null');
}

/** Whether the router's state still has this version. */
export function isAlertTurnAt(db: Queryable, version: number): Promise<boolean> {
  return hasRows(db, 'select from alert_turn where version = $1', [version]);
}

/** Unrouted events, oldest first, and those of sources last. */
export async function selectAlertEvents(tx: Queryable, limit: number): Promise<AlertChange[]> {
  const { rows } = await tx.query<{ id: string; step: AlertChange['step']; facts: AlertFacts }>(
    `select id, step, facts from alert_event where routed_at is null
      order by facts ? 'source', id limit $1`,
    [limit],
  );
  return rows.map(({ id, step, facts }) => ({ id: Number(id), step, facts }));
}

/** The key of the self-check's event. */
export const STAGED_KEY = 'self-check';

/** Unless `isFlushed`, a crash of the database may undo the whole transaction. */
export async function markRouted(
  tx: Queryable,
  news: readonly AlertChange[],
  isFlushed = true,
): Promise<void> {
  if (news.length === 0) return;
  const ids = news.map(({ id }) => id);
  await tx.query(
    `update alert_event set routed_at = $now where id = any($1::bigint[])
     returning case when not $2 then ${UNFLUSHED} end`,
    [ids, isFlushed],
  );
}

export async function selectAlertMessages(
  tx: Queryable,
  ids: readonly number[],
): Promise<Map<number, AlertMessage>> {
  const { rows } = await tx.query<{ id: string; message: AlertMessage }>(
    'select id, message from alert_event where id = any($1::bigint[])',
    [ids],
  );
  return new Map(rows.map(({ id, message }) => [Number(id), message]));
}

/** Serialises routers until the transaction ends. */
export async function lockAlertTurn(tx: Queryable): Promise<number> {
  const { rows } = await tx.query<{ version: string }>('select version from alert_turn for update');
  return Number(rows[0]?.version);
}

export async function raiseAlertTurn(tx: Queryable): Promise<void> {
  await tx.query('update alert_turn set version = version + 1');
}

/** The state of all open alerts. */
export async function selectRoutingState(tx: Queryable): Promise<RoutingState> {
  const alerts = await tx.query<{ key: string; state: StoredAlert }>(
    'select key, state from alert where ended_at is null order by key',
  );
  const groups = await tx.query<{ key: string; state: StoredGroup }>(
    'select key, state from alert_group',
  );
  const monitors = await tx.query<{ key: string; state: StoredMonitor }>(
    'select monitor as key, state from alert_monitor',
  );
  return {
    alerts: readRows(alerts.rows, fromStoredAlert),
    groups: readRows(groups.rows, fromStoredGroup),
    monitors: readRows(monitors.rows, fromStoredMonitor),
  };
}

function readRows<Stored, T>(
  rows: readonly { key: string; state: Stored }[],
  read: (stored: Stored) => T,
): Map<string, T> {
  return new Map(rows.map(({ key, state }) => [key, read(state)]));
}

/** Writes the changed parts of the router's state. Returns whether there were any. */
export async function writeChanges(
  tx: Queryable,
  before: RoutingState,
  { state, ended }: Pick<Routed, 'state' | 'ended'>,
): Promise<boolean> {
  const alerts = listChanges(before.alerts, state.alerts);
  const groups = listChanges(before.groups, state.groups);
  const monitors = listChanges(before.monitors, state.monitors);
  const open = alerts.written.map(([, alert]) => alert);
  await upsertAlerts(tx, open, false);
  await upsertAlerts(tx, ended, true);
  await upsertAlertGroups(tx, groups.written);
  await deleteAlertGroups(tx, groups.gone);
  await upsertAlertMonitors(tx, monitors.written);
  await deleteAlertMonitors(tx, monitors.gone);
  return hasChanges(before, { state, ended });
}

export function hasChanges(
  before: RoutingState,
  { state, ended }: Pick<Routed, 'state' | 'ended'>,
): boolean {
  const all = [
    listChanges(before.alerts, state.alerts),
    listChanges(before.groups, state.groups),
    listChanges(before.monitors, state.monitors),
  ];
  return ended.length > 0 || all.some(({ written, gone }) => written.length + gone.length > 0);
}

/** States are immutable, so identity shows a change. */
export function listChanges<T>(
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
): { readonly written: [string, T][]; readonly gone: string[] } {
  const [written, gone]: [[string, T][], string[]] = [[], []];
  if (before === after) return { written, gone };
  for (const [key, value] of after) if (before.get(key) !== value) written.push([key, value]);
  for (const key of before.keys()) if (!after.has(key)) gone.push(key);
  return { written, gone };
}

/** An ended alert reopens if it starts again under the same key. */
export async function upsertAlerts(
  tx: Queryable,
  alerts: readonly AlertState[],
  isOver: boolean,
): Promise<void> {
  if (alerts.length === 0) return;
  await tx.query(
    `insert into alert (key, state, ended_at)
     select key, state, case when $3 then $now end
       from unnest($1::text[], $2::jsonb[]) as a (key, state)
     on conflict (key) do update
       set state = excluded.state, ended_at = excluded.ended_at, updated_at = $now`,
    [
      alerts.map(({ facts }) => facts.key),
      alerts.map((alert) => JSON.stringify(toStoredAlert(alert))),
      isOver,
    ],
  );
}

async function upsertAlertGroups(tx: Queryable, groups: [string, GroupState][]): Promise<void> {
  if (groups.length === 0) return;
  await tx.query(
    `insert into alert_group (key, state) select * from unnest($1::text[], $2::jsonb[])
     on conflict (key) do update set state = excluded.state`,
    [groups.map(([key]) => key), groups.map(([, state]) => JSON.stringify(toStoredGroup(state)))],
  );
}

async function deleteAlertGroups(tx: Queryable, keys: readonly string[]): Promise<void> {
  if (keys.length === 0) return;
  await tx.query('delete from alert_group where key = any($1::text[])', [keys]);
}

async function upsertAlertMonitors(
  tx: Queryable,
  monitors: readonly (readonly [string, MonitorMemory])[],
): Promise<void> {
  if (monitors.length === 0) return;
  await tx.query(
    `insert into alert_monitor (monitor, state, flapping_since)
     select monitor, state, to_timestamp((state ->> 'flappingSinceMs')::float8 / 1000)
       from unnest($1::text[], $2::jsonb[]) as m (monitor, state)
     on conflict (monitor) do update
       set state = excluded.state, flapping_since = excluded.flapping_since`,
    [monitors.map(([monitor]) => monitor), monitors.map(([, state]) => JSON.stringify(state))],
  );
}

async function deleteAlertMonitors(tx: Queryable, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return;
  await tx.query('delete from alert_monitor where monitor = any($1::text[])', [ids]);
}

export async function countFlapping(
  db: Queryable,
  among: readonly string[] | null,
): Promise<number> {
  const { rows } = await db.query<{ n: number }>(
    `select count(*)::int as n from alert_monitor f join monitor m on m.id = f.monitor
      where f.flapping_since is not null and m.deleted_at is null
        and ($1::text[] is null or m.id = any($1))`,
    [among],
  );
  return rows[0]?.n ?? 0;
}

/** An alert's current or final state; null if it is unknown. */
export async function selectAlert(db: Queryable, key: string): Promise<AlertState | null> {
  const { rows } = await db.query<{ state: StoredAlert }>(
    'select state from alert where key = $1',
    [key],
  );
  return rows[0] === undefined ? null : fromStoredAlert(rows[0].state);
}

/** By key, those that the router still has, or with `hasEnded` those that it is done with. */
export async function selectRoutedAlerts(
  db: Queryable,
  keys: readonly string[],
  { hasEnded = false } = {},
): Promise<Map<string, AlertState>> {
  if (keys.length === 0) return new Map();
  const { rows } = await db.query<{ key: string; state: StoredAlert }>(
    'select key, state from alert where key = any($1::text[]) and (ended_at is not null) = $2',
    [keys, hasEnded],
  );
  return readRows(rows, fromStoredAlert);
}

/** When the latest acknowledgement of each of these alerts ends, for those where it does. */
export async function selectAckEnds(
  tx: Queryable,
  keys: readonly string[],
): Promise<Map<string, number>> {
  if (keys.length === 0) return new Map();
  const { rows } = await tx.query<{ key: string; until: Date | null }>(
    `select distinct on (key) key, ack_until as until from alert_event
      where key = any($1::text[]) and step = 'acknowledged' order by key, id desc`,
    [keys],
  );
  return new Map(
    rows.flatMap(({ key, until }) => (until === null ? [] : [[key, until.getTime()]])),
  );
}

/** Its commit wakes the router. */
export async function endAlertAck(tx: Queryable, keys: readonly string[]): Promise<void> {
  await tx.query(
    `update alert_event set ack_until = least(ack_until, $now)
      where key = any($1::text[]) and step = 'acknowledged'`,
    [keys],
  );
}

/** Deletes alerts that ended more than `days` ago. */
export async function pruneAlerts(db: Queryable, days: number): Promise<void> {
  await db.query('delete from alert where ended_at < $settled - make_interval(days => $1)', [days]);
  await db.query(
    `delete from alert_event e
      where routed_at < $settled - make_interval(days => $1)
        and not exists (select 1 from alert a where a.key = e.key)`,
    [days],
  );
}
