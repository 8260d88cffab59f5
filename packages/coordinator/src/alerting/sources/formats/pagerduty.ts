/** PagerDuty's Events API v2. */
import { randomUUID } from 'node:crypto';
import { isWorse, type Severity } from '@trustmonitor/alerting';
import { readAlertmanagerKey } from '@trustmonitor/channels';
import { TrustMonitorError, isObject, parserOf, pickBy, type Source } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { readContent, type Alert } from './alertmanager.ts';
import { readFiringList } from './firing-list.ts';
import {
  Maybe,
  isWatchdogName,
  readSeverity,
  type Content,
  type Firing,
  type Format,
} from './format.ts';

const Text = Maybe(Type.String());
export const EventBody = Type.Object({
  routing_key: Type.String(),
  event_action: Type.Enum(['trigger', 'acknowledge', 'resolve']),
  dedup_key: Text,
  payload: Maybe(
    Type.Object({
      summary: Text,
      severity: Text,
      source: Text,
      component: Text,
      group: Text,
      class: Text,
      custom_details: Type.Optional(Type.Unknown()),
    }),
  ),
  client_url: Text,
  links: Maybe(Type.Array(Type.Object({ href: Text }))),
});
const parser = parserOf(EventBody, 'input.malformed');

const missing = (where: string, action: string) =>
  new TrustMonitorError('input.malformed', `${where} is required to ${action} an alert`, { where });

export const PAGERDUTY: Format = {
  path: () => '/v2/enqueue',
  read(body, source) {
    const event = parser.parse(body, 'the event');
    const { event_action: action } = event;
    if (action !== 'trigger' && !event.dedup_key) throw missing('/dedup_key', action);
    const key = event.dedup_key || randomUUID();
    const signal = action === 'trigger' ? readTrigger(event, key, source) : { action, key };
    return { signals: [signal], truncated: 0, dedupKey: key };
  },
  instructions:
    "In the sender's PagerDuty settings (Events API v2), replace the URL and the integration key.",
  writeSnippet: (_source, { url, key }) => `url: ${url}\nrouting_key: '${key}'`,
};

/** Alertmanager's severity for an event, unless its configuration names another. */
const DEFAULT_SEVERITY = 'error';

function readTrigger(event: Static<typeof EventBody>, key: string, { urgency }: Source): Firing {
  const { payload, links, client_url: sender } = event;
  if (!payload?.summary) throw missing('/payload/summary', 'trigger');
  const { summary, source, component, group, custom_details: custom } = payload;
  const fields = isObject(custom) ? custom : { details: custom };
  const alerts = readFiringList(fields['firing']);
  const contents = alerts.map(readContent);
  const isRead = (name: string) => alerts.length > 0 && (name === 'firing' || name === 'resolved');
  const details = listTexts(fields).filter(([name]) => !isRead(name));
  const named = listTexts({ source, component, group, class: payload.class });
  const given = Object.fromEntries([...named, ...details.filter(isLabel), ...named]);
  const labels = { ...findCommonLabels(alerts), ...given };
  const names =
    alerts.length > 0
      ? alerts.map((one) => one.labels['alertname'])
      : [labels['alertname'] ?? summary];
  const echoOf = alerts.flatMap((one) => readAlertmanagerKey(one.labels) ?? []);
  const prose = details.filter((one) => !isLabel(one)).map((pair) => pair.join(': '));
  return {
    action: 'fire',
    key,
    isWatchdog: names.every(isWatchdogName),
    ...(echoOf.length > 0 && echoOf.length === alerts.length && { echoOf }),
    content: {
      severity: chooseSeverity(readSeverity(payload.severity ?? ''), alerts, urgency !== undefined),
      summary,
      details: [...contents.flatMap(listLines), ...prose].join('\n'),
      labels,
      links: [
        ...(contents[0]?.links.filter(([, url]) => url) ?? []),
        ...(links ?? []).map(({ href }, i) => [`Link ${i + 1}`, href] as const),
        ['Sender', sender],
      ],
    },
  };
}

/** The worst of its alerts. A source from before urgencies has paged for all of them, so there it is never milder. */
function chooseSeverity(
  ofEvent: Severity,
  alerts: readonly Alert[],
  mayBeMilder: boolean,
): Severity {
  if (ofEvent !== DEFAULT_SEVERITY || alerts.length === 0) return ofEvent;
  return alerts
    .map(({ labels }) => labels['severity'] ?? labels['priority'])
    .map((text) => (text === undefined ? ofEvent : readSeverity(text)))
    .reduce((worst, one) => (isWorse(one, worst) ? one : worst), mayBeMilder ? 'info' : ofEvent);
}

/** One event stands for a group, as `CommonLabels` does in Alertmanager. */
function findCommonLabels([first, ...others]: readonly Alert[]): Record<string, string> {
  return pickBy(first?.labels ?? {}, (value, name) =>
    others.every(({ labels }) => labels[name] === value),
  );
}

const listLines = ({ summary, details }: Content): string[] => [summary, details].filter(Boolean);

function listTexts(fields: Readonly<Record<string, unknown>>): [string, string][] {
  return Object.entries(fields)
    .filter(([, value]) => (value ?? '') !== '')
    .map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]);
}

/** Short details can be routed by. */
const isLabel = ([name, value]: [string, string]): boolean =>
  name !== 'details' && /^[^\n{[]{1,63}$/.test(value);
