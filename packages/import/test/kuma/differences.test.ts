/** Whom Uptime Kuma's monitors notify, how their services are reached, and what is said where that differs. */
import { expect, test } from 'vitest';
import { importKuma, kumaSecrets, type KumaSource } from '../../src/index.ts';
import { translatePath } from '../../src/kuma/jsonata.ts';
import type { Fields } from '../../src/values.ts';

function read(monitors: readonly Fields[], more: Partial<KumaSource> = {}) {
  const source = {
    monitors: monitors.map((monitor, i) => ({ id: i + 1, name: `m${i + 1}`, ...monitor })),
    ...{ notifications: [], maintenance: [], pages: [], groups: [], members: [], timezone: null },
    ...more,
  };
  const imported = importKuma(source, 0);
  const losses = imported.notes.flatMap(({ lost, what }) => (lost === undefined ? [] : what));
  return { ...imported, losses, secretOf: kumaSecrets(source, imported) };
}

const port = { type: 'port', hostname: 'a.example', port: 22 };
const notifications = ['own', 'inner', 'outer'].map((name, i) => ({
  id: i + 1,
  name,
  config: '{"type":"slack"}',
}));

test('a monitor notifies the channels of the groups above it, after their retries', () => {
  const { monitors, losses } = read(
    [
      { type: 'group', notifications: [3, 1], maxretries: 2, interval: 60, resend_interval: 10 },
      { type: 'group', parent: 1, notifications: [2] },
      { ...port, parent: 2, notifications: [1] },
      { ...port },
    ],
    { notifications },
  );
  expect(losses).toEqual([]);
  expect(monitors.map(({ alerts }) => alerts)).toEqual([
    [
      { notify: 'own', remindEvery: '600s' },
      { notify: 'inner' },
      { notify: 'outer', after: '120s', remindEvery: '600s' },
    ],
    [],
  ]);
});

test('what a group cannot pass on is a loss', () => {
  const group = { type: 'group', notifications: [1], upside_down: 1, tags: [{ name: 'a' }] };
  const { monitors, losses } = read([group, { ...port, parent: 1 }], { notifications });
  expect(monitors[0]?.alerts).toEqual([]);
  expect(losses).toEqual([
    expect.stringContaining('is upside down'),
    expect.stringContaining('tags was left out'),
  ]);
});

test.each([
  [{ smtpPort: 2525 }, [expect.stringContaining('write `security: none`')]],
  [{ smtpPort: 25, smtpUsername: 'a' }, [expect.stringContaining('turn it on at the server')]],
  [{ smtpPort: 587, smtpUsername: 'a' }, []],
  [{ smtpPort: 25, smtpIgnoreSTARTTLS: true }, []],
])('mail with %j', (own, losses) => {
  const mail = { smtpHost: 'a.example', smtpFrom: 'a@a.example', smtpTo: 'b@a.example' };
  const config = JSON.stringify({ type: 'smtp', ...mail, ...own });
  expect(read([], { notifications: [{ id: 1, name: 'mail', config }] }).losses).toEqual(losses);
});

test.each([
  [
    'postgres',
    'postgres://a%40b:pl%40nted@db:1/a-b?sslmode=require',
    'postgres://db:1/a-b?sslmode=verify-full',
  ],
  ['postgres', 'postgres://db/a?user=a@b&password=pl@nted', 'postgres://db/a'],
  ['mysql', 'mysql://a%40b:pl@nted@db/a?ssl={"rejectUnauthorized":false}', 'mysql://db/a'],
  ['redis', 'rediss://a%40b:pl%40nted@[2001:db8::1]:1', 'rediss://[2001:db8::1]:1'],
  ['mongodb', 'mongodb://a%40b:pl%40nted@a,b:1/c?replicaSet=d', 'mongodb://a,b:1/c?replicaSet=d'],
])('%s: %s keeps its password apart', (type, database_connection_string, url) => {
  const { monitors, notes, secretOf } = read([{ type, database_connection_string }]);
  expect(notes).toEqual([]);
  const password = { secretRef: `${type}.password` };
  expect(monitors).toMatchObject([{ url, [type]: { username: 'a@b', password } }]);
  expect(JSON.stringify(monitors)).not.toContain('nted');
  expect(secretOf('monitor', 'm1', password.secretRef)).toBe('pl@nted');
});

const postgres = { type: 'postgres', database_connection_string: 'postgres://a@db/a' };
const mqtt = { type: 'mqtt', hostname: 'a.example', mqtt_topic: 'a' };
const is = (value: string, andOr = 'and') => ({
  variable: 'message',
  operator: 'contains',
  value,
  andOr,
});

test.each([
  [{ ...postgres, database_query: 'UPDATE beat SET at = now()' }, 'can only read'],
  [{ ...postgres, database_query: 'SELECT 1; SELECT 2' }, 'one statement'],
  [
    { ...postgres, database_connection_string: 'postgres://a@db/a?sslkey=planted' },
    'write `postgres.tls`',
  ],
  [
    { type: 'mongodb', database_connection_string: 'mongodb://db', database_query: '{"drop":"a"}' },
    'its command',
  ],
  [{ ...mqtt, conditions: [is('a'), is('b'), is('c', 'or')] }, 'its conditions were left out'],
  [{ ...mqtt, conditions: [{ ...is('a'), variable: 'topic' }] }, '"topic contains a" was left out'],
  [{ type: 'mysql', database_connection_string: 'mysql://db?sslaccept=strict' }, 'Kuma ignores it'],
  [{ ...mqtt, interval: 3_600 }, 'its timeout of 2880s was cut'],
  [{ ...port, smtp_security: 'starttls', expiry_notification: 1 }, 'its STARTTLS was left out'],
  [{ type: 'smtp', hostname: 'a.example' }, 'does not use STARTTLS'],
  [{ type: 'gamedig' }, 'a monitor of type udp'],
])('%j is a loss', (monitor, words) => {
  const { losses } = read([monitor]);
  expect(losses).toEqual([expect.stringContaining(words)]);
  expect(losses.join()).not.toContain('planted');
});

test("MQTT waits for 80% of the interval, and version 1's keyword is the whole message", () => {
  const first = { ...mqtt, interval: 60, timeout: 5, mqtt_success_message: 'OK' };
  expect(read([first, { ...first, mqtt_check_type: 'keyword' }]).monitors).toMatchObject([
    { timeout: '48000ms', assertions: ['body == "OK"'] },
    { assertions: ['body contains "OK"'] },
  ]);
});

test('a status page keeps its footer, and is not sent to a setting for CSS', () => {
  const { statusPages, losses } = read([port], {
    pages: [{ id: 1, title: 'Acme', custom_css: 'a {}', footer_text: 'Imprint' }],
    groups: [{ id: 1, status_page_id: 1 }],
    members: [{ group_id: 1, monitor_id: 1 }],
  });
  expect(statusPages).toMatchObject([{ footer: 'Imprint' }]);
  expect(losses).toEqual(['custom_css was left out: there is no such setting here']);
});

test.each([
  ['$.a.b[0]', '$.a.b[0]'],
  ['a."b c".`d-e`', '$.a["b c"]["d-e"]'],
  ["a[name = 'db'].größe", `$.a[?@.name == 'db']["größe"]`],
  ['$[0].a', '$[0].a'],
  ['a-b', null],
  ['a and b', null],
  ['"a"', null],
  ['$count(a)', null],
  ['', null],
])('the JSONata query %j is the path %j', (query, path) => {
  expect(translatePath(query)).toBe(path);
});
