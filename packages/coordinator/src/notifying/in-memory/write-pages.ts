/**
 * Turns the router's output into messages, without the database. An outage that has no incident is sent as the notice
 * `outage.unrecorded`, because there is nothing yet that an incident's links could lead to.
 */
import { randomUUID } from 'node:crypto';
import type { RoutingConfig } from '@trustmonitor/alerting';
import { receiversOf, type AlertState } from '@trustmonitor/alerting/routing';
import { confineChannel, isSelected, type Selector } from '@trustmonitor/protocol';
import { countOthers } from '../../messages/group-words.ts';
import type { Acknowledgement, NamedMonitor } from '../../messages/kind.ts';
import {
  describeOwnState,
  isAllClear,
  describeVerdict,
  isIncident,
} from '../../messages/kinds/incident.ts';
import {
  acknowledgedMessage,
  failingMessages,
  recoveredMessages,
  type NoticeMessage,
  type UnrecordedOutage,
} from '../../messages/kinds/notice.ts';
import { prepareAlert } from '../../messages/prepare.ts';
import { nameAcknowledger } from '../../messages/story-facts.ts';
import { buildStory, type Message } from '../../messages/story.ts';
import { addToolLinks } from '../../messages/tool-links.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { readChannelId } from '../../recipients/channels/former-table.ts';
import type { NewMessage } from '../../recipients/channels/outbox-table.ts';
import { prepareDraft, prepareMessage, recordOwed, type Queued } from '../delivery/enqueue.ts';
import type { FiringNotice } from '../self-monitoring/notices/notices.ts';
import type { Page } from './news.ts';
import { recallAddressee, recallReach } from './rights.ts';
import type { Snapshot } from './snapshot.ts';

const MAX_DESCRIBED = 5;
const REPEATS: Readonly<Record<string, string>> = {
  'incident.escalated': 'Not acknowledged: ',
  'incident.reminder': 'Ongoing: ',
};

/** One notification about one alert. */
export interface Line extends Queued {
  readonly mark: string;
  /** As it was then. Undefined if it had ended before the database was lost. */
  readonly alert: AlertState | undefined;
  readonly isUnrecorded: boolean;
}

export interface PageContext {
  readonly channel: string;
  readonly snapshot: Snapshot;
  readonly config: RoutingConfig;
  /** Why nothing is recorded; null for a reader whom that does not concern. */
  readonly why: string | null;
  readonly atMs: number;
  readonly apiUrl: string;
}

export function writePages(lines: readonly Line[], context: PageContext): Page[] {
  const { channel, snapshot, config, atMs } = context;
  const reach = recallReach(snapshot, channel, 'incidents:read');
  // A notice is withheld as a whole, so the outages of other teams get their own.
  const isSeen = ({ message }: Line): boolean =>
    isIncident(message) &&
    reach?.has({ teams: snapshot.memberships.get(message.monitor.id) ?? [] }) === true;
  const runs = splitIntoRuns(lines, (line) =>
    line.isUnrecorded
      ? `${line.message.type} ${isSeen(line)} ${'reopens' in line.message} ${JSON.stringify(findAck(line))}`
      : '',
  );
  return runs.flatMap((run) => {
    const isOver = run[0].message.type === 'incident.resolved';
    const messages = run[0].isUnrecorded
      ? writeUnrecorded(run, context)
      : [prepareDraft({ channel, alerts: run }, config, atMs)];
    const awaited = run.filter(
      (line) => line.isUnrecorded && (isOver || wantsRecovery(line, readChannelId(channel))),
    );
    return messages.map(({ payload, owed, recipients }) => ({
      type: 'page',
      id: randomUUID(),
      channel,
      payload: payload as Message,
      owed,
      recipients,
      atMs,
      keys: run.map(({ item }) => item.alert),
      marks: run.map(({ mark }) => mark),
      notices: awaited.flatMap(toNotice),
      isOver,
      deliveredAtMs: null,
    }));
  });
}

type Run = [Line, ...Line[]];

function writeUnrecorded(run: Run, context: PageContext): NewMessage[] {
  const { channel, snapshot, config } = context;
  const only = confineChannel(recallAddressee(snapshot, channel)?.stored.definition ?? {});
  const notices = only ? describeForClient(run, only, context) : describeOutages(run, context);
  return notices.map((notice) => {
    const about = run.flatMap(({ item, message }) =>
      isIncident(message) ? { item, message: { ...notice, subjects: [message.monitor.id] } } : [],
    );
    return prepareMessage([channel], notice, recordOwed(channel, about, config));
  });
}

/** A notice is made of words, from which the builder can take nothing out. So it is written from what the client may read. */
function describeForClient(run: Run, only: Selector, context: PageContext): NoticeMessage[] {
  const findOwn = (id: string) =>
    [context.config.subjects.get(id)?.monitor].find((one) => one && isSelected(one, only));
  const [first, ...others] = run.flatMap((line) => {
    const message = prepareAlert(line.message, { of: 'limited', findOwn });
    return message === null || message.type === 'alert.withheld' ? [] : { ...line, message };
  });
  return first ? describeOutages([first, ...others], { ...context, why: null }) : [];
}

/** Keeps the order. */
function splitIntoRuns(lines: readonly Line[], classify: (line: Line) => string): Run[] {
  const runs: Run[] = [];
  for (const line of lines) {
    const last = runs.at(-1);
    if (last !== undefined && classify(last[0]) === classify(line)) last.push(line);
    else runs.push([line]);
  }
  return runs;
}

const wantsRecovery = ({ alert }: Line, channel: string): boolean =>
  receiversOf(alert).some((one) => one.channel === channel && one.onResolve);

const findAck = ({ message }: Line): Acknowledgement | undefined =>
  isIncident(message) ? message.acknowledged : undefined;

/** Without the database, it may be unknown whether the monitor has a namesake. */
const nameMonitor = ({ name, group, qualifier = group }: NamedMonitor): string =>
  qualifier === undefined ? name : `${name} (${qualifier})`;

function toNotice({ alert, message }: Line): FiringNotice[] {
  if (!isIncident(message) || alert === undefined) return [];
  const { monitor, verdict, reason, others } = message;
  const detail = `${nameMonitor(monitor)} is ${describeVerdict(verdict)}${countOthers(others?.down)}${reason === '' ? '' : ` (${reason})`}`;
  const sinceMs = alert.openedAtMs;
  return [
    {
      topic: 'outage.unrecorded',
      subject: monitor.id,
      detail,
      blinds: false,
      sinceMs,
      isNotified: true,
    },
  ];
}

function describeOutages(run: Run, context: PageContext): NoticeMessage[] {
  const incidents = run.flatMap(({ message }) => (isIncident(message) ? message : []));
  const areAllClear = incidents.every((one) => one.type === 'incident.resolved' && isAllClear(one));
  const outages = incidents.slice(0, MAX_DESCRIBED).map((one): UnrecordedOutage => ({
    monitor: one.monitor,
    state: describeOwnState(one),
    reason: one.reason,
    others: (areAllClear ? one.others?.recovered : one.others?.down) ?? 0,
    ...(one.type !== 'incident.resolved' &&
      one.type !== 'incident.acknowledged' && {
        severity: buildStory(one).severity,
        ...(one.others && { members: one.others }),
      }),
    isReminder: one.type in REPEATS,
    isAllClear: areAllClear,
  }));
  return writeNotices(run, context).map((message) => ({ ...message, outages }));
}

function writeNotices(run: Run, { why, atMs, apiUrl }: PageContext): NoticeMessage[] {
  const notices = run.flatMap(toNotice);
  const { type } = run[0].message;
  if (type === 'incident.resolved') return recoveredMessages(notices, atMs, apiUrl);
  const outages = run.flatMap(({ message }) => (isIncident(message) ? message.monitor : []));
  const acknowledged = findAck(run[0]);
  if (acknowledged !== undefined && type === 'incident.acknowledged') {
    const summary = `${nameAcknowledger(acknowledged)} acknowledged the outage of ${listSome(outages.map(nameMonitor))}`;
    return [acknowledgedMessage(notices, { summary, acknowledged }, atMs, apiUrl)];
  }
  return failingMessages(notices, atMs, apiUrl).map((message) => {
    const what =
      notices.length > MAX_DESCRIBED
        ? `${notices.length} monitors are down: ${listSome(message.subjects)}`
        : message.summary;
    return {
      ...(isIncident(run[0].message) ? addToolLinks(message, run[0].message) : message),
      ...(acknowledged && { acknowledged }),
      ...('reopens' in run[0].message && { reopens: true }),
      ...(outages.length <= MAX_DESCRIBED && { targets: outages }),
      summary: `${acknowledged ? '' : (REPEATS[type] ?? '')}${what}${why === null ? '' : `. Not yet recorded, because ${why}`}`,
    };
  });
}
