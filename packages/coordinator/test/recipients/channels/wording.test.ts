/** A wording on the wire of every channel type that has one. */
import { checkTemplate } from '@trustmonitor/channels';
import { importKuma } from '@trustmonitor/import';
import { CHANNEL_KINDS, type ChannelType, type OpenedChannel } from '@trustmonitor/protocol';
import { Errors } from 'typebox/value';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Message } from '../../../src/recipients/channels/registry.ts';
import { deliver } from '../../support/deliver.ts';
import { GROUP, INCIDENT, incidentMessage, messageOf, TEST } from '../../support/messages.ts';
import { PROVIDERS } from '../../support/providers.ts';
import { Browser } from '../../support/services/push-service.ts';
import { startService } from '../../support/services/service.ts';
import { startTeamChat } from '../../support/services/team-chat.ts';
import { startSmtp } from '../../support/smtp.ts';

const inTime = () => AbortSignal.timeout(60_000);

/** A channel of the type, and the bodies that its receiver gets. Each is held against the service's limits. */
async function startChannel(type: ChannelType): Promise<[OpenedChannel, () => unknown[]]> {
  if (type === 'email') {
    const { channel, mails, close } = await startSmtp();
    onTestFinished(close);
    return [channel, () => mails.splice(0).map(({ text }) => readMail(text))];
  }
  const browser = new Browser();
  const readers: (() => unknown)[] = [];
  const url = await startService(({ method, path, json, bytes }) => {
    if (method === 'GET') return { status: 200, body: [] };
    readers.push(() => {
      if (type === 'webpush') return JSON.parse(browser.decrypt(bytes)) as unknown;
      const body = json ?? Object.fromEntries(new URLSearchParams(String(bytes)));
      expect(Errors(PROVIDERS[type].body(path), body)).toEqual([]);
      return body;
    });
    return {
      status: bytes.length > (type === 'webpush' ? 4_096 : PROVIDERS[type].maxBytes) ? 413 : 200,
      // Slack's Web API reports success in its body.
      body: { ok: true },
    };
  });
  const { p256dh, auth } = browser;
  const channel =
    type === 'webpush'
      ? { id: 'c', type, site: 'https://tm.example/', url, p256dh, auth }
      : PROVIDERS[type].channel(url);
  return [channel, () => readers.splice(0).map((read) => read())];
}

function readMail(source: string): object {
  const [plain, html] = source
    .replaceAll(/(?<=base64\r\n\r\n)[\w+/=\r\n]+/g, (part) => String(Buffer.from(part, 'base64')))
    .replaceAll(/=\?UTF-8\?Q\?(.*?)\?=(?:\s+(?==\?))?/g, (_, word: string) =>
      word.replaceAll('_', ' '),
    )
    .replaceAll('=\r\n', '')
    .replaceAll(/=([\dA-F]{2})/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
    .split('Content-Type: text/html');
  return { plain, html };
}

async function startSender(type: ChannelType) {
  const [channel, take] = await startChannel(type);
  return async (payload: Message['payload'], settings: object, more: Partial<Message> = {}) => {
    const message = { ...messageOf(payload), ...more };
    expect(await deliver({ ...channel, ...settings }, message, inTime())).toMatchObject({
      ok: true,
    });
    return take();
  };
}

const NAME = 'AA<!here><@U1> @room *b* <b>&"[x](y) #t /c `c`ZZ';
const HOSTILE = incidentMessage({
  monitor: { id: 'shop', name: NAME, target: NAME },
  reason: 'HTTP 503',
  serverSays: NAME,
});

/** Each spelling of the name, with its place. The `type` of an object says how a service reads its text. */
function listSpellings(value: unknown, place = ''): string[] {
  if (typeof value === 'string')
    return (value.match(/AA.*?ZZ/g) ?? []).map((one) => `${place} ${one}`);
  if (Array.isArray(value)) return value.flatMap((one) => listSpellings(one, place));
  if (typeof value !== 'object' || value === null) return [];
  const type = 'type' in value ? `(${String(value.type)})` : '';
  return Object.entries(value).flatMap(([key, one]) =>
    listSpellings(one, `${place}${type}/${key}`),
  );
}

const listLinks = (bodies: unknown): string[] =>
  [
    ...new Set(
      JSON.stringify(bodies).match(/https:\/\/(?:tm|wiki|graphs|traces)\.example[\w/#-]*/g),
    ),
  ].toSorted();

const WORDED = CHANNEL_KINDS.filter(({ input }) => 'wording' in input.properties);

test('every type has a wording, unless a program is its reader', () => {
  expect(WORDED).toEqual(CHANNEL_KINDS.filter(({ traits }) => !traits.isProgram));
});

describe.each(WORDED)('$type', ({ type, traits }) => {
  test('escapes a name in a wording as it does in the standard text', async () => {
    const send = await startSender(type);
    const wording = { title: 'Alarm {{ monitor.name }}', text: 'First\n{{ monitor.name }}\nLast' };
    const other = { ...HOSTILE, incident: 'b', monitor: { ...HOSTILE.monitor, id: 'b' } };
    for (const payload of [HOSTILE, { ...GROUP, alerts: [HOSTILE, other] }]) {
      const standard = listSpellings(await send(payload, {}));
      const bodies = await send(payload, { wording });
      expect(JSON.stringify(bodies)).toMatch(
        traits.isPhone ? /Alarm AA/ : /Alarm AA.*First.*Last|First.*Last.*Alarm AA/,
      );
      expect(standard).toEqual(expect.arrayContaining(listSpellings(bodies)));
    }
  });

  test('keeps its links and its limits beside a long wording', async () => {
    const send = await startSender(type);
    const links = listLinks(await send(incidentMessage(), {}));
    expect(links).not.toEqual([]);
    for (const sign of ['a', '@', '&', '東', '😀', '\n.']) {
      const long = `{% for i in (1..200) %}${sign.repeat(10)}{% endfor %}`;
      const bodies = await send(incidentMessage(), { wording: { title: long, text: long } });
      expect(listLinks(bodies)).toEqual(links);
    }
  });

  test('sends the standard text if the wording fails, and says so', async () => {
    const send = await startSender(type);
    const bodies = await send(incidentMessage(), { wording: { title: '{{ gone }}' } });
    for (const words of ['Checkout is down', 'Custom wording failed'])
      expect(JSON.stringify(bodies)).toContain(words);
  });
});

test('no name is a mention, a link or the start of a block in Mattermost', async () => {
  const { url, posts } = await startTeamChat();
  const wording = { title: '{{ monitor.name }}', text: '{{ monitor.name }}\n{{ reason }}' };
  const channel = { id: 'c', type: 'slack', url: `${url}/hooks/a`, wording } as const;
  await deliver(channel, messageOf({ ...HOSTILE, reason: '===' }), inTime());
  expect(posts).toMatchObject([
    { mentions: [], text: expect.stringContaining('\n`===`\n') as string },
  ]);
  expect(posts[0]?.links).not.toContain('y');
});

test('an SMS keeps its code and its link, and a call its keys', async () => {
  const send = await startSender('twilio');
  const wording = { title: 'Alarm <{{ monitor.name }}>', text: 'Not in an SMS' };
  const answers = { code: '123', url: 'https://tm.example/keys' };
  expect(await send(incidentMessage(), { wording }, { answers })).toMatchObject([
    {
      Body: `Alarm <Checkout>. the connection was refused (203.0.113.9:443)\nReply 1234 to acknowledge, 1238 to escalate\nhttps://tm.example/incidents/${INCIDENT}#acknowledge`,
    },
  ]);
  const bodies: string[] = [];
  const url = await startService(({ bytes }) => {
    bodies.push(new URLSearchParams(String(bytes)).get('Twiml') ?? '');
    return { status: 200 };
  });
  const call = { ...PROVIDERS.twilio.channel(url), by: 'call', wording } as const;
  await deliver(call, { ...messageOf(incidentMessage()), answers }, inTime());
  expect(bodies[0]).toContain('. Press 4 to acknowledge');
  expect(bodies[0]).toContain('Alarm &lt;Checkout&gt;. the connection was refused');
});

test('the body of a webhook from Uptime Kuma says what it said there, and stays JSON', async () => {
  const webhookCustomBody = '{"text": "{{ msg }}", "state": "{{ status }}"}';
  const webhookAdditionalHeaders = '{"Content-Type": "application/json"}';
  const config = JSON.stringify({
    type: 'webhook',
    webhookContentType: 'custom',
    webhookCustomBody,
    webhookAdditionalHeaders,
  });
  const lists = { monitors: [], maintenance: [], pages: [], groups: [], members: [] };
  const source = { ...lists, notifications: [{ id: 1, name: 'ops', config }], timezone: null };
  const bodies: unknown[] = [];
  const url = await startService(({ json }) => {
    bodies.push(json);
    return { status: 200 };
  });
  const channel = { ...importKuma(source, 0).channels[0], url } as OpenedChannel<'template'>;
  checkTemplate(channel);
  const recovery = incidentMessage({ type: 'incident.resolved', verdict: 'up' });
  for (const payload of [incidentMessage({ reason: 'it said "no"' }), recovery, TEST])
    await deliver(channel, messageOf(payload), inTime());
  expect(bodies).toEqual([
    { text: "[Checkout] [🔴 Down] it said 'no'", state: '🔴 Down' },
    { text: '[Checkout] [✅ Up] OK', state: '✅ Up' },
    { text: TEST.summary, state: '⚠️ Notice' },
  ]);
});
