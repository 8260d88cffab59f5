/** A marked secret is planted wherever a user, a job or a target can give one, and all that leaves the server is searched for it. */
import { createGuard, runCheck } from '@trustmonitor/probes';
import {
  completeMonitorWithSecrets,
  type MonitorInput,
  type StatusPageFiles,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { each, fill } from './support/api-walk.ts';
import { DAILY, heartbeatsOf, pathOf } from './support/heartbeats.ts';
import { testNetwork } from './support/network.ts';
import { readDocument } from './support/openapi-document.ts';
import { readEvidence, readWholeMail } from './support/read-published.ts';
import { startReceiver } from './support/receiver.ts';
import { startSmtp } from './support/smtp.ts';
import { addSource, callOk, firing } from './support/sources.ts';

/** Each names its place, so that a failure says what has leaked. It looks like no token, so only its place gives it away. */
const mark = (place: string): string => `planted-${place}`;
const findMarks = (text: string): string[] => [...new Set(text.match(/planted[- ]?[a-z-]+/gi))];

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const [receiver, smtp] = await Promise.all([startReceiver(), startSmtp()]);
afterAll(() => Promise.all([receiver.close(), smtp.close()]));
const put = (path: string, body: object) => callOk(api, 'PUT', path, body);

const HOOK = `/hook/${mark('hook-path')}?token=${mark('hook-query')}`;
const hookUrl = new URL(HOOK, receiver.url).href.replace('//', `//ada:${mark('hook-password')}@`);
const CHANNELS = [
  smtp.channel,
  { id: 'hook', type: 'webhook', url: hookUrl },
  { id: 'failing', type: 'webhook', url: `${receiver.url}/${mark('failing-path')}` },
  { id: 'chat', type: 'slack', url: `${receiver.url}/${mark('slack')}` },
  {
    id: 'pager',
    type: 'pagerduty',
    routingKey: 'plantedpagerduty'.padEnd(32, '0'),
    apiUrl: receiver.url,
  },
  { id: 'push', type: 'gotify', url: `${receiver.url}?a=${mark('query')}`, token: mark('gotify') },
];

const MONITORS: Record<string, MonitorInput> = {
  site: {
    url: `https://ada:${mark('url-password')}@shop.example/?api_key=${mark('url-query')}`,
    http: {
      method: 'POST',
      headers: { cookie: `a=${mark('cookie')}`, 'x-tenant': { secret: mark('header') } },
      body: JSON.stringify({ password: mark('body') }),
    },
  },
  bearer: { url: 'https://api.example/', http: { auth: { bearer: { secret: mark('bearer') } } } },
  database: { url: `postgres://app:${mark('postgres')}@db.example/shop` },
  cache: { url: `redis://:${mark('redis')}@cache.example` },
  plugin: { type: 'plugin', plugin: 'login', arguments: { password: mark('argument') } },
};
const startedAt = new Date().toISOString();
const incidents: string[] = [];

beforeAll(async () => {
  // A receiver that quotes the request in its error.
  receiver.always(`/hook/${mark('failing-path')}`, (response) =>
    response.writeHead(400).end(`no route ${response.req.url}`),
  );
  for (const channel of CHANNELS) await put(`/v1/channels/${channel.id}`, channel);
  await put('/v1/channels/hook', { ...CHANNELS[1], timezone: 'Europe/Berlin' });
  const groups = [{ name: 'All', select: { monitors: ['*'] } }];
  await put('/v1/status-pages/all', { id: 'all', title: 'All', groups, evidence: true });
  const closed = { access: 'password', password: mark('page') };
  await put('/v1/status-pages/closed', { id: 'closed', title: 'Closed', groups, ...closed });

  const { write, ping } = heartbeatsOf(network);
  const job = pathOf(await write('job', DAILY));
  const body = `PGPASSWORD=${mark('job')} pg_dump postgres://app:${mark('job-url')}@db/shop failed`;
  const other = pathOf(await write('other-job', DAILY));
  await Promise.all([ping(job), ping(other)]);
  await api.verdict('job', 'up');
  await ping(`${job}/log`, { method: 'POST', body: `token: ${mark('job-log')}` });
  await ping(`${job}/fail`, { method: 'POST', body });
  await ping(`${other}?status=down&msg=password=${mark('job-message')}`);
  const source = await addSource(api, 'prometheus');
  const annotations = { description: `mysql://app:${mark('source')}@db is away` };
  await source.send(firing('Database', { severity: 'critical' }, { annotations }));

  // The scripted agents have no plugins, and no clients of databases.
  const ids = ['site', 'bearer'];
  for (const [id, monitor] of Object.entries(MONITORS)) {
    if (ids.includes(id)) await network.watch(id, monitor);
    else await put(`/v1/monitors/${id}`, { name: id, ...monitor });
  }
  await network.trigger(ids, 'down');
  for (const id of [...ids, 'job', 'other-job'])
    incidents.push((await api.incidentOf(id, 'open')).id);
  await until('the job to be notified', () =>
    JSON.stringify(receiver.of(HOOK)).includes('pg_dump'),
  );
  await until('mail', () =>
    smtp.mails.some(({ text }) => readWholeMail(text).text.includes('pg_dump')),
  );
  await until('the refusal', async () =>
    (await api.call('GET', '/v1/channels/failing/deliveries')).text.includes('no route'),
  );
  // The open alerts keep a copy of where this channel led.
  await put('/v1/channels/chat', { id: 'chat', type: 'webhook', url: `${receiver.url}/other` });
  await put('/v1/channels/failing', { id: 'failing', type: 'webhook', url: `${receiver.url}/new` });
});

test('no read of the API has it, not even an admin’s', async () => {
  const ids = [...Object.keys(MONITORS), ...CHANNELS.map(({ id }) => id), ...incidents];
  const others = ['job', 'other-job', 'all', 'closed', 'prometheus'];
  const reads = Object.entries((await readDocument(api)).paths)
    .filter(([path, { get }]) => get !== undefined && /^\/v1\/(?!events|broker)/.test(path))
    .flatMap(([path]) =>
      path.includes('{') ? [...ids, ...others].map((id) => fill(path, id)) : path,
    );
  const answers = new Map<string, string>();
  await each([...reads, '/metrics', '/kuma/metrics'], async (path) => {
    const { status, text } = await api.call('GET', path);
    if (status === 200) answers.set(path, text);
  });
  expect(answers.get('/v1/channels')).toContain('/***');
  expect(answers.get('/v1/monitors/job/pings')).toContain('[secret]');
  expect(answers.size).toBeGreaterThan(100);
  expect([...answers].flatMap(([path, text]) => findMarks(text).map((one) => [path, one]))).toEqual(
    [],
  );
});

test('no public file has it', async () => {
  const path = '/v1/status-pages/all/files?base=https://status.example/';
  const { files } = await api.get<StatusPageFiles>(path);
  expect(files.map((file) => file.path)).toEqual(
    expect.arrayContaining(['index.html', 'feed.atom', 'badges/job.svg', 'api/v2/summary.json']),
  );
  expect(findMarks(JSON.stringify(files))).toEqual([]);
});

test('no signed file or report has it', async () => {
  const bundles = await Promise.all(incidents.map((id) => api.evidence(id)));
  const signed = bundles.map((bytes) => readEvidence(Buffer.from(bytes).toString())).join();
  expect(signed).toContain('pg_dump');
  expect(findMarks(signed)).toEqual([]);
  const period = new URLSearchParams({ from: startedAt, to: new Date().toISOString() }).toString();
  for (const id of ['job', 'site']) {
    const report = await until('a report', async () => {
      const { status, text } = await api.call('GET', `/v1/monitors/${id}/report?${period}`);
      return status === 200 && text;
    });
    expect(findMarks(readEvidence(report))).toEqual([]);
  }
});

test('no message, mail or log line has it', () => {
  expect(receiver.of(HOOK)[0]?.headers.authorization).toBe(
    `Basic ${btoa(`ada:${mark('hook-password')}`)}`,
  );
  // A receiver gets its own key.
  const bodies = receiver.messages.map(({ body: { routing_key: _own, ...body } }) => body);
  const mails = smtp.mails.map(({ text }) => readWholeMail(text).text);
  expect(findMarks(JSON.stringify([bodies, mails, network.logs]))).toEqual([]);
});

test('no stored row has it', async () => {
  expect(await sql.count('former_destination', 'stored is not null')).toBeGreaterThan(0);
  const tables = await sql.rows<{ name: string }>(
    `select tablename as name from pg_tables where schemaname = current_schema()`,
  );
  for (const { name } of tables) {
    const rows = await sql.rows<{ row: string }>(`select t::text as row from "${name}" t`);
    expect([name, findMarks(JSON.stringify(rows))]).toEqual([name, []]);
  }
});

test('no result that an agent signs has what a target has said', async () => {
  const said = {
    error: `cannot reach amqp://app:${mark('page-url')}@queue`,
    token: mark('page-token'),
  };
  receiver.always('/hook/target', (response) =>
    response
      .writeHead(500, { 'content-type': 'application/json' })
      .end(JSON.stringify({ ...said, echo: response.req.headers['x-tenant'] })),
  );
  // Reversed, because evidence shows the query.
  const query = `select reverse('${mark('cell').split('').toReversed().join('')}')`;
  const inputs: MonitorInput[] = [
    { url: `${receiver.url}/target`, http: { headers: { 'x-tenant': { secret: mark('echo') } } } },
    { url: `${receiver.url}/target`, assertions: ['status == 500', 'body contains "fine"'] },
    {
      url: network.config.databaseUrl,
      postgres: { query },
      assertions: ['body == "fine"', 'json($.value) == 1', 'json($.rows[0]) not exists'],
    },
  ];
  for (const input of inputs) {
    const { monitor, secrets } = completeMonitorWithSecrets({
      name: 'Target',
      timeout: '30s',
      ...input,
    });
    const attempts = await runCheck(monitor.check, {
      deadlineAt: performance.now() + 60_000,
      signal: new AbortController().signal,
      guard: createGuard({ allow: ['127.0.0.0/8'] }),
      secrets,
    });
    expect(attempts.at(-1)?.failure?.class).toMatch(/^(?:server_error|assertion_failed)$/);
    expect(findMarks(JSON.stringify(attempts))).toEqual([]);
  }
});
