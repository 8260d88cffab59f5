/** The start and end of an anomaly, in the probes' responses or in users' traffic. */
import {
  formatTimestamp,
  targetOf,
  type Monitor,
  type Timestamp,
  type AnomalyKind,
} from '@trustmonitor/protocol';
import { anomalyKey } from '../facts.ts';
import type { AlertKind, NamedMonitor } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import {
  describeSpan,
  fact,
  factIf,
  linksTo,
  monitorFacts,
  regionFacts,
  runbookFacts,
  runbookOf,
  timeFacts,
} from '../story-facts.ts';

export interface AnomalyMessage {
  readonly type: 'monitor.anomalous' | 'monitor.normal';
  readonly at: Timestamp;
  readonly since: Timestamp;
  /** The id of the warning by which it is acknowledged. */
  readonly warning?: string;
  readonly kind: AnomalyKind | TrafficAlertKind;
  readonly monitor: NamedMonitor;
  readonly summary: string;
  /** The observed values and the rule that they triggered. */
  readonly reason: string;
  readonly regions: readonly string[];
  readonly runbook: string | null;
  readonly links: {
    readonly baseline: string;
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
  };
}

/** Why an anomaly is over. */
export type AnomalyEnd = 'usual' | 'accepted' | 'changed' | 'unwatched';

const WHY: Readonly<Record<Exclude<AnomalyEnd, 'usual'>, string>> = {
  accepted: 'what was new has lasted for an hour, and is usual now',
  changed: 'its check was changed',
  unwatched: 'the monitor is no longer watched',
};
const AS_USUAL: Readonly<Record<AnomalyKind, string>> = {
  latency: 'its latency is as usual again',
  shape: 'its answers have the usual form again',
};

export function endReason(kind: AnomalyKind, end: AnomalyEnd): string {
  return end === 'usual' ? AS_USUAL[kind] : WHY[end];
}

export interface AnomalyNews {
  /** Null when the anomaly starts. */
  readonly end: AnomalyEnd | null;
  readonly kind: AnomalyKind;
  readonly definition: Monitor;
  readonly atMs: number;
  readonly sinceMs: number;
  /** For an ended anomaly, why it ended. */
  readonly reason: string;
  readonly regions: readonly string[];
}

export function anomalyMessageOf(news: AnomalyNews, apiUrl: string): AnomalyMessage {
  const { end, kind, definition, reason, regions } = news;
  const { id, name, runbook } = definition;
  return {
    kind,
    reason,
    regions,
    runbook,
    type: end === null ? 'monitor.anomalous' : 'monitor.normal',
    at: formatTimestamp(news.atMs),
    since: formatTimestamp(news.sinceMs),
    monitor: { id, name, target: targetOf(definition.check) },
    summary: summarise(news),
    links: {
      baseline: `${pagesOf(apiUrl).monitor(id)}/baseline`,
      runbook: runbookUrl(apiUrl, 'monitor.anomalous', { monitor: id }),
    },
  };
}

function summarise({ end, kind, definition: { name }, regions }: AnomalyNews): string {
  if (end === 'usual') return `${name} answers as usual again`;
  if (end !== null) return `The anomaly of ${name} ended because ${WHY[end]}`;
  const what = kind === 'latency' ? 'is slower than usual' : 'answers in another form than usual';
  return `${name} ${what}${regions.length > 1 ? `, seen from ${regions.join(', ')}` : ''}`;
}

/** `traffic`: an assertion is broken. `flood`: far more requests than usual. `ban`: new bans. `source`: requests are not read. */
type TrafficAlertKind = 'traffic' | 'flood' | 'ban' | 'source';

export interface TrafficNews {
  readonly kind: TrafficAlertKind;
  readonly monitor: Monitor;
  /** A description; null while healthy. */
  readonly problem: string | null;
}

export function writeTrafficAlert(
  { kind, monitor, problem }: TrafficNews,
  nowMs: number,
  apiUrl: string,
): AnomalyMessage {
  const { id, name, runbook, check } = monitor;
  const at = formatTimestamp(nowMs);
  const isOver = problem === null;
  const words = listTrafficWords(name)[kind];
  return {
    type: isOver ? 'monitor.normal' : 'monitor.anomalous',
    at,
    since: at,
    kind,
    runbook,
    regions: [],
    monitor: { id, name, target: targetOf(check) },
    summary: isOver ? words.resolved : words.opened,
    reason: problem ?? words.why,
    links: {
      baseline: pagesOf(apiUrl).monitor(id),
      runbook: runbookUrl(
        apiUrl,
        kind === 'traffic' || kind === 'source' ? 'monitor.anomalous' : 'traffic.flood',
      ),
    },
  };
}

const listTrafficWords = (name: string) => ({
  traffic: {
    opened: `Traffic assertions of ${name} are failing`,
    resolved: `Traffic assertions of ${name} no longer fail`,
    why: 'no assertion has failed for two minutes',
  },
  source: {
    opened: `Users' requests to ${name} cannot be read`,
    resolved: `Requests to ${name} are no longer reported as unreadable`,
    why: 'each is read again, was removed, or was last reported a day ago',
  },
  flood: {
    opened: `Flood of requests at ${name}`,
    resolved: `The flood at ${name} is over`,
    why: 'no flood was reported for two minutes',
  },
  ban: {
    opened: `New bans at ${name}`,
    resolved: `No new bans at ${name}`,
    why: 'no client was banned for 15 minutes; earlier bans may still be in effect',
  },
});

export const ANOMALY: AlertKind<AnomalyMessage> = {
  types: { 'monitor.anomalous': 'anomalous', 'monitor.normal': 'back to normal' },
  isAcknowledgeable: ({ type, warning }) => type === 'monitor.anomalous' && warning !== undefined,
  describe(message, time) {
    const { kind, monitor, summary, reason, runbook, links } = message;
    const isOver = message.type === 'monitor.normal';
    return {
      title: isOver ? summary : time.convert(`${summary}: ${reason}`),
      lead: describeSpan(message, isOver, time),
      facts: isOver ? [fact('Ended because', reason)] : runbookFacts(runbook),
      fields: [
        ...monitorFacts(monitor),
        ...factIf('Seen', isOver ? null : reason),
        ...regionFacts(message.regions),
        ...timeFacts(message, isOver),
      ],
      links: linksTo({ Open: links.baseline, Runbook: runbookOf(message) }),
      severity: 'warning',
      alert: isOver ? 'close' : 'open',
      keys: [anomalyKey(kind, monitor.id)],
      subject: monitor.id,
    };
  },
};
