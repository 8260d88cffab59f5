/**
 * Alertmanager, API v2. Labels identify an alert there, and ours include the severity, which can change. So the
 * sender reads which alerts fire, and ends those that the message replaces.
 */
import { SEVERITIES } from '@trustmonitor/alerting';
import { DAY_MS, MINUTE_MS, type OpenedChannel } from '@trustmonitor/protocol';
import type { Attempt, Deliver, Outgoing } from '../channel.ts';
import { exchange } from '../exchange.ts';
import type { Story } from '../story.ts';
import { post, under, basicAuth } from '../post.ts';
import { linesOf, oneLine, plainUrl } from '../text.ts';

type Channel = OpenedChannel<'alertmanager'>;
type Labels = Readonly<Record<string, string>>;

/** A story's alert under one set of labels. */
interface Alert {
  readonly labels: Labels;
  readonly story: Story;
}

/**
 * Alertmanager resolves an alert that is not repeated (`resolve_timeout`) unless it has an end time.
 * We send each alert once, so it gets a distant one, which matters only if the recovery is never
 * sent.
 */
const HOLDS_MS = 7 * DAY_MS;
/**
 * An alert resolves only if `endsAt` is in the past by Alertmanager's clock. Otherwise the later end wins
 * (`Alert.Merge` in alert/alert.go), and the alert fires for days. So the end is backdated until it takes effect, at
 * last by more than any clock skew or wrong time zone.
 */
const BACKDATES_MS = [0, MINUTE_MS, DAY_MS];
const MAX_LIST_BYTES = 16 << 20;

export const deliverAlertmanager: Deliver<'alertmanager'> = async (channel, message, attempt) => {
  const url = under(channel.url, '/api/v2/alerts');
  const send = (body: readonly object[]) =>
    post({ url, body, headers: credentials(channel), isIdempotent: true }, attempt);
  const name = ALERT_NAMES[message.payload.type.split('.')[0] ?? ''] ?? OTHER_NAME;
  const alerts = listAlerts(message, channel, name);
  const firing = alerts.filter(({ story }) => story.alert !== 'close');
  const delivery =
    firing.length === 0 ? ({ ok: true } as const) : await send(firing.map((one) => render(one)));
  let ended = alerts.flatMap((alert) => listReplaced(alert, channel));
  if (!delivery.ok || ended.length === 0) return delivery;
  for (const backMs of BACKDATES_MS) {
    const active = await readActive(`${url}?filter=alertname%3D${name}`, channel, attempt);
    // A proxy may allow only POST. A recovery then ends each severity.
    ended = ended.filter(
      ({ labels, story }) => active?.has(identify(labels)) ?? story.alert === 'close',
    );
    if (ended.length === 0) break;
    const ending = await send(ended.map((one) => render(one, active === null ? DAY_MS : backMs)));
    if (!ending.ok || active === null) return ending;
  }
  return delivery;
};

const ALERT_NAMES: Readonly<Record<string, string>> = {
  alerts: 'TrustMonitorIncident',
  incident: 'TrustMonitorIncident',
  monitor: 'TrustMonitorIncident',
  warning: 'TrustMonitorIncident',
  slo: 'TrustMonitorErrorBudget',
};

const OTHER_NAME = 'TrustMonitorMonitoring';

/** The key of the story from which this channel made an alert with these labels; null for any other alert. */
export function readAlertmanagerKey(labels: Labels): string | null {
  const { alertname = '', incident, topic } = labels;
  const isOurs = alertname === OTHER_NAME || Object.values(ALERT_NAMES).includes(alertname);
  return isOurs ? (incident ?? topic ?? null) : null;
}

/** If a message has several updates of one alert, the last wins. A channel's own `severity` replaces the story's. */
function listAlerts({ stories }: Outgoing, channel: Channel, alertname: string): Alert[] {
  const isIncident = alertname === ALERT_NAMES['incident'];
  const alerts = stories.flatMap((story) =>
    story.keys.map((key): [string, Alert] => {
      const own = isIncident ? { monitor: story.subject, incident: key } : { topic: key };
      const labels = {
        severity: story.severity,
        ...channel.labels,
        alertname,
        ...own,
      };
      return [identify(own), { labels, story }];
    }),
  );
  return [...new Map(alerts).values()];
}

/** The forms of an alert that must not fire after this story. Before 0.10.0, it had no severity. */
function listReplaced({ labels, story }: Alert, channel: Channel): Alert[] {
  if (story.alert === 'pulse') return [];
  const { severity, ...bare } = labels;
  const forms: Labels[] =
    channel.labels?.['severity'] === undefined
      ? [bare, ...SEVERITIES.map((one) => ({ ...bare, severity: one }))]
      : [labels];
  return forms
    .filter((form) => story.alert === 'close' || form['severity'] !== severity)
    .map((form) => ({ labels: form, story }));
}

/** Alertmanager drops a label without a value. */
const identify = (labels: Readonly<Record<string, string | undefined>>): string =>
  JSON.stringify(
    Object.entries(labels)
      .filter(([, value]) => value !== '')
      .toSorted(),
  );

/** The identities of the alerts that fire, silenced or not; null if they cannot be read. */
async function readActive(
  url: string,
  channel: Channel,
  attempt: Attempt,
): Promise<Set<string> | null> {
  try {
    return await exchange(url, attempt, async (watch) => {
      const response = await attempt.client.request(url, {
        headers: credentials(channel),
        ...watch,
      });
      const alerts = JSON.parse(String(await response.bytes(MAX_LIST_BYTES))) as {
        labels: Labels;
      }[];
      return response.ok ? new Set(alerts.map(({ labels }) => identify(labels))) : null;
    });
  } catch {
    return null;
  }
}

/** With `backMs`, the alert ends that long before the story. */
function render({ labels, story }: Alert, backMs?: number): object {
  const [link] = story.links;
  const atMs = Date.parse(story.at);
  const endMs = backMs === undefined ? atMs + HOLDS_MS : atMs - backMs;
  return {
    labels,
    annotations: {
      summary: oneLine(story.title),
      description: linesOf(story).join('\n'),
      severity: story.severity,
    },
    startsAt: new Date(Math.min(Date.parse(story.since), atMs, endMs)).toISOString(),
    // Without an end, Alertmanager sets one by its own clock: `resolve_timeout`, usually five minutes.
    ...(story.alert !== 'pulse' && { endsAt: new Date(endMs).toISOString() }),
    ...(link === undefined ? {} : { generatorURL: plainUrl(link.url) }),
  };
}

function credentials(channel: Channel): Record<string, string> {
  const { username, password, token } = channel;
  if (token !== undefined) return { authorization: `Bearer ${token}` };
  if (username === undefined || password === undefined) return {};
  return { authorization: basicAuth(username, password) };
}
