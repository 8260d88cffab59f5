/**
 * The one question before a phone or a pager gets a page, at each attempt: is it still down, unanswered and not held?
 *
 *     it is over, or acknowledged -------> the page is dropped
 *     a silence or maintenance holds it -> the page waits, because the router counts it as sent
 *     a flapping monitor is up for now --> the page waits too
 *     otherwise, and when in doubt ------> the page is sent
 *
 * Other channels get every message, as a record of what happened.
 */
import { dependentsOf, isMuted, type AlertFacts, type RoutingConfig } from '@trustmonitor/alerting';
import { channelKindOf, type Channel } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import { Reach } from '../../platform/teams/index.ts';
import { isOpen, isWaiting, type Alert } from '../alerts/alert.ts';
import { selectEarlierMessages, type ClaimedRow } from '../../recipients/channels/outbox-table.ts';
import {
  dropMessage,
  HELD,
  type OutboxError,
  type Undelivered,
} from '../../recipients/channels/outbox-errors.ts';
import { isFlapping } from '../../messages/kinds/flapping.ts';
import { groupMessages, isAcknowledgeable } from '../../messages/message.ts';
import { buildStory, type GroupMessage, type Message } from '../../messages/story.ts';
import { OVERDUE_POLL_MS, type OverduePages } from './overdue-pages.ts';
import { isAnswerOwed, isStillFlapping, loadToldAlerts, type ToldDeps } from './told-alerts.ts';

/** How often a held page checks whether its hold has ended. */
const HELD_POLL_SECONDS = 10;
/** The router has asked the question of a message that is this young. */
const FRESH_MS = 1_000;

export type Owed = 'now' | 'later' | 'never';

/** A limited channel is a client's, and reports what happened. */
export const wakesPeople = ({ type, only }: Channel): boolean =>
  channelKindOf(type).traits.isPaging && only === undefined;

/** A pager shows nothing when it is told to close an alert that it never had. */
export const showsEveryRecovery = ({ type }: Channel): boolean =>
  !channelKindOf(type).traits.mergesByKey;

/** For a page whose alerts these are that still wait for an answer. */
export function judgeWaiting(
  waiting: readonly { readonly facts: AlertFacts }[],
  config: RoutingConfig,
  atMs: number,
): Owed {
  if (waiting.length === 0) return 'never';
  const isHeld = waiting.every(({ facts }) => {
    const about = dependentsOf(facts, config);
    return about.length > 0 && about.every(({ monitor }) => isMuted(monitor, config, atMs));
  });
  return isHeld ? 'later' : 'now';
}

/** Why a claimed message is not tried yet. */
export interface Postponed {
  readonly afterSeconds: number;
  readonly note?: OutboxError;
}

/** What the stored outbox may send of a message now, or why it sends nothing. */
export async function findOwedNews(
  deps: ToldDeps & { readonly clock: Clock; readonly overdue?: OverduePages },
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
type Row = Pick<ClaimedRow, 'id' | 'channel'>;

async function judgeMessage(
  deps: ToldDeps,
  row: Row,
  channel: Channel,
  payload: Message,
  atMs: number,
): Promise<Judged> {
  const load = (one: Message) => loadToldAlerts(deps, { ...row, payload: one }, Reach.ALL);
  const told = await load(payload);
  const waiting = told.filter(isWaiting);
  const config = waiting.length > 0 && (await deps.stored.readRouting(waiting, atMs)).config;
  const judge = async (part: Part): Promise<Owed> => {
    if (isEnd(part))
      return showsEveryRecovery(channel) && (await isUnheard(deps, row, part)) ? 'never' : 'now';
    if (!isAcknowledgeable(part)) return 'now';
    // A storm has hundreds of parts, and nearly always all of them are owed.
    const own = part === payload || waiting.length === told.length ? told : await load(part);
    if (own.length === 0) return 'now';
    if (isFlapping(part) && !own.some(isOpen))
      return (await isStillFlapping(deps.database, part.monitor.id)) ? 'later' : 'never';
    if (own.some((one) => isFirstNews(part, one))) return 'now';
    if (!config || !isAnswerOwed(own, buildStory(part).keys)) return 'never';
    return judgeWaiting(own.filter(isWaiting), config, atMs);
  };
  const parts = listParts(payload);
  const verdicts: Owed[] = [];
  for (const part of parts) verdicts.push(await judge(part));
  const left = parts.filter((_, i) => verdicts[i] !== 'never');
  const isCut = left.length > 0 && left.length < parts.length;
  return {
    owed: (['now', 'later'] as const).find((one) => verdicts.includes(one)) ?? 'never',
    payload: isCut ? groupMessages(left, Date.parse(payload.at)) : payload,
    waiting: waiting.map(({ facts }) => facts),
  };
}

const listParts = (message: Message): readonly Part[] =>
  message.type === 'alerts.grouped' ? message.alerts : [message as Part];

/** Whoever answered for its group had not heard of this outage, so its first page is still owed. */
const isFirstNews = (part: Part, alert: Alert): boolean =>
  part.type === 'incident.opened' &&
  part.incident === alert.id &&
  isOpen(alert) &&
  alert.state?.acknowledged?.isInherited === true;

const isEnd = (part: Part): boolean => buildStory(part).alert === 'close';

/** Whether the page that this recovery ends was queued for the channel, and nothing of its alert has arrived. */
async function isUnheard({ database }: ToldDeps, { id }: Row, recovery: Part): Promise<boolean> {
  if (isFlapping(recovery)) return false;
  const { keys } = buildStory(recovery);
  const earlier = await selectEarlierMessages(database, id, keys);
  if (earlier.some(({ mayHaveArrived }) => mayHaveArrived)) return false;
  // A reminder or an update follows a page that had other keys, such as that of its group.
  const paged = earlier
    .flatMap(({ payload }) => listParts(payload as Message))
    .filter((part) => isAcknowledgeable(part) && !/\.(?:reminder|updated)$/.test(part.type))
    .flatMap((part) => buildStory(part).keys);
  return keys.every((key) => paged.includes(key));
}
