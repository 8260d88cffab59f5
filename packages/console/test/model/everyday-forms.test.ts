/** Addresses, drafts, schedules, and that a form changes only what is edited. */
import {
  CHECK_KINDS,
  completeMonitor,
  monitorInputParser,
  type Channel,
  type CheckKind,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { channelOf, isSecretField, textOfChannel } from '../../src/channels/channels.ts';
import { placeOf } from '../../src/monitor-editor/places.ts';
import { warningsByKind } from '../../src/monitor-editor/warning-settings.ts';
import { noWindow, windowOf } from '../../src/maintenance/quiet-time.ts';
import { describeCron } from '../../src/maintenance/recurrence.ts';
import { suggestedType } from '../../src/model/address.ts';
import { EMPTY, applyDraft, draftOf } from '../../src/model/draft.ts';
import { changeAt, withFields } from '../../src/model/fields.ts';
import { restored, withoutSecrets } from '../../src/model/without-secrets.ts';

test.each([
  ['shop.example/health', { url: 'https://shop.example/health' }],
  ['shop.example:8080', { url: 'http://shop.example:8080' }],
  ['wss://shop.example/live', { type: 'websocket', url: 'wss://shop.example/live' }],
  ['db.example:5432', { type: 'tcp', host: 'db.example', port: 5432 }],
  ['[2001:db8::1]:22', { type: 'tcp', host: '[2001:db8::1]', port: 22 }],
  ['mx.example:25', { type: 'smtp', host: 'mx.example', port: 25 }],
  ['tls://shop.example', { type: 'tls', host: 'shop.example' }],
  [' 192.0.2.7 ', { type: 'icmp', host: '192.0.2.7' }],
  ['2001:db8::1', { type: 'icmp', host: '2001:db8::1' }],
])('the address %s makes a monitor', (target, fields) => {
  const written = applyDraft({}, { ...EMPTY, name: 'It', target, type: suggestedType(target) });
  expect(written).toEqual({ name: 'It', ...fields });
  completeMonitor(monitorInputParser.parse(written));
});

describe('a form changes only what is edited', () => {
  test.each([
    { url: 'https://x.example', timeout: 5, interval: '30s', slo: null, regions: ['*'] },
    { type: 'plugin', plugin: 'p', arguments: { n: 3, tls: true, sql: 'a\nb' } },
    { type: 'heartbeat', heartbeat: { period: 3600 }, slo: { target: '99.9%' } },
  ])('in a monitor: %j', (written) => {
    expect(applyDraft(written, { ...draftOf(written), group: 'Web' })).toEqual({
      ...written,
      group: 'Web',
    });
  });

  test('among the arguments of a plugin', () => {
    const written = { type: 'plugin', plugin: 'p', arguments: { n: 3, sql: 'a\nb' } };
    const draft = draftOf(written);
    const changed = applyDraft(written, { ...draft, arguments: `${draft.arguments}\nhost: db` });
    expect(changed['arguments']).toEqual({ ...written.arguments, host: 'db' });
  });

  test('in a block, which goes with its last field', () => {
    const written = { http: { tls: { verify: false }, body: 'x' }, confirm: { rounds: 3 } };
    const without = (at: string) => withFields(written, changeAt(written, at, undefined));
    expect(without('/http/tls/verify')).toEqual({ ...written, http: { body: 'x' } });
    expect(without('/confirm/rounds')).toEqual({ http: written.http });
  });

  test('among warnings that are all off', () => {
    const monitor = (warnings: unknown) =>
      completeMonitor(monitorInputParser.parse({ url: 'https://x.example', warnings }));
    expect(monitor(warningsByKind('off', 'http'))).toEqual(monitor('off'));
  });

  test('in a channel', () => {
    const headers = { accept: 'a/b, c/d' };
    const channel = {
      id: 'a',
      type: 'template',
      url: { secretRef: 'url' },
      body: '{}\n',
      headers,
    } as unknown as Channel;
    const text = { ...textOfChannel(channel), timezone: 'UTC' };
    expect(channelOf('template', 'a', text, { channel, forgotten: new Set() })).toEqual({
      ...channel,
      timezone: 'UTC',
    });
  });
});

test.each<CheckKind>([...CHECK_KINDS])('every place that $type gives the editor exists', (kind) => {
  const { fields = {}, tls } = kind.editor ?? {};
  const places = [
    ...Object.keys(fields),
    ...(tls ? [`${tls.at}/verify`] : []),
    kind.type === 'composite' ? '/downWhen' : '/confirm/rounds',
  ];
  expect(places.filter((at) => placeOf(kind, at) === null)).toEqual([]);
  expect(
    JSON.stringify(kind.input).includes('"serverName"') && kind.editor?.steps === undefined,
  ).toBe(tls !== undefined);
});

test('the editor shows the defaults that the server fills in', () => {
  const usual = (type: string, at: string) =>
    placeOf(
      CHECK_KINDS.find((kind) => kind.type === type)!,
      at,
    )?.usual;
  expect([
    usual('dns', '/dns/recordType'),
    usual('tcp', '/tcp/implicitTls'),
    usual('browser', '/browser/verifyTls'),
    usual('http', '/confirm/rounds'),
  ]).toEqual(['A', false, true, 2]);
});

describe('a draft in the browser’s storage', () => {
  const S = 'hunter2';
  test.each([
    { url: `https://ada:${S}@x.example` },
    { url: `https://ada:${S}` },
    { url: `https://x.example/?token=${S}` },
    { http: { headers: { 'x-any': S }, auth: { bearer: S }, body: S, proxy: S } },
    { http: { auth: { oauth2: { clientSecret: S } }, tls: { client: { key: S } } } },
    { steps: [{ fill: { with: S } }, { request: { json: { a: [S] } } }] },
    { tcp: { script: [{ send: S }] }, arguments: { dsn: S }, any: { secret: S } },
    { yaml: `name: [${S}` },
  ])('has no secret: %j', (value) => {
    const stored = withoutSecrets(value, {});
    expect(JSON.stringify(stored)).not.toContain(S);
    expect(restored(stored, {}).lost).not.toEqual([]);
  });

  test('has the rest, and takes what is unchanged from the server', () => {
    const initial = { http: { headers: { accept: S }, auth: { bearer: { secretRef: 'a' } } } };
    const value = {
      ...initial,
      name: 'db.example:5432',
      url: 'https://x.example:8443/?page=2',
      retries: 3,
    };
    const stored = JSON.stringify(withoutSecrets(value, initial));
    expect(stored).not.toContain(S);
    expect(restored(JSON.parse(stored), initial)).toEqual({ value, lost: [] });
  });

  test('has none of a channel’s credentials', () => {
    const fields = [
      ['webhook', 'url'],
      ['ntfy', 'topic'],
      ['email', 'host'],
    ] as const;
    expect(fields.map(([type, name]) => isSecretField(type, name))).toEqual([true, true, false]);
  });
});

describe('recurring maintenance', () => {
  const text = { ...noWindow('UTC'), reason: 'Database upgrade', time: '02:30' };
  test.each([
    [{ schedule: 'daily' }, '30 2 * * *', 'Every day at 02:30'],
    [
      { schedule: 'weekly', weekdays: ['3', '0'] },
      '30 2 * * 0,3',
      'Every Wednesday, Sunday at 02:30',
    ],
    [
      { schedule: 'monthly', monthDay: '* * 2#2' },
      '30 2 * * 2#2',
      'Every month on the second Tuesday at 02:30',
    ],
    [{ schedule: 'cron', cron: '0 */6 * * *' }, '0 */6 * * *', '0 */6 * * *'],
  ] as const)('%j', (when, cron, words) => {
    expect([windowOf({ ...text, ...when }).cron, describeCron(cron)]).toEqual([cron, words]);
  });

  test('needs a day, and gets a free id from its description', () => {
    expect(() => windowOf({ ...text, schedule: 'weekly', weekdays: [] })).toThrow('one day');
    expect(windowOf({ ...text, schedule: 'daily' }, ['database-upgrade']).id).toBe(
      'database-upgrade-2',
    );
  });
});
