/** Sent instead of each change while a monitor is flapping. */
import { severityOf, type Life } from '@trustmonitor/alerting';
import type { Story } from '@trustmonitor/channels';
import { formatTimestamp, type Timestamp, type Uuid7, type Verdict } from '@trustmonitor/protocol';
import { writeHeadline } from '../headline.ts';
import type { AlertKind, NamedMonitor } from '../kind.ts';
import type { LocalTime } from '../local-time.ts';
import { describeUnobserved } from '../regions.ts';
import { runbookUrl } from '../runbooks.ts';
import {
  describeAck,
  fact,
  factIf,
  formatLength,
  linksTo,
  monitorFacts,
  runbookFacts,
  runbookOf,
  timeFacts,
} from '../story-facts.ts';
import { describeQuote, describeVerdict, type IncidentMessage } from './incident.ts';

export interface FlappingMessage {
  readonly type: 'monitor.flapping' | 'monitor.settled';
  readonly at: Timestamp;
  readonly monitor: NamedMonitor;
  /** The current verdict: `down` or `partial` while an incident is open. */
  readonly verdict: Verdict;
  /** That of a newer message, if one has overtaken this. */
  readonly verdictNow?: Verdict;
  readonly summary: string;
  /** That of the open or most recent incident. */
  readonly reason?: string;
  /** Absent while the monitor is up. Acknowledging the message acknowledges this. */
  readonly openIncident?: Uuid7;
  readonly serverSays?: string;
  readonly composite?: IncidentMessage['composite'];
  readonly acknowledged?: IncidentMessage['acknowledged'];
  /** It is a later step or a reminder, because nobody has answered. */
  readonly isUnanswered?: true;
  /** While the monitor is up: how long its last outage lasted. */
  readonly outageMs?: number;
  readonly unobservedFrom?: IncidentMessage['unobservedFrom'];
  /** When flapping was detected. */
  readonly since: Timestamp;
  readonly runbook: string | null;
  readonly links: {
    /** The open or most recent incident. */
    readonly incident: string;
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
  };
}

export const isFlapping = (message: { readonly type: string }): message is FlappingMessage =>
  message.type in FLAPPING.types;

export interface FlappingNews {
  readonly isOver: boolean;
  /** A later step or a reminder. */
  readonly isRepeat?: boolean;
  readonly verdict: Verdict;
  readonly life: Life;
  readonly atMs: number;
  readonly sinceMs: number;
}

export function writeFlapping(
  {
    incident,
    monitor,
    reason,
    serverSays,
    acknowledged,
    composite,
    outageMs,
    unobservedFrom,
    runbook,
    links,
  }: IncidentMessage,
  { isOver, isRepeat, verdict, life, atMs, sinceMs }: FlappingNews,
  apiUrl: string,
): FlappingMessage {
  const isOpen = verdict !== 'up' && life === 'watched';
  const isUnobserved = verdict === 'up' && unobservedFrom !== undefined;
  const state = isUnobserved ? describeUnobserved(unobservedFrom) : verdict;
  return {
    type: isOver ? 'monitor.settled' : 'monitor.flapping',
    at: formatTimestamp(atMs),
    monitor,
    verdict,
    reason,
    ...(isOpen && { openIncident: incident }),
    ...(isOpen && serverSays !== undefined && { serverSays }),
    ...(isOpen && acknowledged !== undefined && { acknowledged }),
    ...(isOpen && isRepeat && acknowledged === undefined && { isUnanswered: true }),
    ...(verdict === 'up' && outageMs !== undefined && { outageMs }),
    ...(composite && { composite }),
    ...(isUnobserved && { unobservedFrom }),
    runbook,
    summary: isOver
      ? life === 'watched'
        ? `${monitor.name} has stopped flapping: it is ${state}`
        : `${monitor.name} is ${life}, so its flapping alert has ended`
      : `${monitor.name} is flapping, and is ${state} now`,
    since: formatTimestamp(sinceMs),
    links: {
      incident: links.incident,
      runbook: runbookUrl(apiUrl, 'monitor.flapping', { monitor: monitor.id }),
    },
  };
}

type Stored = Omit<FlappingMessage, 'verdict' | 'runbook'> & Partial<FlappingMessage>;

export const FLAPPING: AlertKind<FlappingMessage> = {
  types: { 'monitor.flapping': 'flapping', 'monitor.settled': 'no longer flapping' },
  isAcknowledgeable: ({ openIncident, verdictNow }) =>
    openIncident !== undefined && verdictNow === undefined,
  describe(message: Stored, time) {
    const { monitor, verdict = 'up', verdictNow = verdict, runbook = null, links } = message;
    const isOver = message.type === 'monitor.settled';
    const { title, facts } = writeTitle({ ...message, verdict, runbook }, time);
    const quote = describeQuote(verdictNow === verdict ? message.serverSays : undefined);
    const next = isOver ? '' : ' Only changes that last are notified.';
    const hasLength = message.outageMs !== undefined && verdictNow === 'up';
    const length = hasLength ? `The last outage lasted ${formatLength(message)}. ` : '';
    const whileOpen = message.acknowledged === undefined ? 'open' : 'acknowledge';
    return {
      title,
      lead: `${length}Flapping began at ${time.show(message.since)}.${next}${quote}`,
      facts: [...facts, ...factIf('Note', message.acknowledged?.note), ...runbookFacts(runbook)],
      fields: [...monitorFacts(monitor), fact('Verdict', verdictNow), ...timeFacts(message, false)],
      links: linksTo({ Open: links.incident, Runbook: runbookOf({ runbook, links }) }),
      severity: message.composite ? 'warning' : severityOf(verdictNow),
      alert: isOver || verdict === 'up' || verdictNow === 'up' ? 'close' : whileOpen,
      isStillFailing: verdictNow !== 'up' || message.unobservedFrom !== undefined,
      keys: [`flapping/${monitor.id}`],
      subject: monitor.id,
    };
  },
};

function writeTitle(
  {
    type,
    monitor: { name },
    verdict,
    verdictNow,
    summary,
    acknowledged,
    isUnanswered,
    unobservedFrom,
    reason = '',
  }: FlappingMessage,
  time: LocalTime,
): Pick<Story, 'title' | 'facts'> {
  const isOver = type === 'monitor.settled';
  if (verdictNow !== undefined)
    return writeHeadline(name, `is ${describeVerdict(verdictNow)} again, after flapping`);
  if (verdict === 'up')
    return isOver || unobservedFrom
      ? { title: summary, facts: [] }
      : writeHeadline(name, 'is up again, after flapping');
  const state = `is ${describeVerdict(verdict)}, and ${isOver ? 'no longer ' : ''}flapping`;
  const answer = acknowledged ? describeAck(acknowledged) : isUnanswered && 'not acknowledged';
  return writeHeadline(name, answer ? `${state}, ${answer}` : state, time.convert(reason));
}
