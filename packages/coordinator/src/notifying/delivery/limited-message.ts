/** Fits a message to a limited channel, by its `only` at the time of each attempt. */
import { isSelected, type Selectable, type Selector } from '@trustmonitor/protocol';
import type { Tenures } from '../../platform/store/tenures/index.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import { beginAtArrival, listNamedMonitors } from '../../messages/limited.ts';
import { prepareAlert } from '../../messages/prepare.ts';
import { groupMessages } from '../../messages/message.ts';
import type { AlertMessage, Message } from '../../messages/story.ts';
import { findStart } from '../../messages/story-facts.ts';
import type { Views } from './directory.ts';
import { findFormerName } from './team-message.ts';

/** Null if it gets nothing of it. `reach`: the teams that the channel belongs to. */
export async function limitedMessage(
  views: Views,
  message: Message,
  only: Selector,
  reach: Reach,
): Promise<Message | null> {
  const all = (message.type === 'alerts.grouped' ? message.alerts : [message]) as AlertMessage[];
  const isTheirs = (monitor: Selectable): boolean =>
    isSelected(monitor, only) && reach.has({ teams: monitor.teams ?? [] });
  const { monitors, tenures } = await views.readMonitors(all.flatMap(listNamedMonitors));
  const own = new Map(monitors.filter(isTheirs).map((one) => [one.id, one]));
  const fitted = [];
  for (const whole of all) {
    const alert = tenures ? keepOwnTime(whole, tenures, isTheirs) : whole;
    const view = { of: 'limited', findOwn: (id: string) => own.get(id) } as const;
    let seen = prepareAlert(alert, view);
    // Only a message without details needs the former name, which costs a statement.
    if (seen?.type === 'alert.withheld')
      seen = prepareAlert(alert, {
        ...view,
        formerName: await findFormerName(views, alert, isTheirs),
      });
    if (seen !== null) fitted.push(seen);
  }
  return fitted.length === 0 ? null : groupMessages(fitted, Date.parse(message.at));
}

/** Leaves out the time of an outage before its monitor was handed to the channel's client. */
function keepOwnTime(
  alert: AlertMessage,
  tenures: Tenures,
  isTheirs: (monitor: Selectable) => boolean,
): AlertMessage {
  if (!isIncident(alert)) return alert;
  const { id } = alert.monitor;
  if (tenures.findHandoverMs(id, Date.parse(findStart(alert))) === null) return alert;
  const arrivedMs = tenures.list(id).findLast((one) => !isTheirs(one))?.toMs ?? Infinity;
  return arrivedMs === Infinity ? alert : beginAtArrival(alert, arrivedMs);
}
