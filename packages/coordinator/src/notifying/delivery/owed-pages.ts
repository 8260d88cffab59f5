/**
 * The one question before a phone or a pager gets a page, at each attempt: is one of the alerts that it is owed for still down,
 * unanswered and not held? Those are the ones in its record, and the members that have joined their groups since.
 *
 *     they are over, acknowledged, or routed to others -> the page is dropped
 *     all that wait for an answer are held -------------> the page waits, because the router counts it as sent
 *     a flapping monitor is up for now -----------------> the page waits too
 *     otherwise, and when in doubt ---------------------> the page is sent
 *
 * Other channels get every message, as a record of what happened.
 */
import type { AlertFacts } from '@trustmonitor/alerting';
import { judgeWaitingPage, type Owed } from '@trustmonitor/alerting/routing';
import { channelKindOf, type Channel } from '@trustmonitor/protocol';
import { isFlapping } from '../../messages/kinds/flapping.ts';
import { isUnrecordedPage } from '../../messages/kinds/notice.ts';
import { asksForAnswer, groupMessages } from '../../messages/message.ts';
import { buildStory, type GroupMessage, type Message } from '../../messages/story.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import {
  dropMessage,
  HELD,
  type OutboxError,
  type Undelivered,
} from '../../recipients/channels/outbox-errors.ts';
import type { ClaimedRow, OwedAlert } from '../../recipients/channels/outbox-table.ts';
import { isOpen, isWaiting, type Alert } from '../alerts/alert.ts';
import type { Directory } from './directory.ts';
import { listOwedAlerts } from './enqueue.ts';
import type { OutboxStore } from './outbox-store.ts';
import { OVERDUE_POLL_MS, type OverduePages } from './overdue-pages.ts';
import { isAnswerOwed } from './told-alerts.ts';

/** How often a held page checks whether its hold has ended. */
const HELD_POLL_SECONDS = 10;
/** The router has asked the question of a message that is this young. */
const FRESH_MS = 1_000;

interface Deps {
  readonly store: Pick<OutboxStore, 'listEarlier'>;
  readonly directory: Pick<Directory, 'loadAlerts' | 'findAlerts' | 'listFlapping' | 'readConfig'>;
  readonly clock: Clock;
  readonly overdue?: OverduePages;
}

/** A limited channel is a client's, and reports what happened. */
const wakesPeople = ({ type, only }: Channel): boolean =>
  channelKindOf(type).traits.isPaging && only === undefined;

/** A pager shows nothing when it is told to close an alert that it never had. */
const showsEveryRecovery = ({ type }: Channel): boolean => !channelKindOf(type).traits.mergesByKey;

/** Why a claimed message is not tried yet. */
export interface Postponed {
  readonly afterSeconds: number;
  readonly note?: OutboxError;
}

/** What may be sent of a message now, or why it sends nothing. */
export async function findOwedNews(
  deps: Deps,
  row: ClaimedRow,
  channel: Channel,
  news: Message,
): Promise<{ news: Message } | Undelivered | Postponed> {
  const { clock, overdue } = deps;
  const [nowMs, queuedAtMs] = [clock(), row.createdAt.getTime()];
  const isOverdue = queuedAtMs < (overdue?.resumedAtMs ?? 0);
  const isFresh = row.attempts === 1 && nowMs - queuedAtMs < FRESH_MS && !isOverdue;
  if (!wakesPeople(channel) || (isFresh && !listParts(news).some(isEnd))) return { news };
  const { owed, payload, waiting } = await judgeMessage(deps, row, channel, news, nowMs);
  if (owed !== 'now' && row.isRedial) return dropMessage('not_redialled');
  if (owed === 'never') return dropMessage('not_owed');
  if (owed === 'later') return { afterSeconds: HELD_POLL_SECONDS, note: HELD };
  if (isOverdue && overdue?.mustWait(waiting)) return { afterSeconds: OVERDUE_POLL_MS / 1_000 };
  return { news: payload };
}

interface Judged {
  readonly owed: Owed;
  /** Without the parts that are never owed. */
  readonly payload: Message;
  /** The alerts that it would wake somebody for. */
  readonly waiting: readonly AlertFacts[];
}

type Part = GroupMessage['alerts'][number];
type Row = Pick<ClaimedRow, 'id' | 'channel' | 'owed'>;

async function judgeMessage(
  { store, directory }: Deps,
  row: Row,
  channel: Channel,
  payload: Message,
  atMs: number,
): Promise<Judged> {
  const told = await loadOwedAlerts(directory, row, payload);
  const waiting = told.filter(isWaiting);
  const open = told.filter(isOpen);
  const config = open.length === 0 ? null : await directory.readConfig(open, atMs);
  const judge = async (part: Part): Promise<Owed> => {
    if (isEnd(part))
      return showsEveryRecovery(channel) && (await isUnheard(store, row, part)) ? 'never' : 'now';
    if (!asksForAnswer(part)) return 'now';
    // A storm has hundreds of parts, and nearly always all of them are owed.
    const isWhole = part === payload || waiting.length === told.length;
    const own = isWhole ? told : await loadOwedAlerts(directory, row, part);
    if (isFlapping(part) && !own.some(isOpen))
      return (await directory.listFlapping([part.monitor.id])).length > 0 ? 'later' : 'never';
    if (own.length === 0) return 'now';
    const recorded = listOwedAlerts(row.owed, part);
    const unheard = own.filter((one) => isFirstNews(part, recorded, one));
    const keys = recorded.map(({ key }) => key);
    const owedFor = [...unheard, ...(isAnswerOwed(own, keys) ? own.filter(isWaiting) : [])];
    return findSoonest(
      owedFor.map((one) => (config ? judgeWaitingPage(one, row.channel, { config, atMs }) : 'now')),
    );
  };
  const parts = listParts(payload);
  const verdicts: Owed[] = [];
  for (const part of parts) verdicts.push(await judge(part));
  const left = parts.filter((_, i) => verdicts[i] !== 'never');
  const isCut = left.length > 0 && left.length < parts.length;
  return {
    owed: findSoonest(verdicts),
    payload: isCut ? groupMessages(left, Date.parse(payload.at)) : payload,
    waiting: waiting.map(({ facts }) => facts),
  };
}

const findSoonest = (all: readonly Owed[]): Owed =>
  (['now', 'later'] as const).find((one) => all.includes(one)) ?? 'never';

async function loadOwedAlerts(
  directory: Deps['directory'],
  row: Row,
  payload: Message,
): Promise<Alert[]> {
  const told = await directory.loadAlerts({ ...row, payload });
  const known = new Set(told.map(({ facts }) => facts.key));
  const covered = listOwedAlerts(row.owed, payload).flatMap(({ standsFor = [] }) => standsFor);
  return [...told, ...(await directory.findAlerts(covered.filter((key) => !known.has(key))))];
}

const listParts = (message: Message): readonly Part[] =>
  message.type === 'alerts.grouped' ? message.alerts : [message as Part];

/** Whoever answered for its group had not heard of this outage, so its first page is still owed. */
function isFirstNews(part: Part, recorded: readonly OwedAlert[], alert: Alert): boolean {
  const { key, monitor } = alert.facts;
  // Its incident has another key than the outage had in memory.
  const isContinued = isUnrecordedPage(part) && part.subjects.some((id) => id === monitor?.id);
  const isFirst = recorded.some((one) => one.isFirst && (one.key === key || isContinued));
  return isFirst && isOpen(alert) && alert.isAckInherited === true;
}

const isEnd = (part: Part): boolean => buildStory(part).alert === 'close';

/** Whether the page that this recovery ends was queued for the channel, and nothing of its alert has arrived. */
async function isUnheard(store: Deps['store'], { id }: Row, recovery: Part): Promise<boolean> {
  if (isFlapping(recovery)) return false;
  const { keys } = buildStory(recovery);
  const earlier = await store.listEarlier(id, keys);
  if (earlier.some(({ mayHaveArrived }) => mayHaveArrived)) return false;
  // A reminder or an update follows a page that had other keys, such as that of its group.
  const paged = earlier
    .flatMap(({ payload }) => listParts(payload as Message))
    .filter((part) => asksForAnswer(part) && !/\.(?:reminder|updated)$/.test(part.type))
    .flatMap((part) => buildStory(part).keys);
  return keys.every((key) => paged.includes(key));
}
