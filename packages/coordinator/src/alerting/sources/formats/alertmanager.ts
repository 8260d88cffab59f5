/** Alertmanager's webhook, version 4, with the fields that Grafana adds to it. */
import { readAlertmanagerKey } from '@trustmonitor/channels';
import {
  describeInvalid,
  formatDuration,
  isObject,
  listFaults,
  parseDuration,
  parserOf,
  type TrustMonitorError,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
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
export type Alert = Static<typeof Alert>;

export const WebhookBody = Type.Object({
  alerts: Type.Array(Alert),
  truncatedAlerts: Maybe(Type.Integer()),
});
const alertParser = parserOf(Alert);
const outlineParser = parserOf(
  Type.Object({ ...WebhookBody.properties, alerts: Type.Array(Type.Unknown()) }),
  'input.malformed',
);

export const ALERTMANAGER: Format = {
  path: (key) => `/alerts/${key}`,
  async read(body) {
    const { alerts, truncatedAlerts } = outlineParser.parse(body, 'the webhook');
    const all = await mapInSlices(alerts, (sent) => {
      const alert = withTexts(sent);
      return isAlert(alert) ? readAlert(alert) : null;
    });
    const signals = all.filter((signal) => signal !== null);
    const received = { signals, truncated: truncatedAlerts ?? 0 };
    const first = all.indexOf(null);
    if (first < 0) return received;
    const error = explainUnreadable(withTexts(alerts[first]), first);
    return { ...received, unreadable: { count: all.length - signals.length, error } };
  },
  // It sends no recovery for an alert that it has silenced. Its `repeat_interval` is 4h by default, and often 12h or 24h.
  resolveAfter: '25h',
  instructions: 'Merge these lines into alertmanager.yml, and reload Alertmanager.',
  writeSnippet: ({ expectWithin }, { url }) => `route:
  receiver: trustmonitor${expectWithin === undefined ? '' : writeWatchdogRoute(expectWithin)}
receivers:
  - name: trustmonitor
    webhook_configs:
      - url: ${url}
        send_resolved: true`,
};

export const isAlert = (value: unknown): value is Alert => alertParser.check(value);

/** Scripts write numbers, booleans and null where Alertmanager has only text. */
function withTexts(alert: unknown): unknown {
  if (!isObject(alert)) return alert;
  const asTexts = (fields: unknown): unknown => {
    if (!isObject(fields)) return fields;
    const given = Object.entries(fields).filter(([, value]) => value !== null);
    return Object.fromEntries(
      given.map(([name, value]) => [
        name,
        typeof value === 'number' || typeof value === 'boolean' ? String(value) : value,
      ]),
    );
  };
  return {
    ...alert,
    labels: asTexts(alert['labels']),
    annotations: asTexts(alert['annotations'] ?? null),
  };
}

function explainUnreadable(alert: unknown, position: number): TrustMonitorError {
  const fields = listFaults(Alert, alert).map((field) => ({
    ...field,
    pointer: `/alerts/${position}${field.pointer}`,
  }));
  return describeInvalid(fields, 'the webhook', 'input.malformed');
}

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
  const echoOf = readAlertmanagerKey(labels);
  if (alert.status === 'resolved') {
    // The channel backdates its recoveries, which would then look like those of an earlier firing.
    if (echoOf !== null) return { action: 'resolve', key };
    return { action: 'resolve', key, startsAtMs, endsAtMs: readTime(alert.endsAt) };
  }
  const isWatchdog = isWatchdogName(labels['alertname']);
  const content = readContent(alert);
  return {
    action: 'fire',
    key,
    startsAtMs,
    isWatchdog,
    content,
    ...(echoOf && { echoOf: [echoOf] }),
  };
}

/** The first of these that an alert has tells it from others of its rule. */
const PLACE_LABELS = ['pod', 'instance', 'host', 'node', 'queue', 'service', 'job', 'namespace'];

/** Grafana raises these when a rule cannot be evaluated, with the annotations that it has for when it fires. */
const NOT_EVALUATED = new Map([
  ['DatasourceNoData', 'No data'],
  ['DatasourceError', 'Query failed'],
]);

export function readContent({ labels, annotations, ...alert }: Alert): Content {
  const { summary, description, message, runbook_url: runbook, ...others } = annotations ?? {};
  const { alertname = 'Alert', severity, priority } = labels;
  const place = PLACE_LABELS.map((name) => labels[name]).find(Boolean) ?? '';
  const trouble = NOT_EVALUATED.get(alertname);
  const title = trouble
    ? `${trouble}: ${labels['rulename'] ?? 'an alert rule'}`
    : summary?.trim() || alertname;
  const words = [trouble && summary, description, message].filter(Boolean);
  const lead = trouble && words.length > 0 && 'The rule was not evaluated. When it fires, it says:';
  const more = Object.entries(others).map((pair) => pair.join(': '));
  return {
    severity: readSeverity(severity ?? priority),
    summary: title.includes(place) ? title : `${title} (${place})`,
    details: [lead, ...words, ...more, alert.valueString].filter(Boolean).join('\n'),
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
