/** The steps of a warning. */
import type { Severity, Item } from '@trustmonitor/alerting';
import {
  formatTimestamp,
  targetOf,
  type Monitor,
  type Timestamp,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Acknowledgement, AlertKind, NamedMonitor } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { UNOBSERVED } from '../regions.ts';
import { runbookUrl, type RunbookSubject } from '../runbooks.ts';
import {
  ackFacts,
  describeSpan,
  fact,
  factIf,
  linksTo,
  monitorFacts,
  nameAcknowledger,
  regionFacts,
  runbookFacts,
  runbookOf,
  timeFacts,
} from '../story-facts.ts';

export interface WarningMessage {
  readonly type: `warning.${Item['step']}`;
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly warning: Uuid7;
  /** The alert's name at receivers that track alerts. */
  readonly key: string;
  readonly kind: string;
  readonly severity: Severity;
  /** One of the monitors that see it. */
  readonly monitor: NamedMonitor;
  readonly summary: string;
  readonly reason: string;
  readonly advice: string | null;
  readonly regions: readonly string[];
  readonly acknowledged?: Acknowledgement;
  readonly runbook: string | null;
  readonly links: {
    readonly warning: string;
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
  };
}
export function isWarning(message: { readonly type: string }): message is WarningMessage {
  return message.type.startsWith('warning.');
}

/** Also an anomaly and a burn rate alert, whose messages have types of their own. */
export function hasWarning<T extends object>(
  message: T,
): message is T & { readonly warning: Uuid7 } {
  return 'warning' in message;
}

interface WarningNews extends Pick<
  WarningMessage,
  'kind' | 'severity' | 'summary' | 'reason' | 'advice' | 'regions'
> {
  readonly id: Uuid7;
  readonly alertKey: string;
  readonly openedAt: Date;
  readonly resolution: string | null;
  readonly acknowledged: Acknowledgement | null;
}

export function warningMessage(
  step: Item['step'],
  warning: WarningNews,
  context: Pick<Context, 'atMs' | 'apiUrl' | 'actorName'> & { monitor: Monitor },
): WarningMessage {
  const { id, name, check, runbook } = context.monitor;
  const monitor = { id, name, target: targetOf(check) };
  return writeWarning(step, warning, { ...context, monitor, runbook, about: { monitor: id } });
}

interface Context extends Pick<WarningMessage, 'monitor' | 'runbook'> {
  readonly atMs: number;
  readonly apiUrl: string;
  readonly about?: RunbookSubject;
  /** The name of the person who took this step. */
  readonly actorName?: string | undefined;
}

export function writeWarning(
  step: Item['step'],
  warning: WarningNews,
  { monitor, runbook, atMs, apiUrl, about, actorName: name }: Context,
): WarningMessage {
  const { id, alertKey, kind, severity, reason, advice, regions } = warning;
  const acknowledged = warning.acknowledged && { ...warning.acknowledged, ...(name && { name }) };
  return {
    type: `warning.${step}`,
    at: formatTimestamp(atMs),
    since: formatTimestamp(warning.openedAt.getTime()),
    warning: id,
    key: alertKey,
    kind,
    severity,
    monitor,
    summary: summarise(step, { ...warning, acknowledged }),
    reason,
    advice,
    regions,
    ...(step === 'acknowledged' && acknowledged && { acknowledged }),
    runbook,
    links: { warning: pagesOf(apiUrl).warning(id), runbook: runbookUrl(apiUrl, 'warning', about) },
  };
}

const LOST_SIGHT = 'No longer observed';

export const hasLostSight = ({ type, summary }: WarningMessage): boolean =>
  type === 'warning.resolved' && summary.startsWith(LOST_SIGHT);

function summarise(step: Item['step'], warning: WarningNews): string {
  const { summary, resolution, acknowledged } = warning;
  if (step === 'resolved' && resolution?.startsWith(UNOBSERVED))
    return `${LOST_SIGHT}${resolution.slice(UNOBSERVED.length)}: ${summary}`;
  if (step === 'resolved') return `Resolved: ${summary} (${resolution ?? ''})`;
  if (step !== 'acknowledged' || acknowledged === null) return summary;
  const [by, { note }] = [nameAcknowledger(acknowledged), acknowledged];
  return `${by} acknowledged: ${summary}${note === null ? '' : ` (${note})`}`;
}

export const WARNING: AlertKind<WarningMessage> = {
  types: {
    'warning.opened': 'warned',
    'warning.escalated': 'not acknowledged',
    'warning.updated': 'changed',
    'warning.acknowledged': 'acknowledged',
    'warning.reminder': 'still open',
    'warning.resolved': 'resolved',
  },
  isAcknowledgeable: ({ type }) => type !== 'warning.acknowledged' && type !== 'warning.resolved',
  describe(message, time) {
    const { type, monitor, summary, reason, advice, regions, runbook, links } = message;
    const isOver = type === 'warning.resolved';
    return {
      title: isOver ? summary : time.convert(`${summary}: ${reason}`),
      lead: describeSpan(message, isOver, time),
      facts: isOver
        ? []
        : [
            ...ackFacts(message, time),
            ...regionFacts(regions),
            ...factIf('What to do', advice),
            ...runbookFacts(runbook),
          ],
      fields: [
        ...monitorFacts(monitor),
        fact(isOver ? 'Original reason' : 'Reason', reason),
        ...timeFacts(message, isOver),
      ],
      links: linksTo({ Open: links.warning, Runbook: runbookOf(message) }),
      severity: message.severity,
      alert: isOver ? 'close' : type === 'warning.acknowledged' ? 'acknowledge' : 'open',
      ...(hasLostSight(message) && { isStillFailing: true }),
      keys: [message.key],
      subject: monitor.id,
    };
  },
};
