/** Each kind of channel over HTTP: what its provider documents, and providers that misbehave. */
import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { channelParser } from '@trustmonitor/protocol';
import { Errors } from 'typebox/value';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import type { IncidentMessage } from '../../../src/messages/kinds/incident.ts';
import {
  flagsOf,
  GROUP,
  messageOf,
  incidentMessage,
  INCIDENT,
  PAYLOADS,
  TEST,
} from '../../support/messages.ts';
import { PROVIDERS, type Provider } from '../../support/providers.ts';

interface Received {
  readonly path: string;
  readonly authorization: string | undefined;
  readonly bytes: number;
  readonly body: unknown;
  readonly text: string;
}

type React = (request: IncomingMessage, response: ServerResponse, text: string) => void;
const accept: React = (_request, response) => response.writeHead(202).end('{"ok":true}');

let react = accept;
let received: Received[] = [];
afterEach(() => {
  react = accept;
  received = [];
});

/** JSON or a form. */
const bodyIn = (text: string): unknown =>
  /^[[{]/.test(text) ? JSON.parse(text) : Object.fromEntries(new URLSearchParams(text));

const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => {
    const text = Buffer.concat(chunks).toString();
    const { url: path = '', headers } = request;
    const { authorization } = headers;
    const bytes = Buffer.byteLength(text);
    // Alertmanager's sender also reads. services.test.ts covers that.
    if (!path.includes('/api/v2/alerts?'))
      received.push({ path, authorization, bytes, text, body: bodyIn(text) });
    react(request, response, text);
  });
};
const identity = makeCertificate({
  commonName: 'localhost',
  names: ['127.0.0.1'],
  issuer: makeAuthority(),
});
const server = createServer(onRequest).listen(0, '127.0.0.1');
const tlsServer = createTlsServer(
  { key: identity.key, cert: identity.certificate },
  onRequest,
).listen(0, '127.0.0.1');
await Promise.all([once(server, 'listening'), once(tlsServer, 'listening')]);
const portOf = (of: typeof server) => (of.address() as AddressInfo).port;
const url = `http://127.0.0.1:${portOf(server)}`;
afterAll(() => {
  for (const one of [server, tlsServer]) {
    one.closeAllConnections();
    one.close();
  }
});

const reset: React = (request) => void request.socket.resetAndDestroy();
const half: React = (_request, response) => void response.writeHead(500).write('x');
const silent: React = () => undefined;

const inTime = () => AbortSignal.timeout(60_000);
/** Wraps a reaction with a signal that aborts shortly after the request arrives. */
function withoutEnd(reaction: React): { react: React; signal: AbortSignal } {
  const controller = new AbortController();
  return {
    react: (...request) => {
      reaction(...request);
      setTimeout(() => controller.abort(new DOMException('too late', 'TimeoutError')), 100);
    },
    signal: controller.signal,
  };
}
const kinds = Object.entries(PROVIDERS) as [string, Provider][];

describe.each(kinds)('%s', (kind, provider) => {
  test('sends the documented format for every message', async () => {
    for (const payload of PAYLOADS) {
      received = [];
      const delivery = await deliver(provider.channel(url), messageOf(payload), inTime());
      expect([payload.type, delivery]).toEqual([payload.type, { ok: true }]);
      expect(received.length).toBeGreaterThan(0);
      for (const { path, authorization, bytes, body } of received) {
        expect(path).toMatch(provider.path);
        expect(authorization).toBe(provider.authorization);
        expect(bytes).toBeLessThanOrEqual(provider.maxBytes);
        expect([payload.type, Errors(provider.body(path), body)]).toEqual([payload.type, []]);
      }
    }
  });

  test('includes the state, the reason, the server’s words and links', async () => {
    const payload = incidentMessage({ serverSays: 'pool exhausted' });
    await deliver(provider.channel(url), messageOf(payload), inTime());
    const text = received
      .map((one) => JSON.stringify(one.body))
      .join()
      .replaceAll('\\', '');
    // A webhook carries the message as it is.
    expect(text).toContain(
      kind === 'webhook' ? payload.summary : `Checkout is down: ${payload.reason}`,
    );
    if (!['webhook', 'template', 'pagerduty'].includes(kind))
      expect(text).not.toMatch(/Quorum|Dissent|bundle/);
    expect(text).toContain('https://tm.example/');
    if (provider.isShort === true) return;
    for (const words of [
      '4 of 5 regions',
      'pool exhausted',
      `https://tm.example/incidents/${INCIDENT}`,
      'https://wiki.example/checkout?a=1&',
      'https://traces.example/c0ffee',
    ]) {
      expect(text.replaceAll('&amp;', '&')).toContain(words);
    }
  });

  test('gives each line of a group its reason and its link', async ({ skip }) => {
    skip(provider.isShort === true, 'the channel sends only a summary');
    const alerts = ['7', '8', '9'].map((digit) => {
      const one = incidentMessage({
        incident: INCIDENT.slice(0, -1) + digit,
        monitor: { id: digit, name: `Shop ${digit}`, target: '' },
        reason: `HTTP 50${digit}`,
      });
      return {
        ...one,
        links: { ...one.links, incident: `https://tm.example/incidents/${digit}` },
      };
    });
    await deliver(provider.channel(url), messageOf({ ...GROUP, alerts }), inTime());
    const text = JSON.stringify(received.map(({ body }) => body));
    for (const { reason, links } of alerts) {
      expect(text).toContain(reason);
      expect(text).toContain(links.incident);
    }
    expect(text).not.toContain('🔴:');
  });

  const refuse =
    (status: number, headers: Record<string, string> = {}): React =>
    (request, response, text) => {
      // A provider that repeats all that it was sent.
      response.writeHead(status, headers);
      response.end(`no: ${request.url} ${request.headers.authorization} ${text}`.slice(-1_500));
    };

  const dropsDuplicates = ['pagerduty', 'opsgenie', 'jsm', 'alertmanager', 'matrix'].includes(
    provider.channel(url).type,
  );

  test.each<readonly [string, React, object]>([
    ['429', refuse(429, { 'retry-after': '7' }), { retry: 'soon', retryAfterSeconds: 7 }],
    ['500', refuse(500), { retry: 'soon', retryAfterSeconds: null }],
    ['400', refuse(400), { retry: 'slowly' }],
    ['401', refuse(401), { retry: 'slowly' }],
    ['404', refuse(404), { retry: 'slowly' }],
    ['410', refuse(410), { retry: 'never' }],
    ['302', refuse(302, { location: `${url}/elsewhere` }), { retry: 'soon' }],
    ['a reset', reset, { retry: 'soon' }],
    ['half an answer', half, { retry: 'soon' }],
    ['silence', silent, { retry: dropsDuplicates ? 'soon' : 'unconfirmed' }],
  ])('is answered %s', async (_name, reaction, expected) => {
    const isEndless = reaction === half || reaction === silent;
    const talk = isEndless ? withoutEnd(reaction) : { react: reaction, signal: inTime() };
    react = talk.react;
    const delivery = await deliver(provider.channel(url), messageOf(TEST), talk.signal);
    expect(delivery).toMatchObject({ ok: false, ...expected });
    const { error } = delivery as { error: string };
    for (const secret of provider.secrets) expect(error).not.toContain(secret);
    // Neither followed nor repeated at once.
    expect(received).toHaveLength(1);
  });

  test('is not sent to a server with an untrusted certificate', async () => {
    const channel = provider.channel(`https://127.0.0.1:${portOf(tlsServer)}`);
    const delivery = await deliver(channel, messageOf(TEST), inTime());
    expect(delivery).toMatchObject({ ok: false, retry: 'soon' });
    expect(received).toEqual([]);
  });
});

test.each([
  ['MGMT', 'From'],
  [`MG${'0'.repeat(32)}`, 'MessagingServiceSid'],
])('the sender %s of an SMS is its %s', async (from, field) => {
  const channel = { ...kinds.find(([name]) => name === 'twilio')![1].channel(url), from };
  await deliver(channel, messageOf(TEST), inTime());
  expect(received[0]?.body).toMatchObject({ [field]: from });
});

test('Pushover leaves out a link that does not fit, and keeps those after it', async () => {
  const one = incidentMessage();
  const dashboard = `https://grafana.example/${'a'.repeat(900)}`;
  await deliver(
    PROVIDERS.pushover.channel(url),
    messageOf({ ...one, links: { ...one.links, dashboard } }),
    inTime(),
  );
  const { message } = received[0]!.body as { message: string };
  expect(message).not.toContain('grafana');
  expect(message).toContain('https://traces.example/c0ffee');
});

test('each alert of a group has its own links to tools, under its name', async () => {
  const alerts = ['shop', 'till'].map((id) =>
    incidentMessage({
      monitor: { id, name: id, target: '' },
      trace: { id, url: `https://traces.example/${id}` },
    }),
  );
  await deliver(PROVIDERS.slack.channel(url), messageOf({ ...GROUP, alerts }), inTime());
  for (const id of ['shop', 'till'])
    expect(received[0]?.text).toContain(`<https://traces.example/${id}|Trace of ${id}>`);
});

test('an SMS names the monitors of a group, and counts those that do not fit', async () => {
  const channel = kinds.find(([name]) => name === 'twilio')![1].channel(url);
  const alerts = Array.from({ length: 30 }, (_, i) =>
    incidentMessage({
      monitor: { id: `s${i}`, name: `Shop ${i}`, target: '' },
      reason: 'HTTP 503',
    }),
  );
  await deliver(channel, messageOf({ ...GROUP, alerts }), inTime());
  const lines = new URLSearchParams(received[0]?.text).get('Body')?.split('\n') ?? [];
  expect(lines.at(-1)).toBe(`https://tm.example/incidents/${INCIDENT}#acknowledge`);
  expect(lines[1]).toBe('Shop 1 is down: HTTP 503');
  expect(lines.at(-2)).toBe(`and ${30 - (lines.length - 2)} more`);
});

test('receivers that track alerts get each alert of a group under a separate key', async () => {
  const keysOf: Readonly<Record<string, (one: Received) => unknown>> = {
    pagerduty: ({ body }) => {
      const { event_action: action, dedup_key: key } = body as Record<string, unknown>;
      return `${String(action)} ${String(key)}`;
    },
    opsgenie: ({ path, body }) => {
      const { alias } = body as Record<string, unknown>;
      const closed = /alerts\/(.+)\/(close|acknowledge)/.exec(path);
      return closed === null ? `trigger ${String(alias)}` : `${closed[2]} ${closed[1]}`;
    },
  };
  const [first, second, third] = GROUP.alerts.map((one) => (one as IncidentMessage).incident);
  for (const [kind, keyOf] of Object.entries(keysOf)) {
    received = [];
    const channel = kinds.find(([name]) => name === kind)![1].channel(url);
    await deliver(channel, messageOf(GROUP), inTime());
    await deliver(channel, messageOf(incidentMessage({ type: 'incident.acknowledged' })), inTime());
    const end = kind === 'pagerduty' ? 'resolve' : 'close';
    expect(received.map(keyOf)).toEqual([
      `${end} ${first}`,
      `trigger ${second}`,
      `trigger ${third}`,
      `acknowledge ${first}`,
    ]);
  }
});

test.each(['slack', 'discord', 'telegram', 'teams'] as const)(
  '%s reports how many facts it omits, and where to find them',
  async (kind) => {
    await deliver(PROVIDERS[kind].channel(url), messageOf(flagsOf(40)), inTime());
    const text = received[0]?.text.replaceAll('\\', '') ?? '';
    const named = new Set(text.match(/probe\d\d/g)).size;
    expect(named).toBeGreaterThan(5);
    expect(text).toContain(`${40 - named} more: see the agents`);
    received = [];
    await deliver(PROVIDERS[kind].channel(url), messageOf(flagsOf(8)), inTime());
    expect(received[0]?.text).not.toContain('more');
  },
);

test('a one-off event opens an alert and closes it', async () => {
  await deliver(PROVIDERS.pagerduty.channel(url), messageOf(flagsOf(1)), inTime());
  await deliver(PROVIDERS.opsgenie.channel(url), messageOf(flagsOf(1)), inTime());
  expect(
    received.map(({ path, body }) => (body as { event_action?: string }).event_action ?? path),
  ).toEqual([
    'trigger',
    'resolve',
    '/v2/alerts',
    '/v2/alerts/agent%2Fprobe10/close?identifierType=alias',
  ]);
});

test.each(kinds)('%s: an invalid address is refused, and leaks nothing', async (_kind, of) => {
  // Channels assume a valid URL; alertmanager and apprise append their own path.
  for (const host of ['[', 'x.example:99999']) {
    const channel = of.channel(`https://${host}`);
    expect(() => channelParser.parse(channel, 'the channel')).toThrow(
      expect.objectContaining({ code: 'input.invalid' }),
    );
    const outcome = await deliver(channel, messageOf(TEST), inTime()).catch((e: unknown) => e);
    const logged = JSON.stringify(outcome, Object.getOwnPropertyNames(outcome)) + String(outcome);
    expect(outcome).not.toMatchObject({ ok: true });
    for (const secret of of.secrets) expect(logged).not.toContain(secret);
  }
});
