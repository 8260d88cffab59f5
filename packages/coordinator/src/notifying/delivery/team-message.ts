/**
 * Fits a message to the teams whose channel or member gets it. The router has chosen them by what they
 * may see; this asks again at each attempt, since teams change while a message waits.
 */
import type { Selectable } from '@trustmonitor/protocol';
import { isIncident } from '../../messages/kinds/incident.ts';
import { isNotice, type AnyNotice, type NoticeMessage } from '../../messages/kinds/notice.ts';
import { groupMessages } from '../../messages/message.ts';
import { fitToTeams, prepareAlert } from '../../messages/prepare.ts';
import {
  buildStory,
  type Message,
  type AlertMessage,
  type GroupMessage,
} from '../../messages/story.ts';
import { fitNotice, withhold } from '../../messages/withheld.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { Views } from './directory.ts';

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
export async function alertsAsSeen(views: Views, message: Message, reach: Reach): Promise<Seen[]> {
  const alerts = alertsIn(message);
  if (!reach.isLimited) return alerts.map((alert) => ({ alert, isOwn: true, sees: null }));
  const among = await views.listMonitors(reach);
  const own = await views.areOwn(alerts, reach, among);
  const sees = (id: string): boolean => among.includes(id);
  return alerts.map((one, i) => ({ alert: fitToTeams(one, sees), sees, isOwn: own[i] === true }));
}

/** Never drops anything: what is not theirs arrives without its details. */
export async function teamMessage(
  views: Views,
  message: Message,
  reach: Reach,
  apiUrl: string,
): Promise<Message> {
  if (!reach.isLimited) return message;
  if (isNotice(message)) return teamNotice(message, await views.listMonitors(reach), apiUrl);
  if (alertsIn(message).length === 0) return message;
  return groupMessages(await fitAlerts(views, message, reach, apiUrl), Date.parse(message.at));
}

export async function fitAlerts(
  views: Views,
  message: Message,
  reach: Reach,
  apiUrl: string,
): Promise<GroupMessage['alerts']> {
  const fitted = [];
  const isTheirs = ({ teams = [] }: Selectable): boolean => reach.has({ teams });
  for (const { alert, isOwn, sees } of await alertsAsSeen(views, message, reach)) {
    const formerName = isOwn ? undefined : await findFormerName(views, alert, isTheirs);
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
  views: Views,
  alert: AlertMessage,
  wasTheirs: (monitor: Selectable) => boolean,
) {
  const [key = ''] = isIncident(alert) ? [alert.incident] : buildStory(alert).keys;
  return (await views.listMoves(key)).findLast(wasTheirs)?.name;
}

function teamNotice(message: AnyNotice, among: readonly string[], apiUrl: string): Message {
  const sees = (id: string): boolean => among.includes(id);
  const isTheirs =
    !('topic' in message) ||
    COMMON_TOPICS.includes(message.topic) ||
    (message.topic === 'outage.unrecorded' && message.subjects.every(sees));
  return isTheirs ? fitNotice(message, sees) : withhold(message, apiUrl);
}
