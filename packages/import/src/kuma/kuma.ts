/** Uptime Kuma -> monitors, channels, maintenance and status pages. */
import { intervalOf, isPushed, limitTimeout, settle, type Draft, type Imported } from '../draft.ts';
import { notesAt, skip, type AddNote, type Note } from '../notes.ts';
import { readFields } from '../read-fields.ts';
import { given, isTrue, listOf, numberOf, orNull, rowsOf, textOf, type Fields } from '../values.ts';
import { alertsOf, noteGroup, retryingOf } from './alerts.ts';
import { GROUP, MAINTENANCE, monitorGuide } from './fields.ts';
import { MonitorTree, nameOf, placeOf } from './groups.ts';
import { draftProbe } from './kinds.ts';
import { whenOf, type Clock } from './maintenance.ts';
import { readNotifications, type KumaChannels } from './notifications.ts';
import { MAX_SELECTED, pagesOf, type PageRows } from './status-pages.ts';
import { draftComposite } from './composites.ts';

/** Rows of its tables, with the names of their columns: `ignore_tls`, `accepted_statuscodes_json`. */
export interface KumaSource extends PageRows {
  /** Joined with `tags`, `proxy`, `daemon` (its Docker host) and `notifications` (ids). */
  readonly monitors: readonly Fields[];
  readonly notifications: readonly Fields[];
  /** Joined with `monitors` (ids). */
  readonly maintenance: readonly Fields[];
  /** The server's time zone; null if unknown. */
  readonly timezone: string | null;
  /** The days before an expiry on which it notifies. */
  readonly expiryDays?: Readonly<Record<'certificate' | 'domain', readonly unknown[]>>;
}

/** Kuma does not retry within a check. */
const DEFAULTS = { retries: 0 };

/** Skips maintenance that ended before `nowMs`. */
export function importKuma(source: KumaSource, nowMs: number): Imported {
  const tree = new MonitorTree(source.monitors);
  const notes: Note[] = [];
  const channels = readNotifications(source, notes);
  const drafts = source.monitors.flatMap((row) => {
    const note = notesAt(notes, placeOf(row));
    if (row['type'] === 'group') {
      readFields(row, GROUP, note, (group) => noteGroup(group, note));
      return [];
    }
    return readFields(row, monitorGuide(textOf(row['type']) ?? ''), note, (monitor) =>
      draftMonitor(monitor, { tree, channels, source }, note),
    );
  });
  const related = { judgesAnyStatus: true, defaults: DEFAULTS, channels: channels.channels };
  const probed = settle(drafts, notes, related);
  // Composites, maintenance and pages refer to monitors, which have their ids only now.
  const shown = new Set(source.members.map((member) => numberOf(member['monitor_id'])));
  const groups = source.monitors.filter(
    (row) => row['type'] === 'group' && shown.has(numberOf(row['id'])),
  );
  const composites = groups.flatMap((row) =>
    draftComposite(row, tree, probed.idAt, notesAt(notes, placeOf(row))),
  );
  const settled = groups.length === 0 ? probed : settle([...drafts, ...composites], notes, related);
  const rows = new Map(
    source.monitors.map((row) => [numberOf(row['id']), settled.idAt.get(placeOf(row))]),
  );
  const idsOf = (monitor: number): string[] =>
    tree.within(monitor).flatMap((one) => settled.idAt.get(placeOf(one)) ?? []);
  const clock = { nowMs, timezone: source.timezone };
  const context = { idsOf, clock, notes: [...settled.notes], all: settled.monitors };
  const windows = source.maintenance.flatMap((row) =>
    readFields(row, MAINTENANCE, notesAt(context.notes, placeOfWindow(row)), (one) =>
      windowsOf(one, context),
    ),
  );
  const { maintenance, notes: earlier } = settle([], context.notes, { maintenance: windows });
  const pageNotes: Note[] = [];
  const statusPages = pagesOf(source, (id) => [rows.get(id) ?? []].flat(), pageNotes);
  return { ...settled, maintenance, statusPages, notes: [...earlier, ...pageNotes] };
}

interface WindowContext {
  readonly idsOf: (monitor: number) => string[];
  readonly clock: Clock;
  readonly notes: Note[];
  readonly all: Imported['monitors'];
}

const placeOfWindow = (row: Fields): string =>
  `maintenance "${textOf(row['title']) ?? 'maintenance'}"`;

function windowsOf(row: Fields, { idsOf, clock, notes, all }: WindowContext) {
  const title = textOf(row['title']) ?? 'maintenance';
  const where = placeOfWindow(row);
  const ids = listOf(row['monitors']).flatMap((id) => idsOf(numberOf(id) ?? 0));
  // In Kuma, a member in maintenance does not take its group down.
  const composites = all.flatMap(({ id, members }) =>
    Array.isArray(members) && members.some((one) => ids.includes(one)) ? (id ?? []) : [],
  );
  const monitors = [...new Set([...ids, ...composites])];
  if (!isTrue(row['active'] ?? true) || monitors.length === 0) return [];
  const when = whenOf(row, clock, notesAt(notes, where));
  if (when === null) return [];
  const id = `maintenance-${textOf(row['id']) ?? '1'}`;
  const about = { ...when, reason: title.slice(0, 500) };
  if (monitors.length === all.length) return [{ where, input: { id, selector: {}, ...about } }];
  return Array.from({ length: Math.ceil(monitors.length / MAX_SELECTED) }, (_, i) => {
    const selector = { monitors: monitors.slice(i * MAX_SELECTED, (i + 1) * MAX_SELECTED) };
    return { where, input: { id: i === 0 ? id : `${id}-${i + 1}`, selector, ...about } };
  });
}

interface MonitorContext {
  readonly tree: MonitorTree;
  readonly channels: KumaChannels;
  readonly source: KumaSource;
}

function draftMonitor(
  monitor: Fields,
  { tree, channels, source }: MonitorContext,
  note: AddNote,
): Draft[] {
  const type = textOf(monitor['type']) ?? '';
  const probe = draftProbe(type, monitor, note);
  if ('why' in probe) return skip(probe.why, note);
  const input = {
    name: nameOf(monitor).slice(0, 200),
    ...given({
      group: tree.pathOf(monitor),
      labels: orNull(labelsOf(monitor)),
      enabled: tree.isActive(monitor) ? null : false,
    }),
    ...(isPushed(probe) ? { confirm: { rounds: 1, after: 0 } } : timingOf(type, monitor, note)),
    recover: { rounds: 1 },
    ...given({ warnings: isPushed(probe) ? null : orNull(warningsOf(monitor, source)) }),
    alerts: alertsOf(monitor, tree.groupsAbove(monitor), channels, note),
    ...probe.input,
  };
  return [{ ...probe, where: placeOf(monitor), input }];
}

/** The first of Kuma's reminders; its default is 7, 14 and 21 days. */
function warningsOf(monitor: Fields, { expiryDays }: KumaSource): Fields {
  const limit = (column: string, days: readonly unknown[] = []) => {
    const first = Math.max(0, ...days.map((day) => numberOf(day) ?? 0)) || 21;
    return isTrue(monitor[column]) ? `${Math.min(365, first)}d` : null;
  };
  return given({
    certificate: limit('expiry_notification', expiryDays?.certificate),
    domain: limit('domain_expiry_notification', expiryDays?.domain),
  });
}

function timingOf(type: string, monitor: Fields, note: AddNote): Fields {
  const interval = numberOf(monitor['interval']) ?? 60;
  const retries = numberOf(monitor['maxretries']) ?? 0;
  const seconds = limitTimeout(timeoutOf(type, monitor, interval), interval, note);
  return {
    interval: intervalOf(interval),
    timeout: `${Math.round(seconds * 1_000)}ms`,
    confirm: { rounds: Math.min(20, retries + 1), after: `${retryingOf(monitor)}s` },
  };
}

/** The types for which Kuma reads the column `timeout`. Its form fills that in for all. */
const HAS_TIMEOUT = /^(?:http|keyword|json-query|ping|websocket-upgrade|rabbitmq|snmp|ntp)$/;

/** In seconds. */
function timeoutOf(type: string, monitor: Fields, interval: number): number {
  const own = numberOf(monitor['timeout']) ?? 0;
  // Kuma waits that long for a message, whatever the interval.
  if (type === 'mqtt') return interval * 0.8;
  const usual = Math.min(interval * 0.8, 300);
  if (type === 'port') return Math.min(5, interval);
  if (own <= 0 || !HAS_TIMEOUT.test(type)) return usual;
  // A request of SNMP is also repeated within one check.
  const attempts = type === 'snmp' ? 1 + (numberOf(monitor['maxretries']) ?? 0) : 1;
  return Math.max(own, Math.min(own * attempts, usual));
}

function labelsOf(monitor: Fields): Fields {
  const labels = rowsOf(monitor['tags']).flatMap((tag): [string, string][] => {
    const name = textOf(tag['name']);
    return name === null ? [] : [[name.slice(0, 63), (textOf(tag['value']) ?? '').slice(0, 200)]];
  });
  const description = textOf(monitor['description']);
  // One tag may be given with several values.
  const own: Record<string, string> = {};
  for (const [name, value] of labels) {
    own[name] = [Object.hasOwn(own, name) && own[name], value]
      .filter(Boolean)
      .join(', ')
      .slice(0, 200);
  }
  return description === null ? own : { description: description.slice(0, 200), ...own };
}
