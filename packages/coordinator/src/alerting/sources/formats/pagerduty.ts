/** PagerDuty's Events API v2. */
import { randomUUID } from 'node:crypto';
import { TrustMonitorError, isObject, parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { Maybe, isWatchdogName, readSeverity, type Format, type Signal } from './format.ts';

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
  read(body) {
    const event = parser.parse(body, 'the event');
    const { event_action: action } = event;
    if (action !== 'trigger' && !event.dedup_key) throw missing('/dedup_key', action);
    const key = event.dedup_key || randomUUID();
    const signal = action === 'trigger' ? readTrigger(event, key) : { action, key };
    return { signals: [signal], truncated: 0, dedupKey: key };
  },
  instructions:
    "In the sender's PagerDuty settings (Events API v2), replace the URL and the integration key.",
  writeSnippet: (_source, { url, key }) => `url: ${url}\nrouting_key: '${key}'`,
};

function readTrigger(event: Static<typeof EventBody>, key: string): Signal {
  const { payload, links, client_url: sender } = event;
  if (!payload?.summary) throw missing('/payload/summary', 'trigger');
  const { summary, source, component, group, custom_details: custom } = payload;
  const details = listTexts(isObject(custom) ? custom : { details: custom });
  const named = listTexts({ source, component, group, class: payload.class });
  const labels = Object.fromEntries([...named, ...details.filter(isLabel), ...named]);
  // Alertmanager lists the labels of its alerts as text.
  const firing = details.find(([name]) => name === 'firing')?.[1] ?? '';
  const names = [...firing.matchAll(/^ - alertname = (.*)$/gm)].map(([, name]) => name);
  const prose = details.filter((one) => !isLabel(one));
  return {
    action: 'fire',
    key,
    isWatchdog: (names.length > 0 ? names : [labels['alertname'] ?? summary]).every(isWatchdogName),
    content: {
      severity: readSeverity(payload.severity ?? ''),
      summary,
      details: prose.map((pair) => pair.join(': ')).join('\n'),
      labels,
      links: [
        ...(links ?? []).map(({ href }, i) => [`Link ${i + 1}`, href] as const),
        ['Sender', sender],
      ],
    },
  };
}

function listTexts(fields: Readonly<Record<string, unknown>>): [string, string][] {
  return Object.entries(fields)
    .filter(([, value]) => (value ?? '') !== '')
    .map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]);
}

/** Short details can be routed by. */
const isLabel = ([name, value]: [string, string]): boolean =>
  name !== 'details' && /^[^\n{[]{1,63}$/.test(value);
