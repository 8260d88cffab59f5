/**
 * Turns the router's output into messages, without the database. An outage that has no incident is sent as the notice
 * `outage.unrecorded`, because there is nothing yet that an incident's links could lead to.
 */
import { randomUUID } from 'node:crypto';
import type { AlertFacts, RoutingConfig } from '@trustmonitor/alerting';
import { receiversOf, type AlertState } from '@trustmonitor/alerting/routing';
import { isSelected, type Selectable, type Selector } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import { reachOf } from '../../platform/teams/index.ts';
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
import type { Acknowledgement, NamedMonitor } from '../../messages/kind.ts';
import { nameAcknowledger } from '../../messages/story-facts.ts';
import { limitAlert } from '../../messages/limited.ts';
import { prepareAlert } from '../../messages/prepare.ts';
import { groupMessages, isAcknowledgeable } from '../../messages/message.ts';
import type { AlertMessage, Message } from '../../messages/story.ts';
import { addToolLinks } from '../../messages/tool-links.ts';
import { withhold } from '../../messages/withheld.ts';
import type { FiringNotice } from '../self-monitoring/notices/notices.ts';
import type { Page } from './news.ts';
import { concerns, holdsFor, recallAddressee } from './rights.ts';
import type { Snapshot } from './snapshot.ts';
import { countOthers } from '../../messages/group-words.ts';
import { readChannelId } from '../../recipients/channels/former-table.ts';

const MAX_DESCRIBED = 5;
const REPEATS: Readonly<Record<string, string>> = {
  'incident.escalated': 'Not acknowledged: ',
  'incident.reminder': 'Ongoing: ',
};

/** One notification about one alert. */
export interface Line {
  readonly mark: string;
  readonly alert: AlertState;
  readonly message: AlertMessage;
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

export interface WrittenPage {
  readonly page: Page;
  /** Whether its reader may acknowledge anything in it. */
  readonly isAsking: boolean;
}

export function writePages(lines: readonly Line[], context: PageContext): WrittenPage[] {
  const { snapshot, config, atMs } = context;
  const channel = readChannelId(context.channel);
  const addressee = recallAddressee(snapshot, context.channel);
  const [token, only] = [addressee?.person?.token, addressee?.stored.definition.only];
  const may = (scope: 'incidents:read' | 'incidents:write', facts: AlertFacts): boolean =>
    token === undefined
      ? concerns(channel, facts, config)
      : holdsFor(token, scope, facts, snapshot);
  const isSeen = (line: Line): boolean => may('incidents:read', line.alert.facts);
  const seesAll =
    token === undefined
      ? config.channels.get(channel)?.teams === undefined
      : reachOf(token, 'incidents:read')?.isLimited === false;
  const wasTheirs = (monitor: Selectable): boolean =>
    token === undefined
      ? config.channels.get(channel)?.teams?.some((one) => isSelected(monitor, one)) === true
      : reachOf(token, 'incidents:read')?.has({ teams: monitor.teams ?? [] }) === true;
  const prepare = (line: Line) => {
    const { facts, movedFrom } = line.alert;
    const isOwn = isSeen(line);
    const sees = (id: string): boolean => may('incidents:read', { ...facts, covers: [id] });
    const formerName = movedFrom?.findLast(wasTheirs)?.name;
    const view = { of: 'teams', sees, isOwn, formerName, apiUrl: context.apiUrl } as const;
    return prepareAlert(line.message, seesAll && isOwn ? { of: 'everything' } : view) ?? [];
  };
  const runs = splitIntoRuns(lines, (line) =>
    line.isUnrecorded
      ? `${line.message.type} ${isSeen(line)} ${'reopens' in line.message} ${JSON.stringify(findAck(line))}`
      : '',
  );
  return runs.flatMap((run) => {
    const [first] = run;
    const isOver = first.message.type === 'incident.resolved';
    const payloads = only
      ? writeLimited(run, only, context)
      : first.isUnrecorded
        ? describeOutages(run, context).map((one) =>
            isSeen(first) ? one : withhold(one, context.apiUrl),
          )
        : [groupMessages(run.flatMap(prepare), atMs)];
    const awaited = run.filter(
      (line) => line.isUnrecorded && (isOver || wantsRecovery(line, channel)),
    );
    return payloads.map((payload) => ({
      page: {
        type: 'page',
        id: randomUUID(),
        channel: context.channel,
        payload,
        atMs,
        keys: run.map(({ alert }) => alert.facts.key),
        marks: run.map(({ mark }) => mark),
        notices: awaited.flatMap(toNotice),
        isOver,
        deliveredAtMs: null,
      },
      isAsking:
        !only &&
        run.some(
          (line) => isAcknowledgeable(line.message) && may('incidents:write', line.alert.facts),
        ),
    }));
  });
}

type Run = [Line, ...Line[]];

function writeLimited(run: Run, only: Selector, context: PageContext): Message[] {
  const { config, atMs } = context;
  const isTheirs = (monitor?: Selectable | null): boolean =>
    Boolean(monitor && isSelected(monitor, only));
  const findOwn = (id: string) => [config.subjects.get(id)?.monitor].find(isTheirs);
  const prepare = ({ message, alert }: Line) =>
    prepareAlert(message, {
      of: 'limited',
      findOwn,
      formerName: alert.movedFrom?.findLast(isTheirs)?.name,
    });
  if (run[0].isUnrecorded) {
    const [first, ...others] = run.flatMap((line) => {
      const message = prepare(line);
      return message === null || message.type === 'alert.withheld' ? [] : { ...line, message };
    });
    const notices = first ? describeOutages([first, ...others], { ...context, why: null }) : [];
    return notices.flatMap((one) => limitAlert(one, (id) => Boolean(findOwn(id))) ?? []);
  }
  const alerts = run.flatMap((line) => prepare(line) ?? []);
  return alerts.length === 0 ? [] : [groupMessages(alerts, atMs)];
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
  if (!isIncident(message)) return [];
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
