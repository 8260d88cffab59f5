/** Builds messages from the router's output, for one alert or a group. */
import type { Item } from '@trustmonitor/alerting';
import { formatTimestamp } from '@trustmonitor/protocol';
import type { Outage } from '../history/timeline/outages.ts';
import { listSome } from '../platform/runtime/text.ts';
import type { AlertKind } from './kind.ts';
import { isIncident, type IncidentMessage } from './kinds/incident.ts';
import { hasLostSight, hasWarning, isWarning } from './kinds/warning.ts';
import { asWarning } from './as-warning.ts';
import { UNOBSERVED } from './regions.ts';
import { ALERT_KINDS, findKind, type AlertMessage, type GroupMessage } from './story.ts';
import {
  asAcknowledged,
  isNotice,
  isUnrecordedPage,
  joinNotices,
  type NoticeMessage,
} from './kinds/notice.ts';

type Grouped = GroupMessage['alerts'][number];

/** The context that an item needs in addition to its message. */
export interface ItemContext {
  readonly atMs: number;
}

export function messageOf(item: Item, message: AlertMessage, context: ItemContext): AlertMessage {
  if (isWarning(message)) {
    return {
      ...message,
      type: `warning.${item.step}`,
      ...repeated(item, message, context),
      ...describeGroup(item, context),
    };
  }
  if (item.step === 'acknowledged' && hasWarning(message)) return asWarning(message, item.step);
  if (item.step === 'acknowledged' && ('topic' in message || 'silentRegions' in message))
    return asAcknowledged(message);
  if (!isIncident(message)) return { ...message, ...repeated(item, message, context) };
  const standIn = item.composite && { composite: item.composite };
  // An alert about flapping is written from its incident's message as it is.
  if (item.alert !== message.incident) return { ...message, ...standIn };
  const type = `incident.${item.step}` as const;
  return {
    ...message,
    type,
    ...repeated(item, message, context),
    ...standIn,
    ...(item.dependency && { dependency: item.dependency }),
    ...describeGroup(item, context),
  };
}

function describeGroup({ group, others, end, isSummary }: Item, { atMs }: ItemContext) {
  return {
    ...(group && { group }),
    ...(others && { others }),
    ...(end && { end }),
    ...(isSummary && { isSummary, at: formatTimestamp(atMs) }),
  };
}

const ESCALATED = 'Not acknowledged';

/** Longer than grouping takes by default. */
const HELD_MS = 15_000;

/** Repeats the original message, or dates one that was held. */
function repeated(
  { step }: Item,
  message: Pick<AlertMessage, 'summary' | 'since' | 'at'>,
  { atMs }: ItemContext,
): Partial<Pick<IncidentMessage, 'at' | 'summary' | 'notifiedAt'>> {
  const isHeld =
    (step === 'opened' || step === 'updated') && atMs - Date.parse(message.at) >= HELD_MS;
  if (isHeld) return { notifiedAt: formatTimestamp(atMs) };
  if (step !== 'reminder' && step !== 'escalated') return {};
  const { summary, since } = message;
  const why = step === 'reminder' || 'acknowledged' in message ? describeOngoing(since) : ESCALATED;
  return { at: formatTimestamp(atMs), summary: `${why}: ${summary}` };
}

const describeOngoing = (since: string): string =>
  `Ongoing since ${since.slice(0, 16).replace('T', ' ')} UTC`;

export type ToldOutage = Outage & { readonly beganUnseen?: boolean };

/** Adds the times that people read. `since` stays the time of the confirmation. */
export function withOutage(message: IncidentMessage, outage: ToldOutage): IncidentMessage {
  const { endedAtMs, outageMs, unobservedMs, maintenance, isPlanned } = outage;
  const beganAt = formatTimestamp(outage.beganAtMs);
  const isOver = message.type === 'incident.resolved' && endedAtMs !== null;
  return {
    ...message,
    summary: message.summary.replace(describeOngoing(message.since), describeOngoing(beganAt)),
    beganAt,
    ...(outage.beganUnseen && !isOver && { beganUnseen: true }),
    ...(isOver && { endedAt: formatTimestamp(endedAtMs) }),
    ...(isOver && outageMs !== undefined && { outageMs }),
    ...(unobservedMs !== undefined && { unobservedMs }),
    ...(maintenance && !isPlanned && { maintenance: maintenance.reason }),
  };
}

export function groupMessages<T extends Grouped>(
  messages: readonly T[],
  atMs: number,
): T | NoticeMessage | GroupMessage {
  const [first, ...others] = messages;
  if (first !== undefined && others.length === 0) return first;
  const [notice, ...more] = (messages as readonly Grouped[]).filter((one) => 'topic' in one);
  if (notice !== undefined && more.length === others.length) return joinNotices(notice, more);
  return {
    type: 'alerts.grouped',
    at: formatTimestamp(atMs),
    summary: countsOf(messages),
    alerts: messages,
  };
}

/** `12 alerts: 10 opened, 2 resolved (Checkout, Search and 10 more)` */
function countsOf(messages: readonly Grouped[]): string {
  const byWord = new Map<string, string[]>();
  for (const message of messages) {
    const word = nameStep(message);
    if (!byWord.has(word)) byWord.set(word, []);
    byWord.get(word)?.push(nameOf(message));
  }
  const names = [...new Set([...byWord.values()].flat())];
  const parts = [...byWord].map(([word, { length }]) => `${length} ${word}`);
  return `${messages.length} alerts: ${parts.join(', ')} (${listSome(names)})`;
}

/** A regional outage travels as a warning, and one that is no longer observed as a resolution. Neither may sound harmless. */
function nameStep(message: Grouped): string {
  if (isIncident(message) && message.type === 'incident.resolved' && message.unobservedFrom)
    return UNOBSERVED;
  if (isWarning(message) && message.kind === 'region') {
    if (hasLostSight(message)) return UNOBSERVED;
    const isNews = message.type === 'warning.opened' || message.type === 'warning.updated';
    if (isNews && message.severity === 'critical') return 'down in some regions';
  }
  return findKind(message).types[message.type];
}

function nameOf(message: Grouped): string {
  if (message.type === 'alert.withheld') return 'another team';
  if (isNotice(message)) return 'the monitoring';
  return 'slo' in message ? message.name : message.monitor.name;
}

/** Whether it asks for a response, also to an outage that has no incident yet. */
export const asksForAnswer = (message: { readonly type: string }): boolean =>
  isAcknowledgeable(message) || (isUnrecordedPage(message) && message.acknowledged === undefined);

/** Whether it is the message of an alert that asks for a response, which nobody has given. */
export function isAcknowledgeable(message: { readonly type: string }): boolean {
  const kind = ALERT_KINDS.find(({ types }) => message.type in types) as
    | AlertKind<typeof message>
    | undefined;
  return !('acknowledged' in message) && (kind?.isAcknowledgeable(message) ?? false);
}
