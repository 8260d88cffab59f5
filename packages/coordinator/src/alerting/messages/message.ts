/** Builds messages from the router's output, for one alert or a group. */
import type { Item, Life } from '@trustmonitor/alerting';
import type { Story } from '@trustmonitor/channels';
import { formatTimestamp, type Timestamp, type Verdict } from '@trustmonitor/protocol';
import { runbookUrl } from './runbooks.ts';
import type { IncidentMessage } from './incident-message.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { AnomalyMessage, WarningMessage, SloMessage } from './payloads.ts';

/** A message about one alert. Add new alert types here. */
export type AlertMessage =
  | IncidentMessage
  | FlappingMessage
  | AnomalyMessage
  | WarningMessage
  | SloMessage;

/** Several alerts, in the order in which they happened. */
export interface GroupMessage {
  readonly type: 'alerts.grouped';
  readonly at: Timestamp;
  /** The number of alerts of each type. */
  readonly summary: string;
  readonly alerts: readonly Grouped[];
}

/** In place of a message that a team's channel may not see. */
export interface WithheldMessage {
  readonly type: 'alert.withheld';
  readonly at: Timestamp;
  readonly summary: string;
  readonly state: Story['alert'];
  readonly severity: Story['severity'];
  /** The same in every message about one alert. */
  readonly keys: readonly string[];
  readonly links: { readonly console: string };
}

type Grouped = AlertMessage | WithheldMessage;

/** Sent instead of each change while a monitor is flapping. */
export interface FlappingMessage {
  readonly type: 'monitor.flapping' | 'monitor.settled';
  readonly at: Timestamp;
  readonly monitor: IncidentMessage['monitor'];
  /** The current verdict: `down` or `partial` while an incident is open. */
  readonly verdict: Verdict;
  readonly summary: string;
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

/** The context that an item needs in addition to its message. */
export interface ItemContext {
  readonly atMs: number;
  /** When the alert began. */
  readonly sinceMs: number;
  /** Whether an incident of the monitor is open. */
  readonly isDown: boolean;
  readonly life: Life;
  readonly apiUrl: string;
}

export function messageOf(item: Item, message: AlertMessage, context: ItemContext): AlertMessage {
  if (isWarning(message)) {
    return { ...message, type: `warning.${item.step}`, ...repeated(item, message, context) };
  }
  if (!isIncident(message)) return { ...message, ...repeated(item, message, context) };
  if (item.alert !== message.incident) return flappingMessage(item, message, context);
  const type = `incident.${item.step}` as const;
  if (type === message.type) return message;
  return { ...message, type, ...repeated(item, message, context) };
}

/** Repeats the original message. */
function repeated(
  { step }: Item,
  { summary, since }: Pick<AlertMessage, 'summary' | 'since'>,
  { atMs }: ItemContext,
): Partial<Pick<AlertMessage, 'at' | 'summary'>> {
  if (step !== 'reminder' && step !== 'escalated') return {};
  const why =
    step === 'reminder'
      ? `Ongoing since ${since.slice(0, 16).replace('T', ' ')} UTC`
      : 'Not acknowledged';
  return { at: formatTimestamp(atMs), summary: `${why}: ${summary}` };
}

function flappingMessage(
  { step }: Item,
  { monitor, verdict: last, runbook, links }: IncidentMessage,
  { atMs, sinceMs, isDown, life, apiUrl }: ItemContext,
): FlappingMessage {
  const isOver = step === 'resolved';
  // An incident may have opened since the message was written.
  const verdict = !isDown ? 'up' : last === 'up' ? 'down' : last;
  return {
    type: isOver ? 'monitor.settled' : 'monitor.flapping',
    at: formatTimestamp(atMs),
    monitor,
    verdict,
    runbook,
    summary: isOver
      ? `${monitor.name} has stopped flapping: it is ${life === 'watched' ? verdict : life}`
      : `${monitor.name} is flapping, and is ${verdict} now: its incidents are recorded, and you are ` +
        'notified only of those that last',
    since: formatTimestamp(sinceMs),
    links: { incident: links.incident, runbook: runbookUrl(apiUrl, 'monitor.flapping') },
  };
}

export function groupMessages<T extends Grouped>(
  messages: readonly T[],
  atMs: number,
): T | GroupMessage {
  const [first, ...others] = messages;
  if (first !== undefined && others.length === 0) return first;
  return {
    type: 'alerts.grouped',
    at: formatTimestamp(atMs),
    summary: countsOf(messages),
    alerts: messages,
  };
}

const WORDS: Readonly<Record<Grouped['type'], string>> = {
  'alert.withheld': 'without details',
  'incident.opened': 'opened',
  'incident.escalated': 'not acknowledged',
  'incident.updated': 'changed',
  'incident.acknowledged': 'acknowledged',
  'incident.reminder': 'still open',
  'incident.resolved': 'resolved',
  'monitor.flapping': 'flapping',
  'monitor.settled': 'no longer flapping',
  'monitor.anomalous': 'anomalous',
  'monitor.normal': 'back to normal',
  'warning.opened': 'warned',
  'warning.escalated': 'not acknowledged',
  'warning.updated': 'changed',
  'warning.acknowledged': 'acknowledged',
  'warning.reminder': 'still open',
  'warning.resolved': 'resolved',
  'slo.burning': 'burning',
  'slo.recovered': 'no longer burning',
};

/** `12 alerts: 10 opened, 2 resolved (Checkout, Search and 10 more)` */
function countsOf(messages: readonly Grouped[]): string {
  const counts = new Map<string, number>();
  for (const { type } of messages) counts.set(WORDS[type], (counts.get(WORDS[type]) ?? 0) + 1);
  const names = [...new Set(messages.map(nameOf))];
  const parts = [...counts].map(([word, count]) => `${count} ${word}`);
  return `${messages.length} alerts: ${parts.join(', ')} (${listSome(names)})`;
}

function nameOf(message: Grouped): string {
  if (message.type === 'alert.withheld') return 'another team';
  return 'slo' in message ? message.name : message.monitor.name;
}

export function isIncident(message: object): message is IncidentMessage {
  return 'incident' in message;
}

export function isWarning(message: { readonly type: string }): message is WarningMessage {
  return message.type.startsWith('warning.');
}
