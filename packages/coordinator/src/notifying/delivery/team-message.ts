/**
 * Fits a message to the teams whose channel or member gets it. The router has chosen them by what they
 * may see; this asks again at each attempt, since teams change while a message waits.
 */
import { confine, type Selectable } from '@trustmonitor/protocol';
import { selectSlo } from '../../alerting/slo/slos-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { Reach } from '../../platform/teams/index.ts';
import { selectWarningPage } from '../../alerting/warnings/warnings-table.ts';
import {
  buildStory,
  type Message,
  type AlertMessage,
  type GroupMessage,
} from '../../messages/story.ts';
import { BURN } from '../../messages/as-warning.ts';
import { groupMessages } from '../../messages/message.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import { isWarning } from '../../messages/kinds/warning.ts';
import { fitToTeams, prepareAlert } from '../../messages/prepare.ts';
import { fitNotice, withhold } from '../../messages/withheld.ts';
import { isInbound } from '../../messages/kinds/inbound.ts';
import { selectAlert, selectLatestChange } from '../../messages/alerts-table.ts';
import { isNotice, type AnyNotice, type NoticeMessage } from '../../messages/kinds/notice.ts';

/** These are about what all teams rely on, and name no monitor, channel, page or person. */
const COMMON_TOPICS: readonly NoticeMessage['topic'][] = [
  'monitoring.unknown',
  'rounds.overdue',
  'region.lost',
  'broker.away',
  'database.away',
  'region.quarantined',
  'quarantine.withheld',
  'fleet.held',
  'clock.wrong',
  'selfcheck.failing',
  'monitoring.gap',
  'disk.filling',
  'resource.exhausted',
];

/** Empty for a message that has not passed the router. */
export function alertsIn(message: Message): AlertMessage[] {
  const all = message.type === 'alerts.grouped' ? message.alerts : [message];
  return all.filter((one): one is AlertMessage => 'monitor' in one || 'notice' in one);
}

interface Seen {
  readonly alert: AlertMessage;
  /** It is about nothing but their monitors. */
  readonly isOwn: boolean;
  /** Null if they see all. */
  readonly sees: ((monitor: string) => boolean) | null;
}

/** The message's alerts, without the monitors of other teams. */
export async function alertsAsSeen(db: Queryable, message: Message, reach: Reach): Promise<Seen[]> {
  const among = await reach.ids(db);
  if (among === null) return alertsIn(message).map((alert) => ({ alert, isOwn: true, sees: null }));
  const ids = alertsIn(message)
    .filter(isWarning)
    .map(({ warning }) => warning);
  const warnings = await selectWarningPage(db, { id: ids, among, teams: reach.teams }, ids.length);
  const own = new Set(warnings.flatMap((one) => (one.concernsOthers ? [] : [one.id])));
  const sees = (id: string): boolean => among.includes(id);
  const seen: Seen[] = [];
  for (const one of alertsIn(message)) {
    const alert = fitToTeams(one, sees);
    const isOthers = isWarning(alert) && !own.has(alert.warning);
    seen.push({ alert, sees, isOwn: !isOthers && (await isWithin(db, alert, reach, among)) });
  }
  return seen;
}

async function isWithin(db: Queryable, alert: AlertMessage, reach: Reach, among: string[]) {
  if (isNotice(alert)) return concernsTeams(db, alert, reach, among);
  if ('slo' in alert) {
    if (alert.monitor !== null) return among.includes(alert.monitor);
    const stored = await selectSlo(db, alert.slo);
    // The last message of a deleted SLO holds only its id, as its key does.
    if (stored === null) return alert.objective === null;
    return reach.hasSelected(db, confine(stored.definition.selector, stored.claim));
  }
  const hasNoMonitor = isInbound(alert) || (isWarning(alert) && alert.kind === BURN);
  return hasNoMonitor || among.includes(alert.monitor.id);
}

/** Whether it is about their private region, or leaves one of their monitors unchecked. */
async function concernsTeams(db: Queryable, notice: AnyNotice, reach: Reach, among: string[]) {
  const own = new Set(among);
  for (const key of buildStory(notice).keys) {
    const { monitor, covers = [] } = (await selectLatestChange(db, key))?.facts ?? {};
    if (reach.has({ teams: monitor?.teams ?? [] }) || covers.some((id) => own.has(id))) return true;
  }
  return false;
}

/** Never drops anything: what is not theirs arrives without its details. */
export async function teamMessage(
  db: Queryable,
  message: Message,
  reach: Reach,
  apiUrl: string,
): Promise<Message> {
  if (!reach.isLimited) return message;
  if (isNotice(message)) return teamNotice(message, (await reach.ids(db)) ?? [], apiUrl);
  if (alertsIn(message).length === 0) return message;
  return groupMessages(await fitAlerts(db, message, reach, apiUrl), Date.parse(message.at));
}

export async function fitAlerts(
  db: Queryable,
  message: Message,
  reach: Reach,
  apiUrl: string,
): Promise<GroupMessage['alerts']> {
  const fitted = [];
  const isTheirs = ({ teams = [] }: Selectable): boolean => reach.has({ teams });
  for (const { alert, isOwn, sees } of await alertsAsSeen(db, message, reach)) {
    const formerName = isOwn ? undefined : await findFormerName(db, alert, isTheirs);
    const prepared = prepareAlert(
      alert,
      sees ? { of: 'teams', sees, isOwn, formerName, apiUrl } : { of: 'everything' },
    );
    if (prepared !== null) fitted.push(prepared);
  }
  return fitted;
}

/** What the alert's monitor was called while it was theirs. */
export async function findFormerName(
  db: Queryable,
  alert: AlertMessage,
  wasTheirs: (monitor: Selectable) => boolean,
) {
  const [key = ''] = isIncident(alert) ? [alert.incident] : buildStory(alert).keys;
  const { movedFrom = [] } = (await selectAlert(db, key)) ?? {};
  return movedFrom.findLast(wasTheirs)?.name;
}

function teamNotice(message: AnyNotice, among: readonly string[], apiUrl: string): Message {
  if (!('topic' in message) || COMMON_TOPICS.includes(message.topic))
    return fitNotice(message, (id) => among.includes(id));
  const isTheirs =
    message.topic === 'outage.unrecorded' && message.subjects.every((id) => among.includes(id));
  return isTheirs ? message : withhold(message, apiUrl);
}
