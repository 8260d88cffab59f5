/**
 * The kinds of alert. A kind only says how its alerts are recognised and worded: all have the same life and verbs.
 * Flapping is no kind, because it is answered through its monitor's outage.
 */
import type { AckScope, AlertFacts } from '@trustmonitor/alerting';
import type { AlertResource, Uuid7 } from '@trustmonitor/protocol';
import type { NewAlertEvent } from '../../messages/alerts-table.ts';
import { asWarning } from '../../messages/as-warning.ts';
import { describeVerdict, isIncident } from '../../messages/kinds/incident.ts';
import { describeBudget } from '../../messages/kinds/slo.ts';
import { hasWarning, isWarning } from '../../messages/kinds/warning.ts';
import { nameRegions } from '../../messages/regions.ts';
import { nameAcknowledger } from '../../messages/story-facts.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Alert, AlertAck } from './alert.ts';

type Raised = Pick<Alert, 'facts' | 'message'>;
type Words = Pick<AlertResource, 'title' | 'target' | 'reason'>;

/** Null for an alert of another kind. */
type Describe = (message: AlertMessage, facts: AlertFacts) => Words | null;

const ITSELF = 'TrustMonitor itself';

/** The first that describes an alert is its kind. */
export const KINDS_OF_ALERT = {
  outage(message, { severity }) {
    if (isWarning(message) && message.kind === 'region' && severity === 'critical')
      return describePlainly(message);
    if (!isIncident(message)) return null;
    const { monitor, regionalOutage, regionsDown, verdict } = message;
    const state = regionalOutage
      ? `down from ${nameRegions(regionsDown)}`
      : describeVerdict(verdict);
    return { ...describePlainly(message), title: `${monitor.name} is ${state}` };
  },
  blind: (message, { kind, covers = [] }) =>
    kind === 'notice' && covers.length > 0
      ? {
          title: `${covers.length} ${covers.length === 1 ? 'monitor is' : 'monitors are'} not being checked`,
          target: ITSELF,
          reason: message.summary,
        }
      : null,
  notice(message, { kind }) {
    if (kind !== 'notice') return null;
    // A gap ends with the ids of its monitors, which the list of gaps shows by name.
    const isGap = 'topic' in message && message.topic === 'paging.gap';
    const title = isGap ? message.summary.replace(/ \([^()]*\)(?=[;.]|$)/g, '') : message.summary;
    return {
      title,
      target: ITSELF,
      reason: isGap ? 'See the paging problems under On call' : null,
    };
  },
  source: ({ summary }, { source }) =>
    source === undefined ? null : { title: summary, target: `Alert from ${source}`, reason: null },
  burn: (message) => ('slo' in message ? { ...describeBudget(message), target: null } : null),
  anomaly: (message) => (message.type === 'monitor.anomalous' ? describePlainly(message) : null),
  warning: describePlainly,
} satisfies Record<string, Describe>;

export type KindOfAlert = keyof typeof KINDS_OF_ALERT;

function describePlainly(message: AlertMessage): Words {
  const { monitor, reason } = message as { monitor?: { target: string }; reason?: string };
  return { title: message.summary, target: monitor?.target ?? null, reason: reason ?? null };
}

export function describeAlert({ message, facts }: Raised): Words & { kind: KindOfAlert } {
  for (const kind of Object.keys(KINDS_OF_ALERT) as KindOfAlert[]) {
    const words = KINDS_OF_ALERT[kind](message, facts);
    if (words !== null) return { kind, ...words };
  }
  return { kind: 'warning', ...describePlainly(message) };
}

type Ids = Partial<Record<'incident' | 'openIncident' | 'warning' | 'notice', Uuid7>>;

/** Undefined for a message that nobody is asked to answer. `lives-table.ts` reads the same fields. */
export function findAlertId(message: object): Uuid7 | undefined {
  const { incident, openIncident, warning, notice } = message as Ids;
  return incident ?? openIncident ?? warning ?? notice;
}

/** The event of an acknowledgement, in the types and words that were released. */
export function writeAckEvent(alert: Raised, ack: AlertAck, scope: AckScope): NewAlertEvent {
  const facts = { ...alert.facts, ack: { by: ack.by, ...scope } };
  return { step: 'acknowledged', facts, message: writeAck(alert, ack), ackUntil: ack.until };
}

function writeAck(alert: Raised, ack: AlertAck): AlertMessage {
  const { message } = alert;
  const { at, ...acknowledged } = ack;
  const [who, { note }] = [nameAcknowledger(ack), ack];
  if (isIncident(message)) {
    const summary = `${who} acknowledged the incident of ${message.monitor.name}${note === null ? '' : `: ${note}`}`;
    return { ...message, type: 'incident.acknowledged', at, summary, acknowledged };
  }
  const { title, reason } = describeAlert(alert);
  const summary = `${who} acknowledged: ${title}${note === null ? '' : ` (${note})`}`;
  const news = { at, summary, acknowledged: ack };
  if (isWarning(message)) return { ...message, ...news, type: 'warning.acknowledged' };
  if (!hasWarning(message)) return { ...message, ...news };
  return { ...asWarning(message, 'acknowledged'), ...news, ...(reason && { reason }) };
}
