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
import type { Story } from '@trustmonitor/channels';
import {
  countOthers,
  describeSharedEnd,
  describeSummary,
  listOthers,
  type GroupFields,
} from '../group-words.ts';
import { MAX_TITLE } from '../headline.ts';
import type { LocalTime } from '../local-time.ts';

export interface WarningMessage extends GroupFields {
  readonly type: `warning.${Item['step']}`;
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly warning: Uuid7;
  /** The alert's name at receivers that track alerts. */
  readonly key: string;
  /** For a pager that has the outage under this key: the incident whose news this is. */
  readonly continuedAs?: Uuid7;
  readonly kind: string;
  /** It reports something that happened once, such as a changed value. No other message follows. */
  readonly isOneOff?: true;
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
  context: Pick<Context, 'atMs' | 'apiUrl'> & { monitor: Monitor },
): WarningMessage {
  const { id, name, check, runbook } = context.monitor;
  const monitor = { id, name, target: targetOf(check) };
  return writeWarning(step, warning, { ...context, monitor, runbook, about: { monitor: id } });
}

interface Context extends Pick<WarningMessage, 'monitor' | 'runbook'> {
  readonly atMs: number;
  readonly apiUrl: string;
  readonly about?: RunbookSubject;
}

export function writeWarning(
  step: Item['step'],
  warning: WarningNews,
  { monitor, runbook, atMs, apiUrl, about }: Context,
): WarningMessage {
  const { id, alertKey, kind, severity, reason, advice, regions, acknowledged } = warning;
  return {
    type: `warning.${step}`,
    at: formatTimestamp(atMs),
    since: formatTimestamp(warning.openedAt.getTime()),
    warning: id,
    key: alertKey,
    kind,
    severity,
    monitor,
    summary: summarise(step, warning),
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
  isAcknowledgeable: ({ type, isOneOff }) =>
    !isOneOff && type !== 'warning.acknowledged' && type !== 'warning.resolved',
  describe(message, time) {
    const { type, monitor, reason, advice, regions, runbook, links } = message;
    const isOver = type === 'warning.resolved';
    const { facts, ...words } = isOver
      ? describeEnd(message, time)
      : describeProblem(message, time);
    return {
      ...words,
      facts: [
        ...facts,
        ...listOthers(message, isOver),
        ...(isOver
          ? []
          : [
              ...ackFacts(message, time),
              ...regionFacts(regions),
              ...factIf('What to do', advice),
              ...runbookFacts(runbook),
            ]),
      ],
      fields: [
        ...monitorFacts(monitor),
        fact(isOver ? 'Original reason' : 'Reason', reason),
        ...timeFacts(message, isOver),
      ],
      links: linksTo({ Open: links.warning, Runbook: runbookOf(message) }),
      severity: message.severity,
      alert: chooseAction(message),
      ...describeSummary(message),
      keys: [message.key],
      subject: monitor.id,
    };
  },
};

function chooseAction({ type, isOneOff }: WarningMessage): Story['alert'] {
  if (isOneOff) return 'pulse';
  if (type === 'warning.resolved') return 'close';
  return type === 'warning.acknowledged' ? 'acknowledge' : 'open';
}

type Words = Pick<Story, 'title' | 'lead' | 'facts' | 'isStillFailing'>;

function describeProblem(message: WarningMessage, time: LocalTime): Words {
  const { kind, summary, reason, regions, others } = message;
  const lead = describeSpan(message, false, time);
  const what = summary + countOthers(others?.down);
  const isByRegion =
    (kind === 'region' || kind === 'unconfirmed') &&
    regions.some((one) => reason.startsWith(`${one}: `));
  if (!isByRegion) return { title: time.convert(`${what}: ${reason}`), lead, facts: [] };
  // The summary names the regions, so what they all saw is said once.
  const seen = regions.reduce((text, one) => text.replace(`; ${one}: `, '\n'), `; ${reason}`);
  const [first = reason, ...different] = new Set(seen.split('\n').slice(1));
  const why = time.convert(different.length === 0 ? first : reason);
  // Details follow a reason in parentheses.
  const short = different.length === 0 ? why.replace(/ \(.*/s, '') : why;
  const title =
    [`${what}: ${why}`, `${what}: ${short}`].find(({ length }) => length <= MAX_TITLE) ?? what;
  return { title, lead: title.endsWith(why) ? lead : `${why}. ${lead}`, facts: [] };
}

function describeEnd(message: WarningMessage, time: LocalTime): Words {
  const { summary, monitor } = message;
  const own = { title: summary, lead: describeSpan(message, true, time), facts: [] };
  // An SMS may have room only for the first clause, so that one names the monitor.
  const title = `${monitor.name} is ${UNOBSERVED}${summary.slice(LOST_SIGHT.length).replace(/: .*/s, '')}`;
  return (
    describeSharedEnd(message, time) ??
    (hasLostSight(message) ? { ...own, title, isStillFailing: true } : own)
  );
}
