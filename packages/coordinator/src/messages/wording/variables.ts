/** What a wording can say, and which message it is. docs/reference/channels.md lists the variables. */
import { isWorse, writeFullName } from '@trustmonitor/alerting';
import { isRecovery, linesOf, type Fact, type Story, type Template } from '@trustmonitor/channels';
import { cleanText, mapValues, type Timestamp, type WordedMessage } from '@trustmonitor/protocol';
import { isGroupFact } from '../group-words.ts';
import { isFlapping } from '../kinds/flapping.ts';
import { isAllClear, isIncident, type IncidentMessage } from '../kinds/incident.ts';
import { findMonitor } from '../kinds/which-monitor.ts';
import type { LocalTime } from '../local-time.ts';
import { findStart, formatLength, isAckFact } from '../story-facts.ts';
import type { SingleMessage } from '../story.ts';

export const WORDING_KINDS = ['outage', 'flapping', 'warning', 'notice'] as const;
/** `ended`: the alert is closed, but that is no all-clear. */
export const STATUSES = ['firing', 'acknowledged', 'resolved', 'ended'] as const;

export type Variables = {
  readonly kind: (typeof WORDING_KINDS)[number];
  readonly status: (typeof STATUSES)[number];
  readonly severity: Story['severity'];
  readonly reminder: boolean;
  readonly title: string;
  readonly text: string;
  readonly facts: readonly Pick<Fact, 'label' | 'value'>[];
  readonly monitor: Readonly<Record<'id' | 'name' | 'target' | 'group' | 'type', string | null>> & {
    readonly labels: Readonly<Record<string, string | null>>;
  };
  readonly reason: string | null;
  readonly since: Timestamp;
  readonly at: Timestamp;
  readonly duration: string;
};

/** Links, who has the alert, and what else is down. They stay below an own text. */
export const isKept = (fact: Fact): boolean =>
  fact.link !== undefined || isAckFact(fact) || isGroupFact(fact);

/** One line each, so that only the template itself can begin a line. Liquid takes an empty text for true. */
const toLine = (text = ''): string | null => cleanText(text) || null;

export function listVariables(story: Story, message: SingleMessage, time: LocalTime): Variables {
  const facts = story.facts.filter((fact) => !isKept(fact));
  const unrecorded = findUnrecorded(message);
  const monitor = unrecorded?.first?.monitor ?? findMonitor(message);
  const { notifiedAt } = message as Pick<IncidentMessage, 'notifiedAt'>;
  const span = isIncident(message) ? message : { ...story, ...(notifiedAt && { notifiedAt }) };
  const kind = readKind(message);
  const own = kind !== 'notice' && 'reason' in message ? message.reason : undefined;
  const reason = unrecorded?.first?.reason ?? own;
  return {
    kind,
    status: readStatus(story, message),
    severity: story.severity,
    reminder: unrecorded?.first?.isReminder ?? /\.(?:reminder|escalated)$/.test(message.type),
    title: cleanText(story.title),
    text: linesOf({ ...story, facts, links: [] }).join('\n'),
    facts: facts.map(({ label, value }) => ({ label: cleanText(label), value: cleanText(value) })),
    monitor: {
      id: toLine(monitor?.id),
      name: toLine(monitor?.name ?? nameSubject(message)),
      target: toLine(monitor?.target),
      group: toLine(monitor?.group),
      type: toLine(monitor?.type),
      labels: mapValues(monitor?.labels ?? {}, (one) => toLine(one)),
    },
    reason: toLine(time.convert(reason ?? '')),
    since: findStart(span),
    at: story.at,
    duration: formatLength(span),
  };
}

/** A label that the monitor lacks is empty, where another unknown variable is a fault. */
export function withLabels(values: Variables, template: Template): Variables {
  const read = template
    .listVariables()
    .flatMap(([name, member, key]) =>
      name === 'monitor' && member === 'labels' && typeof key === 'string' ? [[key, null]] : [],
    );
  const labels = {
    ...(Object.fromEntries(read) as Record<string, null>),
    ...values.monitor.labels,
  };
  return { ...values, monitor: { ...values.monitor, labels } };
}

/** Null for a message that keeps the standard words. A critical alert of a source or of regions is no mere warning. */
export function classify({ kind, status, severity }: Variables): WordedMessage | null {
  if (kind === 'outage') return status === 'firing' ? 'down' : status === 'resolved' ? 'up' : null;
  return kind === 'warning' && status === 'firing' && isWorse('error', severity) ? 'warning' : null;
}

/** Without the database, outages have the form of a notice. `first` is absent in one that an earlier release has queued. */
export function findUnrecorded(message: SingleMessage) {
  if (!('topic' in message) || message.topic !== 'outage.unrecorded') return null;
  const { subjects, outages = [] } = message;
  const others = outages.reduce((sum, { others: more }) => sum + more, subjects.length - 1);
  const [one] = outages;
  const first = one && { ...one, monitor: { ...one.monitor, name: writeFullName(one.monitor) } };
  return { first, count: subjects.length, others };
}

/** For what is no monitor: an SLO, the alert of a source, or the monitoring itself. */
function nameSubject(message: SingleMessage): string {
  if ('slo' in message) return message.name;
  if ('topic' in message && message.topic === 'outage.unrecorded') return message.subjects[0] ?? '';
  return 'monitor' in message ? message.monitor.name : 'TrustMonitor';
}

function readKind(message: SingleMessage): Variables['kind'] {
  if (isIncident(message)) {
    // A degraded monitor is up.
    const isDegraded = message.verdict === 'degraded' && message.type !== 'incident.resolved';
    return isDegraded ? 'warning' : 'outage';
  }
  if (findUnrecorded(message) !== null || 'continuedAs' in message) return 'outage';
  if (isFlapping(message)) return 'flapping';
  return 'monitor' in message ? 'warning' : 'notice';
}

function readStatus(story: Story, message: SingleMessage): Variables['status'] {
  if (story.alert === 'acknowledge') return 'acknowledged';
  if (story.alert !== 'close') return 'firing';
  return isRecovery(story) && hasRecovered(message) ? 'resolved' : 'ended';
}

function hasRecovered(message: SingleMessage): boolean {
  if (isIncident(message)) return isAllClear(message);
  // An outage in another form says so itself, or is not known to be up.
  return readKind(message) !== 'outage' || findUnrecorded(message)?.first?.isAllClear === true;
}
