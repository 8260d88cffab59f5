/** A problem of the monitoring itself, and its recovery. */
import { isWorse, type OtherMembers, type Severity } from '@trustmonitor/alerting';
import {
  formatTimestamp,
  type Timestamp,
  type NoticeTopic,
  type Uuid7,
} from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import { listOthers } from '../group-words.ts';
import type { Acknowledgement, AlertKind, NamedMonitor } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import {
  ackFacts,
  describeSpan,
  fact,
  factIf,
  linksTo,
  listFact,
  timeFacts,
  uncheckedFacts,
} from '../story-facts.ts';
import { placeFacts } from './which-monitor.ts';
import type { FlagMessage } from './agent-flags.ts';
import type { GapMessage } from './gap.ts';
import type { MonitoringMessage } from './unknown.ts';

export interface NoticeMessage {
  readonly type: 'monitoring.failing' | 'monitoring.acknowledged' | 'monitoring.recovered';
  readonly at: Timestamp;
  readonly since: Timestamp;
  /** Unknown monitors have types of their own, except for an acknowledgement. */
  readonly topic: NoticeTopic | 'monitoring.unknown';
  /** The id of its alert, or of the first subject's. Absent if it has not passed the router. */
  readonly notice?: Uuid7;
  readonly summary: string;
  /** The affected regions, channels or coordinators; empty if the topic has a single instance. */
  readonly subjects: readonly string[];
  /** If several subjects fail: the summary of each. */
  readonly summaries?: Readonly<Record<string, string>>;
  /** The monitors of unrecorded outages, unless there are too many to describe. */
  readonly targets?: readonly NamedMonitor[];
  /** The unrecorded outages, or the first of many. */
  readonly outages?: readonly UnrecordedOutage[];
  /** How many monitors it leaves two minutes overdue. */
  readonly unchecked?: number;
  readonly acknowledged?: Acknowledgement;
  readonly links: { readonly notices: string; readonly runbook: string };
}

export interface UnrecordedOutage {
  readonly monitor: NamedMonitor;
  /** Such as `down` or `partly down`. */
  readonly state: string;
  readonly reason: string;
  /** How many further monitors of its incident group it speaks for. */
  readonly others: number;
  /** Both only in a page, and as its incident would have them. */
  readonly members?: OtherMembers;
  readonly severity?: Severity;
  readonly isReminder: boolean;
  /** Checks have seen it up again, and all that the message speaks for. */
  readonly isAllClear: boolean;
}

export type AnyNotice = NoticeMessage | MonitoringMessage | GapMessage | FlagMessage;

export const isNotice = (message: { readonly type: string }): message is AnyNotice =>
  message.type.startsWith('monitoring.');

/** Whether it says that outages are down which have no incident. */
export const isUnrecordedPage = (message: {
  readonly type: string;
}): message is NoticeMessage & { type: 'monitoring.failing'; topic: 'outage.unrecorded' } =>
  message.type === 'monitoring.failing' &&
  'topic' in message &&
  message.topic === 'outage.unrecorded';

const UNRECORDED_KEY = 'outage.unrecorded/';

/** The key under which receivers track a monitor's outage that has no incident. */
export const writeUnrecordedKey = (monitor: string): string => UNRECORDED_KEY + monitor;
export const isUnrecordedKey = (key: string): boolean => key.startsWith(UNRECORDED_KEY);

type About = Pick<NoticeMessage, 'topic' | 'subjects'>;

interface NoticeNews {
  /** Unknown monitors have a message of their own kind. */
  readonly topic: NoticeTopic | 'monitoring.unknown';
  readonly subject: string;
  readonly detail: string;
  readonly sinceMs: number;
}

const RECOVERED: Readonly<Record<NoticeTopic, string>> = {
  'rounds.overdue': 'All monitors are checked on schedule again',
  'outbox.growing': 'Notifications are no longer delayed',
  'outbox.given_up': 'No message was given up for a day',
  'region.lost': 'Agents reconnected',
  'broker.away': 'The broker is connected again',
  'database.away': 'The database can be reached again, and decisions are written',
  'region.quarantined': 'Regions left quarantine and vote again',
  'quarantine.withheld': 'Enough regions are available again',
  'fleet.held': 'Incidents open without an extra check again',
  'credential.ending': 'Certificates and keys were renewed',
  'clock.wrong': 'Clocks agree again',
  'log.refused': 'Agents sign the transparency log again',
  'timestamp.failing': 'Time-stamps work again',
  'selfcheck.failing': 'The self-check passes again',
  'monitoring.gap': 'Watching again',
  'disk.filling': 'The disk is not filling up any more',
  'resource.exhausted': 'The shortage is over',
  'outage.unrecorded': 'No longer reported as down',
  'evidence.discarded': 'No signed record was discarded for a day',
  'evidence.failing': 'The newest evidence verifies again',
  'evidence.limit': 'Evidence is well within its limits again',
  'oncall.gap': 'On call is covered again',
  'paging.gap': 'A paging problem has ended or changed',
  'backup.failing': 'Backups are made again',
  'subscribers.failing': 'Subscribers are emailed again',
  'chat.disconnected': 'Buttons in the chat work again',
  'server.limited': 'The checks fit into their server’s rate again',
  'report.failing': 'Monthly reports are signed and sent again',
};

export function failingMessages(
  some: readonly NoticeNews[],
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  return byTopic(some).flatMap(([topic, about]) => {
    const [first, ...others] = about.map((one): NoticeMessage => ({
      type: 'monitoring.failing',
      ...common(topic, [one], nowMs, apiUrl),
      summary: one.detail,
    }));
    return first ? joinNotices(first, others) : [];
  });
}

/** One message for several of the same type and topic. */
export function joinNotices(first: NoticeMessage, others: readonly NoticeMessage[]): NoticeMessage {
  if (others.length === 0) return first;
  const all = [first, ...others];
  const subjects = all.flatMap((one) => one.subjects);
  const joined = {
    ...first,
    subjects,
    since: all.map(({ since }) => since).toSorted()[0] ?? first.since,
  };
  const texts = [...new Set(all.map(({ summary }) => summary))];
  if (first.type !== 'monitoring.failing') {
    const lead = first.summary.slice(0, first.summary.indexOf(': ') + 2);
    const isList = lead.endsWith(': ') && texts.every((text) => text.startsWith(lead));
    const items = texts.map((text) => text.slice(lead.length));
    const by = items.some((item) => item.includes(' ')) ? '; ' : ', ';
    return { ...joined, summary: isList ? lead + items.join(by) : texts.join('; ') };
  }
  return {
    ...joined,
    summary:
      first.topic === 'region.lost'
        ? `No agent is connected in ${listSome(subjects)}, so these regions have no vote`
        : texts.join('; '),
    summaries: Object.fromEntries(all.map((one) => [one.subjects.join(), one.summary])),
  };
}

export function asAcknowledged(message: NoticeMessage | MonitoringMessage): NoticeMessage {
  const type = 'monitoring.acknowledged';
  if ('topic' in message) return { ...message, type };
  const { at, since, summary, acknowledged, notice, links } = message;
  return {
    type,
    at,
    since,
    topic: 'monitoring.unknown',
    summary,
    subjects: [],
    ...(notice && { notice }),
    ...(acknowledged && { acknowledged }),
    links: { notices: links.agents, runbook: links.runbook },
  };
}

/** For receivers that keep an alert for each subject, under its own title. */
export function splitBySubject(message: NoticeMessage): NoticeMessage[] {
  const { subjects, summaries, summary, targets, outages } = message;
  if (summaries === undefined) return [message];
  return subjects.map((one) => ({
    ...message,
    subjects: [one],
    summary: summaries[one] ?? summary,
    ...(targets && { targets: targets.filter(({ id }) => id === one) }),
    ...(outages && { outages: outages.filter(({ monitor }) => monitor.id === one) }),
  }));
}

export function acknowledgedMessage(
  outages: readonly NoticeNews[],
  words: Pick<NoticeMessage, 'summary' | 'acknowledged'>,
  nowMs: number,
  apiUrl: string,
): NoticeMessage {
  return {
    type: 'monitoring.acknowledged',
    ...common('outage.unrecorded', outages, nowMs, apiUrl),
    ...words,
  };
}

export function recoveredMessages(
  some: readonly NoticeNews[],
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  return byTopic(some).map(([topic, about]) => {
    const message = common(topic, about, nowMs, apiUrl);
    return { type: 'monitoring.recovered', ...message, summary: describeRecovery(message, about) };
  });
}

function describeRecovery(
  message: About & { readonly topic: NoticeTopic },
  about: readonly NoticeNews[],
): string {
  const { topic } = message;
  if (topic === 'paging.gap')
    return `${RECOVERED[topic]}. It was: ${about.map(({ detail }) => detail).join('; ')}`;
  if (topic === 'outage.unrecorded')
    return `${RECOVERED[topic]}: ${listSome(about.map(nameOutage))}`;
  // A subject may end with the threshold that was passed: `key ring, 1 day`.
  const named = listNamed(message, true).map((one) => one.replace(/, \d+ days?$/, ''));
  const subjects = [...new Set(named)].map(nameCredential);
  const where = subjects.join(', ');
  return RECOVERED[topic] + (where === '' ? '' : `: ${where}`);
}

/** As its page named the monitor. The notice keeps only that sentence and the id. */
const nameOutage = ({ detail, subject }: NoticeNews): string =>
  /^(.+?) is (?:partly )?down\b/.exec(detail)?.[1] ?? subject;

/** Subjects are stored, so this one keeps a name that few readers know. */
export const nameCredential = (subject: string): string =>
  subject.replace(/^key ring\b/, 'list of signing keys');

/** The subjects of gaps are ids. A person who could not be reached is not the one who covers the gap. */
function listNamed({ topic, subjects }: About, isOver: boolean): readonly string[] {
  if (topic === 'paging.gap') return [];
  return topic === 'oncall.gap' && isOver ? subjects.filter((one) => !one.includes('@')) : subjects;
}

function common(topic: NoticeTopic, some: readonly NoticeNews[], nowMs: number, apiUrl: string) {
  return {
    at: formatTimestamp(nowMs),
    since: formatTimestamp(Math.min(...some.map(({ sinceMs }) => sinceMs))),
    topic,
    subjects: some.map(({ subject }) => subject).filter((subject) => subject !== ''),
    links: { notices: pagesOf(apiUrl).overview, runbook: runbookUrl(apiUrl, topic) },
  };
}

/** A notice without a subject is an alert under the topic's own key, so it shares no message with the others. */
function byTopic(some: readonly NoticeNews[]): [NoticeTopic, NoticeNews[]][] {
  const topics = [...new Set(some.map(({ topic }) => topic))];
  return topics
    .filter((topic) => topic !== 'monitoring.unknown')
    .flatMap((topic) =>
      [true, false].map((isWhole): [NoticeTopic, NoticeNews[]] => [
        topic,
        some.filter((one) => one.topic === topic && (one.subject === '') === isWhole),
      ]),
    )
    .filter(([, about]) => about.length > 0);
}

/** The worst of its outages. One that it does not describe is taken to be down. */
function rateOutages({ subjects, outages = [] }: NoticeMessage): Severity {
  return subjects
    .map((id) => outages.find(({ monitor }) => monitor.id === id)?.severity ?? 'critical')
    .reduce((worst, one) => (isWorse(one, worst) ? one : worst), 'info');
}

export const NOTICE: AlertKind<NoticeMessage> = {
  types: {
    'monitoring.failing': 'failing',
    'monitoring.acknowledged': 'acknowledged',
    'monitoring.recovered': 'recovered',
  },
  isAcknowledgeable: (message) =>
    message.type === 'monitoring.failing' && message.notice !== undefined,
  describe(message, time) {
    const { topic, subjects, links } = message;
    const isOver = message.type === 'monitoring.recovered';
    // Visitors can cause the first, and must not be able to wake the team. The next four can wait for the day.
    // The last lasts seconds, and its outages page for themselves.
    const isQuiet = [
      'subscribers.failing',
      'paging.gap',
      'evidence.limit',
      'chat.disconnected',
      'server.limited',
      'fleet.held',
    ].includes(topic);
    const severity =
      isQuiet || topic === 'oncall.gap' ? 'warning' : message.unchecked ? 'critical' : 'error';
    return {
      lead: describeSpan(message, isOver, time),
      facts: [
        ...uncheckedFacts(message),
        ...ackFacts(message, time),
        ...factIf('Note', message.acknowledged?.note),
        ...(message.targets ?? []).flatMap((monitor) => placeFacts({ ...message, monitor })),
        ...(message.outages ?? []).flatMap(({ members }) =>
          members ? listOthers({ others: members }, false) : [],
        ),
      ],
      fields: [
        fact('Topic', topic),
        ...listFact('About', listNamed(message, isOver).map(nameCredential)),
        ...timeFacts(message, false),
      ],
      links: linksTo({ Open: links.notices, Runbook: links.runbook }),
      severity: isUnrecordedPage(message) ? rateOutages(message) : severity,
      ...(isQuiet && { isQuiet }),
      alert: isOver ? 'close' : message.type === 'monitoring.acknowledged' ? 'acknowledge' : 'open',
      // Notified together, but resolved individually.
      keys: subjects.length === 0 ? [topic] : subjects.map((subject) => `${topic}/${subject}`),
    };
  },
};
