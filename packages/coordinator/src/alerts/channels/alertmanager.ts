/** Alertmanager, API v2: an alert with a beginning, and an end once it is over. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Message as Payload } from '../announce.ts';
import type { Deliver } from './channel.ts';
import type { Story } from './facts.ts';
import { post, under } from './post.ts';
import { storiesOf } from './story.ts';
import { linesOf, oneLine, plainUrl } from './text.ts';

/**
 * Alertmanager resolves an alert that is not repeated (`resolve_timeout`) unless it has an end time.
 * We send each alert once, so it gets a distant one, which matters only if the recovery is never
 * sent.
 */
const HOLDS_MS = 7 * 86_400_000;
/**
 * An alert is over only if `endsAt` is past by Alertmanager's own clock; otherwise the later end that it
 * knows stays in force (`Alert.Merge` in its alert/alert.go), and the alert fires for days. So an end is
 * sent this much too early, which is more than clocks differ by, even with a wrong time zone.
 */
const PAST_MS = 86_400_000;

export const deliverAlertmanager: Deliver<'alertmanager'> = async (channel, message, signal) => {
  const url = under(channel.url, '/api/v2/alerts');
  const body = payloadOf(message.payload, channel);
  return post({ url, body, headers: credentials(channel) }, signal);
};

const ALERT_NAMES: Readonly<Record<string, string>> = {
  alerts: 'TrustMonitorIncident',
  incident: 'TrustMonitorIncident',
  monitor: 'TrustMonitorIncident',
  slo: 'TrustMonitorErrorBudget',
};

/** If a message has several updates of one alert, the last wins. */
function payloadOf(payload: Payload, channel: OpenedChannel<'alertmanager'>): object[] {
  const name = ALERT_NAMES[payload.type.split('.')[0] ?? ''] ?? 'TrustMonitorMonitoring';
  const alerts = storiesOf(payload).flatMap((story) => alertsOf(story, channel, name));
  return [...new Map(alerts.map((alert) => [JSON.stringify(alert.labels), alert])).values()];
}

interface Alert {
  /** Labels identify the alert, so they must not change during its life. */
  readonly labels: Readonly<Record<string, string>>;
}

function alertsOf(story: Story, channel: OpenedChannel<'alertmanager'>, name: string): Alert[] {
  const isIncident = name === ALERT_NAMES['incident'];
  const [link] = story.links;
  return story.keys.map((key) => ({
    labels: {
      ...channel.labels,
      alertname: name,
      ...(isIncident ? { monitor: story.subject, incident: key } : { topic: key }),
    },
    annotations: {
      summary: oneLine(story.title),
      description: linesOf(story).join('\n'),
      severity: story.severity,
    },
    ...timesOf(story),
    ...(link === undefined ? {} : { generatorURL: plainUrl(link.url) }),
  }));
}

/** Without an end, Alertmanager sets one by its own clock: `resolve_timeout`, usually five minutes. */
function timesOf({ alert, since, at }: Story): { startsAt: string; endsAt?: string } {
  const atMs = Date.parse(at);
  const endMs = alert === 'close' ? atMs - PAST_MS : atMs + HOLDS_MS;
  const startMs = Math.min(Date.parse(since), atMs, endMs);
  const startsAt = new Date(startMs).toISOString();
  return alert === 'pulse' ? { startsAt } : { startsAt, endsAt: new Date(endMs).toISOString() };
}

function credentials(channel: OpenedChannel<'alertmanager'>): Record<string, string> {
  const { username, password, token } = channel;
  if (token !== undefined) return { authorization: `Bearer ${token}` };
  if (username === undefined || password === undefined) return {};
  const basic = Buffer.from(`${username}:${password}`).toString('base64');
  return { authorization: `Basic ${basic}` };
}
