/** The notifications about problems of the monitoring itself, and about their recovery. */
import { formatTimestamp, isPush, type Member, type NoticeTopic } from '@trustmonitor/protocol';
import { listSome } from '../../../platform/runtime/text.ts';
import { pagesOf } from '../../messages/links.ts';
import { runbookUrl } from '../../messages/runbooks.ts';
import { UNKNOWN_MONITORS, type Evaluation, type FiringNotice } from './notices.ts';
import type { Unknown, UnknownDetail } from './unknown-table.ts';
import type { MonitoringMessage, NoticeMessage } from '../../messages/payloads.ts';

const MAX_MONITORS_NAMED = 20;

const RECOVERED: Readonly<Record<NoticeTopic, string>> = {
  'rounds.overdue': 'All monitors are checked on schedule again',
  'outbox.growing': 'Notifications are no longer delayed',
  'outbox.given_up': 'No message was given up for a day',
  'region.lost': 'Agents reconnected',
  'broker.away': 'The broker is connected again',
  'database.away': 'The database can be reached again, and decisions are written',
  'region.quarantined': 'Regions left quarantine and vote again',
  'quarantine.withheld': 'Enough regions are available again',
  'fleet.held': 'The fleet-wide change is over, and incidents open as usual',
  'credential.ending': 'Certificates and keys were renewed',
  'clock.wrong': 'Clocks agree again',
  'log.refused': 'Witnesses cosign the transparency log again',
  'timestamp.failing': 'Time-stamps work again',
  'selfcheck.failing': 'The self-check passes again',
  'monitoring.gap': 'Watching again',
  'disk.filling': 'The disk is not filling up any more',
  'resource.exhausted': 'The shortage is over',
  'outage.unrecorded': 'No longer reported as down',
  'evidence.discarded': 'No signed record was discarded for a day',
  'oncall.gap': 'On call is covered again',
  'backup.failing': 'Backups are made again',
  'subscribers.failing': 'Subscribers are emailed again',
  'report.failing': 'Monthly reports are signed and sent again',
};

type Unknowns = Unknown & UnknownDetail & { readonly members?: readonly Member[] };

/** For all channels: one message for each topic that started to fail, and one for each that recovered. */
export function messagesOf(
  { notify, ended, failing, pending }: Evaluation,
  unknown: Unknowns,
  nowMs: number,
  apiUrl: string,
): (NoticeMessage | MonitoringMessage)[] {
  const replaced = new Set(failing.flatMap(({ replaces = [] }) => replaces));
  const recovered = ended.filter(
    ({ isNotified, subject, channels }) => isNotified && !channels && !replaced.has(subject),
  );
  // Clocks that are off alike share a notice, which is named after one of them.
  const agree = !pending.some(({ topic }) => topic === 'clock.wrong');
  const isAboutMonitors = [...notify, ...recovered].some(({ topic }) => topic === UNKNOWN_MONITORS);
  return [
    ...failingMessages(notify, nowMs, apiUrl),
    ...recoveredMessages(recovered, nowMs, apiUrl).map((one) =>
      agree && one.topic === 'clock.wrong' ? { ...one, summary: 'All clocks agree again' } : one,
    ),
    ...(isAboutMonitors ? [monitoringMessageOf(unknown, nowMs, apiUrl)] : []),
  ];
}

/** The recoveries of the notices that the channel got past the outbox. */
export function recoveriesFor(
  channel: string,
  ended: readonly FiringNotice[],
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  const known = ended.filter(({ channels }) => channels?.includes(channel) === true);
  return recoveredMessages(known, nowMs, apiUrl);
}

export function monitoringMessageOf(
  unknowns: Unknowns,
  nowMs: number,
  apiUrl: string,
): MonitoringMessage {
  const { count, sinceMs, monitors, silentRegions } = unknowns;
  const isRestored = count === 0;
  return {
    type: isRestored ? 'monitoring.restored' : 'monitoring.unknown',
    at: formatTimestamp(nowMs),
    since: formatTimestamp(sinceMs ?? nowMs),
    summary: isRestored ? 'All monitors have a verdict again' : gapSentence(unknowns),
    unknown: count,
    monitors: monitors.slice(0, MAX_MONITORS_NAMED),
    silentRegions,
    links: { agents: pagesOf(apiUrl).regions, runbook: runbookUrl(apiUrl, UNKNOWN_MONITORS) },
  };
}

function gapSentence(unknowns: Unknowns): string {
  const { count, monitors, silentRegions, forbidden = [], members = [] } = unknowns;
  const who = count === 1 ? '1 monitor is' : `${count} monitors are`;
  const silent = silentRegions.length === 0 ? '' : `; no answer from ${silentRegions.join(', ')}`;
  const tooFew = `${who} unknown: too few regions are voting${silent}${outlook(silentRegions, members)}`;
  if (forbidden.length === 0) return tooFew;
  const regions = [...new Set(forbidden.flat())].toSorted().join(', ');
  const mayNot = `agents in ${regions} may not probe`;
  const advice = 'To probe a private address, list it in TM_ALLOW_TARGETS of those agents';
  return forbidden.length === monitors.length && silentRegions.length === 0
    ? `${who} unknown: ${mayNot} ${count === 1 ? 'its target' : 'their targets'}. ${advice}`
    : `${tooFew}. Also, ${mayNot} ${forbidden.length === 1 ? 'a target' : 'some targets'}. ${advice}`;
}

/** The message goes out with the first monitor, and inhibits the notices that would name the cause. */
function outlook(silentRegions: readonly string[], members: readonly Member[]): string {
  const agents = members.filter((member) => !isPush(member));
  const countGroups = (some: readonly Member[]) => new Set(some.map(({ group }) => group)).size;
  const voting = countGroups(agents.filter(({ region }) => !silentRegions.includes(region)));
  if (silentRegions.length === 0 || agents.length === 0 || 2 * voting > countGroups(agents))
    return '';
  return voting === 0
    ? '. No region answers, so outages go unnoticed: check the broker and the server’s network'
    : '. Without them, no monitor that needs a majority gets a verdict';
}

export function failingMessages(
  some: readonly FiringNotice[],
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  return byTopic(some).map(([topic, about]) => ({
    type: 'monitoring.failing',
    ...common(topic, about, nowMs, apiUrl),
    summary: [...new Set(about.map(({ detail }) => detail))].join('; '),
  }));
}

export function recoveredMessages(
  some: readonly FiringNotice[],
  nowMs: number,
  apiUrl: string,
): NoticeMessage[] {
  return byTopic(some).map(([topic, about]) => {
    const message = common(topic, about, nowMs, apiUrl);
    const { subjects } = message;
    const where = topic === 'outage.unrecorded' ? listSome(subjects) : subjects.join(', ');
    const summary = RECOVERED[topic] + (where === '' ? '' : `: ${where}`);
    return { type: 'monitoring.recovered', ...message, summary };
  });
}

function common(topic: NoticeTopic, some: readonly FiringNotice[], nowMs: number, apiUrl: string) {
  return {
    at: formatTimestamp(nowMs),
    since: formatTimestamp(Math.min(...some.map(({ sinceMs }) => sinceMs))),
    topic,
    subjects: some.map(({ subject }) => subject).filter((subject) => subject !== ''),
    links: { notices: pagesOf(apiUrl).overview, runbook: runbookUrl(apiUrl, topic) },
  };
}

function byTopic(some: readonly FiringNotice[]): [NoticeTopic, FiringNotice[]][] {
  const topics = [...new Set(some.map(({ topic }) => topic))];
  return topics
    .filter((topic) => topic !== UNKNOWN_MONITORS)
    .map((topic) => [topic, some.filter((one) => one.topic === topic)]);
}
