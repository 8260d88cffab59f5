/** Awkward text goes into every user-editable field, and must stay text in every output. */
import { cleanText, type StatusPageFiles } from '@trustmonitor/protocol';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { testNetwork } from '../../coordinator/test/support/network.ts';
import { PROVIDERS } from '../../coordinator/test/support/providers.ts';
import { startReceiver } from '../../coordinator/test/support/receiver.ts';
import { startSmtp } from '../../coordinator/test/support/smtp.ts';
import { until } from '../../coordinator/test/support/until.ts';
import { tm } from './harness.ts';

/** As they are sent, and as they are kept. */
const TEXTS: readonly (readonly [sent: string, kept?: string])[] = [
  ['x\u202Efdp.exe', 'xfdp.exe'],
  ['\u001B[31mred\u001B[0m\u0007', 'red'],
  [' two\r\nlines\t', 'two lines'],
  ['Cafe\u0301', 'Caf\u00E9'],
  ['<script>alert(1)</script>&"'],
  ['=1+1 {{ 7 }} ${A} %s'],
  ['- a: [1, #'],
  ['*b* [x](http://x.example) @everyone'],
  ['עגלה سلة'],
  ['می\u200Cخواهم 👩\u200D👩\u200D👧'],
  [`'; drop table t; --`],
];
const ALL = TEXTS.map(([sent]) => sent).join('|');
const KEPT = cleanText(ALL);
/** Control characters, and what turns the words after it round. */
const STEERING = /[^\P{Cc}\r\n\t]|[\u202A-\u202E\uFEFF]/u;

const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

test('nothing that can be seen is no text', () => {
  expect(['\u200B', ' \t', '\u202E', '\u2800'].map((text) => cleanText(text))).toEqual(
    Array(4).fill(''),
  );
  expect(cleanText(' a\r\n\tb\u0000 ', 'lines')).toBe('a\n\tb');
});

/** A mail with what is encoded in it as text. */
const decoded = (mail: string): string =>
  mail
    .replaceAll('=\r\n', '')
    .replaceAll(/(?:^[\w+/]{76}\r\n)+[\w+/]+=*/gm, (part) =>
      Buffer.from(part, 'base64').toString(),
    );

const monitor = { url: 'https://a.example/', enabled: false };
const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();
const later = { from: inHours(1), until: inHours(2) };
const page = { id: 'page', title: 'Page', groups: [{ name: 'All', select: {} }] };
type Written = Record<string, unknown>;

/** Each field: where it is written, what with, and where the answer has it. */
const FIELDS: Readonly<
  Record<string, readonly [string, (text: string) => object, (body: never) => unknown]>
> = {
  'name of a monitor': [
    'PUT /v1/monitors/one',
    (name) => ({ ...monitor, name }),
    (body: Written) => body['name'],
  ],
  'group of a monitor': [
    'PUT /v1/monitors/one',
    (group) => ({ ...monitor, name: 'One', group }),
    (body: Written) => body['group'],
  ],
  'label of a monitor': [
    'PUT /v1/monitors/one',
    (text) => ({ ...monitor, name: 'One', labels: { [text]: text } }),
    ({ labels }: { labels: Record<string, string> }) =>
      Object.keys(labels)[0] === Object.values(labels)[0] && Object.keys(labels)[0],
  ],
  'name of a step': [
    'PUT /v1/monitors/steps',
    (name) => ({
      name: 'Steps',
      type: 'journey',
      enabled: false,
      steps: [{ name, request: { url: monitor.url } }],
    }),
    ({ spec }: { spec: { steps: Written[] } }) => spec.steps[0]?.['name'],
  ],
  'version of a deployment': [
    'POST /v1/deployments',
    (version) => ({ service: 'shop', version }),
    (body: Written) => body['version'],
  ],
  'name of an SLO': [
    'PUT /v1/slos/one',
    (name) => ({ name, selector: {}, target: 99 }),
    (body: Written) => body['name'],
  ],
  'reason of a silence': [
    'POST /v1/silences',
    (reason) => ({ match: { monitors: ['one'] }, until: '2999-01-01T00:00:00.000Z', reason }),
    (body: Written) => body['reason'],
  ],
  'reason of maintenance': [
    'PUT /v1/maintenance/one',
    (reason) => ({ selector: {}, reason, ...later }),
    (body: Written) => body['reason'],
  ],
  'reason of a drain': [
    'PUT /v1/regions/eu/drain',
    (reason) => ({ reason, force: true }),
    (body: Written) => body['reason'],
  ],
  'name of a token': [
    'POST /v1/tokens',
    (name) => ({ name, scopes: ['read'] }),
    (body: Written) => body['name'],
  ],
  'title of a status page': [
    'PUT /v1/status-pages/page',
    (title) => ({ ...page, title }),
    (body: Written) => body['title'],
  ],
  'texts of a status page': [
    'PUT /v1/status-pages/page',
    (text) => ({
      ...page,
      description: text,
      groups: [{ name: text, select: {} }],
      names: { one: text },
    }),
    ({ description, groups, names }: typeof page & { description: string; names: Written }) =>
      description === groups[0]?.name && description === names['one'] && description,
  ],
};

describe('every field keeps the same of it', () => {
  beforeAll(async () => {
    const body = { id: 'one', selector: {}, reason: 'One', ...later };
    expect((await api.call('POST', '/v1/maintenance', { body })).status).toBe(201);
  });

  test.each(Object.keys(FIELDS))('%s', async (name) => {
    const [to, bodyOf, read] = FIELDS[name]!;
    const [method = '', path = ''] = to.split(' ');
    for (const [sent, kept = sent] of TEXTS) {
      const body = bodyOf(sent);
      const id = path === '/v1/maintenance/one' ? { id: 'one' } : {};
      const answer = await api.call<never>(method, path, { body: { ...id, ...body } });
      expect([answer.status, answer.text]).toEqual([expect.toBeOneOf([200, 201]), answer.text]);
      expect(read(answer.body)).toBe(kept);
    }
  });
});

describe('every way out has it as text', () => {
  let incident = '';
  const received: string[] = [];

  beforeAll(async () => {
    await api.call('DELETE', '/v1/regions/eu/drain');
    const receiver = await startReceiver();
    const smtp = await startSmtp();
    const channels = [
      smtp.channel,
      ...Object.values(PROVIDERS).map((of) => of.channel(receiver.url)),
    ];
    for (const channel of channels) {
      const { type } = channel;
      const body = { ...channel, id: type };
      const { status, text } = await api.call('PUT', `/v1/channels/${type}`, { body });
      expect([type, status, text]).toEqual([type, 200, text]);
    }
    network.voteAll('shop', 'down');
    await api.create('shop', { name: ALL, group: ALL.slice(0, 60), runbook: ALL });
    incident = (await api.incidentOf('shop', 'open')).id;
    const body = { note: ALL, public: true };
    await api.call('POST', `/v1/incidents/${incident}/notes`, { body });
    await api.call('POST', '/v1/maintenance', {
      body: { id: 'all', selector: {}, reason: ALL, ...later },
    });
    await api.call('PUT', '/v1/status-pages/page', {
      body: { ...page, title: 'עגלה | <b>', description: ALL },
    });
    // Only this incident: there are also notifications about regions and agents.
    const isMeant = (text: string) => text.includes('xfdp');
    await until('each channel to have been notified', () => {
      const mails = smtp.mails.map(({ text }) => decoded(text)).filter(isMeant);
      const others = receiver.messages
        .map(({ path, body: sent }) => ({ path, text: JSON.stringify(sent) }))
        .filter(({ text }) => isMeant(text));
      const paths = new Set(others.map(({ path }) => path.split('?')[0]));
      if (mails.length === 0 || paths.size < channels.length - 1) return Promise.resolve(false);
      received.push(...mails, ...others.map(({ text }) => text));
      return Promise.resolve(true);
    });
    await Promise.all([receiver.close(), smtp.close()]);
  }, 120_000);

  test('channels and mails', () => {
    expect(received.length).toBeGreaterThan(15);
    for (const text of received) {
      expect(text.replaceAll(/\\u001b|\\u0007|\\u202e/gi, '\u0007')).not.toMatch(STEERING);
    }
    const webhook = received.find((text) => text.includes('"incident.opened"'));
    expect(JSON.parse(webhook ?? '{}')).toMatchObject({ monitor: { name: KEPT } });
  });

  test('right-to-left text is isolated in chats', () => {
    for (const mark of ['"blocks"', '"embeds"', '"chat_id"', '"msgtype"', 'AdaptiveCard']) {
      expect(received.find((text) => text.includes(mark))).toContain('\u2068עגלה سلة');
    }
  });

  test('pages, feeds, calendars and badges', async () => {
    const { files } = await api.get<StatusPageFiles>(
      '/v1/status-pages/page/files?base=https://status.example/',
    );
    const escaped = (text: string) =>
      text.replace(
        /[&<>"]/g,
        (sign) => `&${{ '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot' }[sign]!};`,
      );
    const textAt = (path: string) => files.find((file) => file.path === path)?.text ?? '';
    for (const { path, text, encoding } of files) {
      if (encoding === undefined) expect([path, STEERING.exec(text)]).toEqual([path, null]);
      const isMarkup = /\.(?:html|svg|atom|rss)$/.test(path);
      expect([path, isMarkup && text.includes('<script>alert')]).toEqual([path, false]);
    }
    for (const path of ['index.html', `incidents/${incident}.html`, 'history.html']) {
      expect(textAt(path)).toContain(`<bdi>${escaped(KEPT)}</bdi>`);
    }
    for (const path of ['feed.atom', 'feed.rss']) {
      expect(textAt(path)).toContain(`\u2068${escaped(KEPT)}\u2069 is down`);
    }
    const calendar = textAt('calendar.ics')
      .replaceAll('\r\n ', '')
      .replaceAll(/\\([\\;,])/g, '$1');
    expect(calendar).toContain(`SUMMARY:Maintenance: ${KEPT}\r\n`);
    expect(textAt('badges/shop.svg')).toContain(escaped(Array.from(KEPT).slice(0, 40).join('')));
  });

  test('the terminal and YAML', async () => {
    const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
    const lists = [
      'incidents',
      'status',
      'monitors',
      'silences',
      'maintenance',
      'slos',
      'status-pages',
      'deployments',
    ];
    const commands = [
      ...lists.map((one) => [one]),
      ['incidents', 'show', incident],
      ['monitors', 'show', 'shop'],
    ];
    for (const args of commands) {
      const { stdout, stderr } = await tm(args, { env });
      expect([args, stdout]).not.toEqual([args, '']);
      expect([args, STEERING.exec(stdout + stderr)]).toEqual([args, null]);
    }
    const { stdout } = await tm(['export', 'shop'], { env });
    // `$$` escapes a dollar sign where `${A}` would be a variable.
    const name = KEPT.replace('${', () => '$${');
    expect(parse(stdout)).toMatchObject({ monitors: [{ name }] });
  });

  test('metrics and logs', async () => {
    const { text } = await api.call('GET', '/metrics');
    expect(text).not.toMatch(STEERING);
    expect(text.split('\n').filter((line) => !/^$|^#|^\w+(?:\{.*\})? \S+$/.test(line))).toEqual([]);
    expect(JSON.stringify(network.logs)).not.toMatch(/\\u001b|\u202E/);
  });
});
