/**
 * What a limited channel gets of a message. Its readers are outsiders, so only the fields that are listed here reach them:
 * the monitor's own state, and nothing that operators write or that may name another monitor. They cannot sign in, so
 * there is no link. Pure.
 */
import { failureWords, formatTimestamp } from '@trustmonitor/protocol';
import { withoutPrivateHosts } from './private-hosts.ts';
import { fitOthers } from './withheld.ts';
import { isFlapping, type FlappingMessage } from './kinds/flapping.ts';
import { isIncident, type IncidentMessage } from './kinds/incident.ts';
import type { NoticeMessage } from './kinds/notice.ts';
import { isWarning, type WarningMessage } from './kinds/warning.ts';
import type { WithheldMessage } from './kinds/withheld.ts';
import type { NamedMonitor } from './kind.ts';
import { buildStory, type AlertMessage } from './story.ts';

type Sees = (monitor: string) => boolean;

/** Null unless it is the beginning, a change or the end of an outage of the channel's monitors. */
export function limitAlert(message: AlertMessage, sees: Sees): AlertMessage | null {
  const limited = limitFields(message, sees);
  return limited && withoutPrivateHosts(limited);
}

function limitFields(message: AlertMessage, sees: Sees): AlertMessage | null {
  if (/\.(?:acknowledged|escalated|reminder)$/.test(message.type)) return null;
  if ('topic' in message) return limitUnrecorded(message, sees);
  if (!(isIncident(message) || isFlapping(message) || isWarning(message))) return null;
  if (!sees(message.monitor.id)) return null;
  if (isWarning(message)) return message.kind === 'region' ? limitRegional(message, sees) : null;
  return isIncident(message) ? limitIncident(message, sees) : limitFlapping(message);
}

/**
 * Closes an alert that the channel was told of, and may no longer see. Null if the message closes nothing.
 * `formerName`: what the monitor was called while it was theirs.
 */
export function closeUnseen(
  message: AlertMessage,
  formerName = 'A monitor',
): WithheldMessage | null {
  const { alert, severity, keys, at } = buildStory(message);
  if (alert !== 'close') return null;
  const summary = `${formerName} is no longer reported here, and its alert is resolved`;
  const links = { console: '' };
  return {
    type: 'alert.withheld',
    at,
    summary,
    state: alert,
    severity,
    keys,
    links,
    isLimited: true,
  };
}

/**
 * The message with its monitor's present name and address: those at its writing may be another client's. So may what was
 * seen at another address.
 */
export function withPresentMonitor(
  message: AlertMessage,
  find: (
    monitor: string,
  ) => { name?: string | undefined; target?: string | undefined } | null | undefined,
): AlertMessage {
  if (!(isIncident(message) || isFlapping(message) || isWarning(message))) return message;
  const { monitor } = message;
  const { name = monitor.name, target = monitor.target } = find(monitor.id) ?? {};
  const summary = message.summary.replace(monitor.name, () => name);
  const renamed = { ...message, summary, monitor: { ...monitor, name, target } };
  const { reason: seen = '' } = message;
  if (target === monitor.target || seen === '') return renamed;
  const { serverSays: _quote, ...rest } = renamed as typeof renamed & { serverSays?: string };
  const reason = 'it failed at an earlier address';
  return {
    ...rest,
    summary: summary.replace(seen, reason),
    reason,
    ...(isIncident(message) && { dissent: [], changes: [] }),
  };
}

/** The outage as a client knows it who got its monitor at that time. */
export function beginAtArrival(message: IncidentMessage, arrivedMs: number): IncidentMessage {
  const arrivedAt = formatTimestamp(arrivedMs);
  const { beganUnseen: _unseen, unobservedMs: _unobserved, ...rest } = message;
  const { at, since, beganAt = since, endedAt, outageMs } = message;
  if (beganAt >= arrivedAt || (endedAt !== undefined && endedAt < arrivedAt)) return message;
  const clamp = (time: string): string => (time < arrivedAt ? arrivedAt : time);
  return {
    ...rest,
    at: clamp(at),
    since: clamp(since),
    beganAt: arrivedAt,
    ...(outageMs !== undefined && {
      outageMs: Math.min(outageMs, Date.parse(endedAt ?? clamp(at)) - arrivedMs),
    }),
  };
}

/** The monitors about which `limitAlert` asks. */
export function listNamedMonitors(message: AlertMessage): string[] {
  if ('topic' in message) return [...message.subjects];
  if (isFlapping(message)) return [message.monitor.id];
  if (!(isIncident(message) || isWarning(message))) return [];
  const { monitor, others, end } = message;
  const dependency = isIncident(message) ? message.dependency : undefined;
  const ended = end?.monitors.map(({ first }) => first);
  return [monitor, dependency, others?.monitors, ended].flat().flatMap((one) => one?.id ?? []);
}

function pick<T extends object, K extends keyof T>(from: T, ...keys: K[]): Pick<T, K> {
  return Object.fromEntries(
    keys.filter((key) => key in from).map((key) => [key, from[key]]),
  ) as Pick<T, K>;
}

const isComposite = ({ target }: NamedMonitor): boolean => target.startsWith('composite of ');

/** Operators write labels for colleagues. */
const withoutLabels = ({ labels: _labels, ...monitor }: NamedMonitor): NamedMonitor => monitor;

/** A composite's target and reason name its members, and a resolution's reason is written for colleagues. */
function limitWords({
  monitor,
  summary,
  reason = '',
}: IncidentMessage | FlappingMessage | WarningMessage) {
  const plain = summary.replace(/( was resolved manually): .*/s, '$1');
  if (!isComposite(monitor)) return { monitor: withoutLabels(monitor), summary: plain, reason };
  const why = failureWords('members_down');
  return {
    monitor: { ...withoutLabels(monitor), target: '' },
    summary: reason === '' ? plain : plain.replace(reason, why),
    reason: why,
  };
}

function limitIncident(message: IncidentMessage, sees: Sees): IncidentMessage {
  const { monitor, dependency, trace } = message;
  return {
    ...pick(message, 'type', 'at', 'incident', 'verdict', 'verdictNow', 'failureClass', 'verify'),
    ...pick(message, 'since', 'beganAt', 'endedAt', 'outageMs', 'unobservedMs'),
    ...pick(message, 'isSummary', 'secondOpinion'),
    ...pick(message, 'beganUnseen', 'notifiedAt'),
    ...pick(message, 'regions', 'regionsDown', 'regionalOutage', 'unobservedFrom'),
    ...(isComposite(monitor)
      ? { dissent: [], changes: [] }
      : pick(message, 'dissent', 'changes', 'serverSays')),
    ...limitWords(message),
    ...fitOthers(message, sees),
    ...(dependency && sees(dependency.id) && { dependency }),
    cause: null,
    users: null,
    runbook: null,
    trace: trace && { id: trace.id, url: null },
    links: { incident: '', evidence: '', runbook: '', dashboard: null },
  };
}

const limitFlapping = (message: FlappingMessage): FlappingMessage => ({
  ...pick(message, 'type', 'at', 'since', 'verdict', 'verdictNow', 'openIncident', 'outageMs'),
  ...pick(message, 'unobservedFrom'),
  ...limitWords(message),
  runbook: null,
  links: { incident: '', runbook: '' },
});

const limitRegional = (message: WarningMessage, sees: Sees): WarningMessage => ({
  ...pick(message, 'type', 'at', 'since', 'warning', 'key', 'continuedAs', 'kind', 'severity'),
  ...pick(message, 'regions', 'isSummary'),
  ...limitWords(message),
  ...fitOthers(message, sees),
  advice: null,
  runbook: null,
  links: { warning: '', runbook: '' },
});

/** Without the database, an outage has the form of a notice: see `write-pages.ts`. */
function limitUnrecorded(message: NoticeMessage, sees: Sees): NoticeMessage | null {
  if (message.topic !== 'outage.unrecorded' || !message.subjects.every(sees)) return null;
  const { targets, outages } = message;
  return {
    ...pick(message, 'type', 'at', 'since', 'topic', 'summary', 'summaries', 'subjects'),
    ...(targets && { targets: targets.map(withoutLabels) }),
    ...(outages && {
      outages: outages.map((one) => ({ ...one, monitor: withoutLabels(one.monitor) })),
    }),
    links: { notices: '', runbook: '' },
  };
}
