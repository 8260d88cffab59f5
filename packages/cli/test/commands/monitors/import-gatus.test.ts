import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { loadMonitors } from '../../../../cli-base/src/monitors-file/load.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const FILE = join(import.meta.dirname, '../../support/gatus.yaml');
const ENV = { SHOP_HOST: 'shop.example', PAGE: '7', TOKEN: 't' };

const MONITORS = [
  {
    id: 'front-page',
    name: 'Front page',
    group: 'Shop',
    interval: '30s',
    timeout: '5s',
    confirm: { rounds: 4, after: '1m30s' },
    recover: { rounds: 3 },
    alerts: [{ notify: 'slack', onResolve: false }],
    url: 'https://shop.example/?a=7',
    http: {
      headers: { authorization: { secret: 'Bearer t' }, 'x-price': '5$' },
      tls: { verify: false },
    },
    assertions: [
      'status in 200, 429',
      'body contains "<h1>Welcome</h1>"',
      'json($.user.name) not matches "(?s)^jo.*n$"',
      'json($.count) >= 3',
      'json($.state) == "UP"',
      'json($[?length($.items) == 2]) exists',
      'json($[?$.errors != null && $.errors]) not exists',
    ],
    warn: ['latency < 300ms', 'cert.daysLeft >= 2'],
  },
  {
    id: 'blog-front-page',
    name: 'Front page',
    group: 'Blog',
    interval: '1m',
    labels: { team: 'blog', tier: '2' },
    url: 'https://blog.example/',
    http: {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"query":"{ posts { id } }"}',
      followRedirects: false,
    },
    assertions: ['status <= 999'],
  },
  {
    id: 'resolver',
    name: 'resolver',
    type: 'dns',
    host: 'shop.example',
    interval: '1m',
    dns: { server: '8.8.8.8', recordType: 'A' },
    assertions: ['dns.answers contains "192.0.2.1"', 'dns.rcode == NOERROR'],
  },
  {
    id: 'router',
    name: 'router',
    type: 'icmp',
    host: '192.0.2.9',
    enabled: false,
    interval: '1m30s',
  },
  {
    id: 'database',
    name: 'database',
    type: 'tcp',
    host: 'db.example',
    port: 5432,
    interval: '1m',
    warn: ['latency < 1000ms'],
  },
  {
    id: 'imap',
    name: 'imap',
    type: 'tls',
    host: '2001:db8::1',
    port: 993,
    interval: '1m',
    warn: ['cert.daysLeft >= 1'],
  },
  {
    id: 'mail',
    name: 'mail',
    type: 'smtp',
    host: 'mail.example',
    port: 587,
    interval: '1m',
    smtp: { security: 'starttls' },
  },
  {
    id: 'chat',
    name: 'chat',
    type: 'websocket',
    url: 'wss://chat.example/ws',
    interval: '1m',
    websocket: { send: 'ping', expect: '(?s).*' },
    assertions: ['body matches "(?s)^\\\\s*pong\\\\s*$"'],
  },
  {
    id: 'bastion',
    name: 'bastion',
    type: 'tcp',
    host: 'bastion.example',
    port: 2222,
    interval: '1m',
    tcp: { script: [{ expect: '(?s).' }] },
  },
  {
    id: 'rpc',
    name: 'rpc',
    type: 'grpc',
    host: 'rpc.example',
    port: 50051,
    interval: '1m',
    grpc: { tls: false },
  },
  { id: 'backup', name: 'backup', type: 'heartbeat', heartbeat: { period: '1d' } },
];

test('converts every endpoint type to a valid monitor, and lists the rest', async () => {
  const { code, stdout, stderr } = await tm(['import', 'gatus', FILE, '--owner', 'acme']);
  expect(code).toBe(EXIT.ok);
  const file = join(await scratchFolder(), 'trustmonitor.yaml');
  await writeFile(file, stdout);
  expect((await tm(['validate', file], { env: ENV })).stderr).toContain('valid: 11 monitors');
  const result = await loadMonitors(file, { ...ENV, SLACK: 'https://hooks.example/x' });
  expect(result.ok ? result.loaded.body : result.faults).toMatchObject({
    owner: 'acme',
    monitors: MONITORS,
  });
  const messages = stderr.replaceAll(FILE, 'gatus.yaml').split('\n');
  const isAboutWarn = (line: string): boolean => line.endsWith('move that to `assertions`');
  expect(messages.filter(isAboutWarn)).toHaveLength(4);
  expect(messages.filter((line) => !isAboutWarn(line))).toEqual([
    expect.stringMatching(
      /^gatus\.yaml:8:5 Front page: "\[BODY\]\.user\.name != pat\(jo\*n\)" is not quite the same/,
    ),
    expect.stringMatching(/Front page: "\[HEADER\].*" was left out: it never holds in Gatus/),
    expect.stringMatching(/Front page: "\[DOMAIN_EXPIRATION\] > 720h" warns/),
    expect.stringMatching(
      /^gatus\.yaml:26:5 Front page: client\.dns-resolver was left out: agents use/,
    ),
    expect.stringMatching(/ resolver: "\[STATUS\] == 200" was left out: it never holds in Gatus/),
    expect.stringMatching(/ imap: .* days are counted in full, so it warns below 1d$/),
    expect.stringMatching(/ rpc: is up here only while the service says SERVING/),
    expect.stringMatching(/ syslog: was left out: there is no check of SCTP$/),
    expect.stringMatching(/ backup: reports to another address now/),
    expect.stringMatching(/ silent: was left out: it has no heartbeat\.interval/),
    expect.stringMatching(/^conditions about fields of \[BODY\]: hold in Gatus for some content/),
    expect.stringMatching(/^conditions with < and > about \[BODY\]: take a text/),
    expect.stringMatching(/^conditions about DNS answers: look at the last answer/),
    expect.stringMatching(/^conditions about \[RESPONSE_TIME\]: end with the headers/),
    expect.stringMatching(/ Front page: is named like an earlier monitor/),
    expect.stringMatching(/ nowhere: was left out: .*not an http or https URL/),
    expect.stringMatching(/^HTTP 429 and bot challenges/),
    expect.stringMatching(/^\d+ monitors would notify nobody/),
    '3 monitors were left out.',
    '2 conditions were left out, so some failures would go unnoticed.',
    '1 setting was left out.',
    '6 differences could change a verdict or a notification.',
    'Imported 11 monitors; 21 notes above.',
    '',
  ]);
  expect(stderr).not.toContain('secret-token');
});

test('rejects files that are not Gatus configurations', async () => {
  const file = join(await scratchFolder(), 'x.yaml');
  await writeFile(file, 'endpoints: [\n');
  expect((await tm(['import', 'gatus', file])).stderr).toMatch(
    /x\.yaml is not YAML.*\n.*x\.yaml:\d/,
  );
  await writeFile(file, '```yaml\nendpoints: []\n```\n');
  expect((await tm(['import', 'gatus', file])).stderr).toMatch(/a code fence[^]*x\.yaml:1/);
  await writeFile(file, 'monitors: []\n');
  const none = await tm(['import', 'gatus', file]);
  expect([none.code, none.stderr]).toEqual([EXIT.usage, expect.stringContaining('no endpoints')]);
  await writeFile(file, 'endpoints: [{name: x, url: "sctp://x:1"}]\n');
  const nothing = await tm(['import', 'gatus', file]);
  expect(nothing).toMatchObject({ code: EXIT.failed, stdout: '' });
  expect((await tm(['import', 'gatus', '/nonexistent-file'])).code).toBe(EXIT.notFound);
});

test('fails with --strict for one setting that is left out or works differently, and for no mere remark', async () => {
  const file = join(await scratchFolder(), 'x.yaml');
  const codeOf = async (more: string) => {
    const conditions = "conditions: ['[STATUS] == 200', '[RESPONSE_TIME] < 300']";
    await writeFile(
      file,
      `endpoints: [{ name: x, url: 'https://x.example', ${conditions}${more} }]`,
    );
    return (await tm(['import', 'gatus', file, '--strict'])).code;
  };
  expect(await codeOf('')).toBe(EXIT.ok);
  expect(await codeOf(', client: { tunnel: office }')).toBe(EXIT.failed);
  expect(await codeOf(', interval: 5s')).toBe(EXIT.failed);
});

test('prints JSON', async () => {
  const { stdout } = await tm(['import', 'gatus', FILE, '--json']);
  const { document, notes } = JSON.parse(stdout) as { document: object; notes: object[] };
  expect(document).toEqual(parse((await tm(['import', 'gatus', FILE])).stdout));
  expect(notes).toContainEqual({
    where: expect.stringContaining('Front page'),
    what: expect.stringContaining('client.dns-resolver was left out'),
    lost: 'setting',
  });
  expect(await readFile(FILE, 'utf8')).toContain('endpoints');
});
