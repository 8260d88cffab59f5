/** Alertmanager's webhook, version 4, with the fields that Grafana adds to it. */
import { formatDuration, parseDuration, parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import {
  Maybe,
  isWatchdogName,
  readSeverity,
  type Content,
  type Format,
  type Signal,
} from './format.ts';

const Texts = Type.Record(Type.String(), Type.String(), { additionalProperties: Type.String() });
const Text = Maybe(Type.String());
const Alert = Type.Object({
  status: Type.Enum(['firing', 'resolved']),
  labels: Texts,
  annotations: Maybe(Texts),
  fingerprint: Text,
  startsAt: Text,
  endsAt: Text,
  generatorURL: Text,
  dashboardURL: Text,
  panelURL: Text,
  valueString: Text,
});
type Alert = Static<typeof Alert>;

export const WebhookBody = Type.Object({
  alerts: Type.Array(Alert),
  truncatedAlerts: Maybe(Type.Integer()),
});
const parser = parserOf(WebhookBody, 'input.malformed');

export const ALERTMANAGER: Format = {
  path: (key) => `/alerts/${key}`,
  read(body) {
    const { alerts, truncatedAlerts } = parser.parse(body, 'the webhook');
    return { signals: alerts.map(readAlert), truncated: truncatedAlerts ?? 0 };
  },
  instructions: 'Merge these lines into alertmanager.yml, and reload Alertmanager.',
  writeSnippet: ({ expectWithin }, { url }) => `route:
  receiver: trustmonitor${expectWithin === undefined ? '' : writeWatchdogRoute(expectWithin)}
receivers:
  - name: trustmonitor
    webhook_configs:
      - url: ${url}
        send_resolved: true`,
};

/** A repeat can take two intervals, and one may be lost. */
function writeWatchdogRoute(expectWithin: string | number): string {
  const seconds = Math.min(60, Math.floor(parseDuration(expectWithin) / 5_000));
  const interval = formatDuration(seconds * 1_000);
  return `
  routes:
    # Needs the Prometheus rule { alert: Watchdog, expr: vector(1) }
    - matchers: [alertname="Watchdog"]
      receiver: trustmonitor
      group_wait: 0s
      group_interval: ${interval}
      repeat_interval: ${interval}`;
}

function readAlert(alert: Alert): Signal {
  const { labels } = alert;
  const pairs = Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const key = alert.fingerprint || JSON.stringify(pairs);
  const startsAtMs = readTime(alert.startsAt);
  if (alert.status === 'resolved') {
    return { action: 'resolve', key, startsAtMs, endsAtMs: readTime(alert.endsAt) };
  }
  const isWatchdog = isWatchdogName(labels['alertname']);
  return { action: 'fire', key, startsAtMs, isWatchdog, content: readContent(alert) };
}

/** The first of these that an alert has tells it from others of its rule. */
const PLACE_LABELS = ['pod', 'instance', 'host', 'node', 'queue', 'service', 'job', 'namespace'];

function readContent({ labels, annotations, ...alert }: Alert): Content {
  const { summary, description, message, runbook_url: runbook, ...others } = annotations ?? {};
  const { alertname = 'Alert', severity, priority } = labels;
  const place = PLACE_LABELS.map((name) => labels[name]).find(Boolean) ?? '';
  const title = summary?.trim() || alertname;
  const more = Object.entries(others).map((pair) => pair.join(': '));
  return {
    severity: readSeverity(severity ?? priority),
    summary: title.includes(place) ? title : `${title} (${place})`,
    details: [description, message, ...more, alert.valueString].filter(Boolean).join('\n'),
    labels,
    links: [
      ['Runbook', runbook],
      ['Dashboard', alert.panelURL || alert.dashboardURL],
      ['Rule', alert.generatorURL],
    ],
  };
}

/** Go writes an unset time as the year 1. */
function readTime(text: string | null | undefined): number | undefined {
  const ms = Date.parse(text ?? '');
  return ms > 0 ? ms : undefined;
}
