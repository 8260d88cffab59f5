/** The alerts that one message told of, as they are now, and how one act acknowledges them all. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { selectActorNames } from '../../platform/accounts/accounts-table.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectSuccessor } from '../../platform/store/doubted-incidents.ts';
import { selectAcks } from '../../platform/store/incident-notes-table.ts';
import {
  selectIncident,
  selectIncidents,
  type StoredIncident,
} from '../../platform/store/incidents.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { OutboxRow } from '../channels/outbox-table.ts';
import { acknowledge } from '../incidents/notes.ts';
import { selectAlertMessages } from '../messages/alerts-table.ts';
import { findWarningPage } from '../messages/as-warning.ts';
import { selectContinuations } from '../messages/carried-table.ts';
import { isFlapping } from '../messages/kinds/flapping.ts';
import { isIncident } from '../messages/kinds/incident.ts';
import { hasWarning } from '../messages/kinds/warning.ts';
import { groupMessages, isAcknowledgeable } from '../messages/message.ts';
import { buildStory, type AlertMessage, type Message } from '../messages/story.ts';
import { acknowledgeWarnings } from '../warnings/acknowledge.ts';
import { selectWarningPage } from '../warnings/warnings-table.ts';
import { selectPeerEvents } from './peers-table.ts';
import { selectStormEvents } from './storm-table.ts';
import { alertsAsSeen, alertsIn } from './team-message.ts';

/** A storm holds the lock of all warnings only for so many at a time. */
const WARNINGS_AT_ONCE = 500;

export interface ToldAlert {
  readonly kind: 'incident' | 'warning';
  readonly id: Uuid7;
  readonly message: AlertMessage;
  readonly url: string;
  readonly isResolved: boolean;
  /** An outage that has no incident yet. */
  readonly isUnrecorded?: boolean;
  /** As in the audit log. */
  readonly acknowledgedBy: string | null;
  /** The same for people to read. */
  readonly acknowledgerName: string | null;
}

type Unnamed = Omit<ToldAlert, 'acknowledgerName'>;

export const isWaiting = (alert: ToldAlert): boolean =>
  !alert.isResolved && alert.acknowledgedBy === null;

/** Those within `reach` that can be acknowledged. An incident stands for its group, and a part of a storm for all of it. */
export async function loadToldAlerts(
  db: Queryable,
  { channel, payload }: Pick<OutboxRow, 'channel' | 'payload'>,
  reach: Reach,
): Promise<ToldAlert[]> {
  const named = await listNamed(db, payload as Message);
  if (named.length === 0) return [];
  const keys = named.flatMap((one) => buildStory(one).keys);
  const storm = named.length === 1 ? [] : await selectStormEvents(db, channel, keys);
  const events = [...storm, ...(await selectPeerEvents(db, channel, keys))];
  const rest = events.length === 0 ? [] : (await selectAlertMessages(db, events)).values();
  const seen = await alertsAsSeen(db, groupMessages([...named, ...rest], 0), reach);
  const own = seen.flatMap(({ alert, isOwn }) => (isOwn ? [alert] : []));
  const all = [
    ...(await loadIncidents(db, own)),
    ...(await loadWarnings(db, own.filter(hasWarning))),
  ];
  const names = await selectActorNames(db, [
    ...new Set(all.flatMap((one) => one.acknowledgedBy ?? [])),
  ]);
  return [...new Map(all.map((one) => [one.id, one])).values()].map((one) => ({
    ...one,
    acknowledgerName: one.acknowledgedBy && (names.get(one.acknowledgedBy) ?? one.acknowledgedBy),
  }));
}

/** The page of an unrecorded outage stands for the incident that continues it. */
async function listNamed(db: Queryable, payload: Message): Promise<AlertMessage[]> {
  if (
    payload.type !== 'monitoring.failing' ||
    !('topic' in payload) ||
    payload.topic !== 'outage.unrecorded'
  )
    return alertsIn(payload).filter(isAcknowledgeable);
  const found = await selectContinuations(db, payload.subjects, Date.parse(payload.at));
  return [
    ...(
      await selectAlertMessages(
        db,
        found.map(({ event }) => event),
      )
    ).values(),
  ];
}

async function loadWarnings(
  db: Queryable,
  messages: (AlertMessage & { warning: Uuid7 })[],
): Promise<Unnamed[]> {
  const id = messages.map(({ warning }) => warning);
  const stored = new Map(
    (await selectWarningPage(db, { id }, id.length)).map((one) => [one.id, one]),
  );
  return messages.flatMap((message) => {
    const warning = stored.get(message.warning);
    if (warning === undefined) return [];
    return {
      kind: 'warning',
      id: warning.id,
      message,
      url: findWarningPage(message),
      isResolved: warning.resolvedAt !== null,
      acknowledgedBy: warning.acknowledged?.by ?? null,
    };
  });
}

/** The page of an incident that a failover lost stands for the next one of the same outage. */
async function findIncident(
  db: Queryable,
  id: Uuid7,
  stored: StoredIncident | null,
): Promise<StoredIncident | null> {
  const successor = stored?.resolvedAtMs === null ? null : await selectSuccessor(db, id);
  return successor === null ? stored : selectIncident(db, successor);
}

async function loadIncidents(db: Queryable, messages: AlertMessage[]): Promise<Unnamed[]> {
  const found: Omit<Unnamed, 'acknowledgedBy'>[] = [];
  const named = messages.flatMap((message) => {
    if (!isIncident(message) && !isFlapping(message)) return [];
    const id = isIncident(message) ? message.incident : message.openIncident;
    return id === undefined ? [] : { id, message };
  });
  const stored = new Map(
    (
      await selectIncidents(
        db,
        named.map(({ id }) => id),
      )
    ).map((one) => [one.id, one]),
  );
  for (const { id, message } of named) {
    const incident = await findIncident(db, id, stored.get(id) ?? null);
    if (incident === null) continue;
    const isResolved = incident.resolvedAtMs !== null;
    found.push({
      kind: 'incident',
      id: incident.id,
      message,
      url: message.links.incident,
      isResolved,
    });
  }
  if (found.length === 0) return [];
  const acks = await selectAcks(
    db,
    found.map(({ id }) => id),
  );
  return found.map((one) => ({ ...one, acknowledgedBy: acks.get(one.id)?.actor ?? null }));
}

/** Leaves out those that do not wait, so it can be repeated. */
export async function acknowledgeAll(
  database: Database,
  alerts: readonly ToldAlert[],
  by: { readonly actor: Actor; readonly atMs: number },
  apiUrl: string,
): Promise<void> {
  const ack = { note: null, ...by };
  const listWaiting = (kind: ToldAlert['kind']) =>
    alerts.flatMap((one) => (one.kind === kind && isWaiting(one) ? one.id : []));
  const [id, ...peers] = listWaiting('incident');
  if (id !== undefined) await acknowledge(database, { ...ack, id, peers }, apiUrl);
  const warnings = listWaiting('warning');
  for (let from = 0; from < warnings.length; from += WARNINGS_AT_ONCE) {
    const ids = warnings.slice(from, from + WARNINGS_AT_ONCE);
    await acknowledgeWarnings(database, { ...ack, ids }, apiUrl);
  }
}
