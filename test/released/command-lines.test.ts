/** The previous release's command line, against a server that has every notice. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { NOTICE_TOPICS } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { TestProcess } from '../support/process.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

const network = await startNetwork({ members: [{ region: 'eu-west', group: 'provider' }] });
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: api.token };

/** Answers with the status that its path names. */
const target = createServer(({ url = '' }, response) =>
  response.writeHead(Number(url.slice(1))).end(),
);
await once(target.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void target.close());
const urlOf = (status: number) =>
  `http://127.0.0.1:${(target.address() as AddressInfo).port}/${status}`;

const quick = { interval: '2s', timeout: '2s', confirm: { rounds: 1, after: '0s' } };
const MONITORS = [
  { id: 'shop', url: urlOf(503), ...quick },
  { id: 'limited', url: urlOf(429), ...quick },
  {
    id: 'order',
    type: 'journey',
    steps: [{ name: 'Order', request: { url: urlOf(200) } }],
    ...quick,
  },
  { id: 'backup', type: 'heartbeat', heartbeat: { period: '1d', grace: '1h' } },
];
let incident = '';

beforeAll(async () => {
  for (const monitor of MONITORS) {
    const { status, body } = await api.call('POST', '/v1/monitors', {
      name: monitor.id,
      ...monitor,
    });
    expect(status, JSON.stringify(body)).toBe(201);
  }
  incident = (await new Outages(network).incidentOf('shop', 'open')).id;
  await until('a round of the limited monitor', async () => (await api.rounds('limited')).data[0]);
  const sql = new Sql(network.databaseUrl);
  // Nothing is really wrong, so the coordinator would end these notices.
  await sql.rows('create rule stay_open as on update to notice do instead nothing');
  await sql.rows(
    `insert into notice (topic, subject, detail, blinds, told, began_at)
     select topic, 'staged', 'staged', false, false, now() from unnest($1::text[]) topic`,
    [NOTICE_TOPICS],
  );
  await sql.close();
});

const released = releasedProgram();
const run = (args: readonly string[]) =>
  new Promise<{ code: unknown; said: string }>((done) => {
    execFile(process.execPath, [released!.cli, ...args], { env }, (error, stdout, stderr) => {
      done({ code: error?.code ?? 0, said: stdout + stderr });
    });
  });

test.for([
  ['status', () => [], /rounds\.overdue|staged/],
  ['monitors', () => [], /limited[^]+shop +down/],
  ['rounds', () => ['limited'], /unknown/],
  ['incidents', () => ['show', incident], /shop/],
  ['agents', () => [], /eu-west/],
  ['check', () => [urlOf(503)], /503/],
  [
    'silences',
    () => ['add', '--monitor', 'later-*', '--for', '5m', '--reason', 'deploy'],
    /Silence/,
  ],
] as const)('runs %s', async ([name, args, expected], { skip }) => {
  skip(released === null, NOT_BUILT);
  const { code, said } = await run([name, ...args()]);
  expect(said).not.toMatch(/not valid|malformed/);
  expect(said).toMatch(expected);
  // Exit code 1 is the verdict of `check` and `status`.
  expect([0, 1], said).toContain(code);
});

test('follows the event stream', async ({ skip }) => {
  skip(released === null, NOT_BUILT);
  const watch = new TestProcess('watch', released!.cli, env, ['watch', '--json']);
  try {
    await until('a failing vote', () => {
      if (!watch.isRunning) throw new Error(watch.log);
      return /vote\.cast.*"down"/.test(watch.log) || null;
    });
  } finally {
    await watch.end('SIGINT');
  }
});
