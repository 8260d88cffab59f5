/** The database goes back under a running coordinator, or an earlier release has written over one that did. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { JobStatus } from '@trustmonitor/protocol';
import { testPostgres } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { selectOutboxRow } from '../../../src/recipients/channels/outbox-table.ts';
import { loadToldAlerts } from '../../../src/notifying/delivery/told-alerts.ts';
import { SELF_CHECK_TIMES } from '../../../src/notifying/self-monitoring/self-check/self-check.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { Sql } from '../../support/database.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { newId } from '../../support/rows.ts';
import { expectVerified } from '../../support/verify.ts';
import { storedAlerts } from '../../../src/notifying/routing/stored-alerts.ts';

const network = await testNetwork();
const receiver = await startReceiver();
const server = new Sql(testPostgres().url);
const DATABASE = new URL(network.config.databaseUrl).pathname.slice(1);
afterAll(async () => {
  await receiver.close();
  await server.close();
});
const httpPort = await freePort();
await network.start({ httpPort });
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => api.pauseAll());
await api.call('PUT', '/v1/channels/ops', {
  body: { id: 'ops', type: 'webhook', url: receiver.url },
});

interface Alert {
  readonly type: string;
  readonly incident?: string;
}

const stepsOf = (id: string): string[] =>
  receiver.messages
    .flatMap(({ body }) => (body['alerts'] ?? [body]) as Alert[])
    .flatMap(({ type, incident }) => (incident === id ? type.replace('incident.', '') : []));

const lastStep = (id: string, step: string) =>
  until(`the last message of ${id} to be "${step}"`, () => stepsOf(id).at(-1) === step);

async function watch(id: string, vote: 'up' | 'down'): Promise<void> {
  network.voteAll(id, vote);
  await api.create(id, { timeout: '1s' });
  await api.verdict(id, vote);
}

async function paged(monitor: string): Promise<string> {
  const { id } = await api.incidentOf(monitor, 'open');
  await lastStep(id, 'opened');
  await until('its delivery', () =>
    sql.count('outbox', '$1 = any(keys) and delivered_at is not null', [id]),
  );
  return id;
}

async function copyDatabase(): Promise<void> {
  await server.rows(`alter database ${DATABASE} allow_connections false`);
  await until('a copy', async () => {
    await server.rows('select pg_terminate_backend(pid) from pg_stat_activity where datname = $1', [
      DATABASE,
    ]);
    return server.rows(`create database ${DATABASE}_copy template ${DATABASE}`);
  });
  await server.rows(`alter database ${DATABASE} allow_connections true`);
}

async function goBack(whileAway?: () => unknown): Promise<void> {
  const starts = countLogs('ready');
  await server.rows(`drop database ${DATABASE} with (force)`);
  await whileAway?.();
  await server.rows(`alter database ${DATABASE}_copy rename to ${DATABASE}`);
  await until('the reload', () => countLogs('ready') > starts);
}

const countLogs = (text: string): number => network.logs.filter(({ msg }) => msg === text).length;

test('a coordinator reloads when the database goes back, and every page gets its recovery', async () => {
  await Promise.all([watch('began', 'up'), watch('ended', 'down'), watch('relapsed', 'down')]);
  const [ended, relapsed] = [await paged('ended'), await paged('relapsed')];
  await copyDatabase();
  network.voteAll('began', 'down');
  for (const id of ['ended', 'relapsed']) network.voteAll(id, 'up');
  const lost = await paged('began');
  for (const id of [ended, relapsed]) await lastStep(id, 'resolved');
  expect(countLogs('ready'), 'lost connections alone cause no reload').toBe(1);

  await goBack(() => network.voteAll('relapsed', 'down'));

  const successor = await paged('began');
  expect(successor).not.toBe(lost);
  await lastStep(relapsed, 'opened');
  expect((await api.incidentOf('ended', 'resolved')).id).toBe(ended);
  expect(stepsOf(lost)).not.toContain('resolved');
  const page = receiver.messages.find(({ body }) => JSON.stringify(body).includes(lost));
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const row = await selectOutboxRow(database, page!.id);
  const acknowledgeable = await loadToldAlerts(
    { database, stored: storedAlerts(database) },
    row!,
    Reach.ALL,
  );
  expect(acknowledgeable.map(({ id }) => id)).toEqual([successor]);

  for (const id of ['began', 'relapsed']) network.voteAll(id, 'up');
  network.voteAll('ended', 'down');
  for (const id of [lost, successor, relapsed]) await lastStep(id, 'resolved');
  for (const id of [ended, successor, await paged('ended')]) await expectVerified(network, id);
  expect(network.logs.filter(({ msg }) => msg.includes('disagree'))).toEqual([]);
});

test('states, incidents and alerts that disagree in the stored data are repaired by the next votes', async () => {
  const down = ['healed', 'failing', 'silent', 'closed'];
  await Promise.all([watch('phantom', 'up'), ...down.map((id) => watch(id, 'down'))]);
  const [healed = '', failing = '', silent = '', closed = ''] = await Promise.all(down.map(paged));
  await network.stop();
  const setState = (monitor: string, verdict: string, incident: object | null) =>
    sql.rows('update monitor_state set verdict = $2, state = state || $3 where monitor = $1', [
      monitor,
      verdict,
      { verdict, standing: verdict, incident },
    ]);
  const phantom = newId();
  await setState('healed', 'up', null);
  await setState('failing', 'up', null);
  await setState('phantom', 'down', { id: phantom, kind: 'down', openedAt: Date.now() });
  await sql.rows('delete from alert where key = $1', [silent]);
  await sql.rows('update incident set resolved_at = now() where id = $1', [closed]);
  network.voteAll('healed', 'up');
  await network.start({ httpPort });

  for (const id of [healed, phantom]) await lastStep(id, 'resolved');
  await expectVerified(network, healed);
  for (const id of [failing, silent]) {
    await until('a second page', () => stepsOf(id).filter((one) => one === 'opened').length === 2);
  }
  const successor = await paged('closed');
  expect(stepsOf(closed)).toEqual(['opened']);
  for (const id of down) network.voteAll(id, 'up');
  for (const id of [failing, silent, closed, successor]) await lastStep(id, 'resolved');
  await until('no doubts', async () => (await sql.count('doubted_incident')) === 0);
});

/** The scripted agents do not answer the self-check, so it never leaves its start. */
const WITH_MEMORY = { selfCheckTimes: { ...SELF_CHECK_TIMES, tickMs: 1_000, startMs: 3_600_000 } };

/** Twice, because a run may have begun earlier. */
async function alertsCopied(): Promise<void> {
  await network.stored();
  for (const _ of [1, 2]) {
    const since = new Date().toISOString();
    await until('a copy of the alerts', async () => {
      const { body } = await api.call<{ jobs: JobStatus[] }>('GET', '/v1/system');
      const job = body.jobs.find(({ name }) => name === 'copy-alerts-to-memory');
      return (job?.lastSuccessAt ?? '') > since;
    });
  }
}

test(
  'lost acknowledgements and escalations stand, also if their coordinator is lost too',
  { tags: 'scenario' },
  async () => {
    await network.stop();
    const leader = await network.start({}, WITH_MEMORY);
    await network.start({ httpPort }, WITH_MEMORY);
    const second = { id: 'second', type: 'webhook', url: `${receiver.url}/second` };
    await api.call('PUT', '/v1/channels/second', { body: second });
    const escalate = [{ after: '1h', notify: ['second'] }];
    await api.call('PUT', '/v1/routing', {
      body: { notify: ['ops'], escalate, groupInterval: '0s' },
    });
    const act = async (method: 'POST' | 'DELETE', id: string, what: string, step: string) => {
      const body = method === 'POST' && what === 'ack' ? { body: { note: 'on it' } } : {};
      await until(
        `${what} of ${id}`,
        async () => (await api.call(method, `/v1/incidents/${id}/${what}`, body)).status < 300,
      );
      await lastStep(id, step);
    };
    const down = ['acked', 'passed', 'dropped'];
    await Promise.all([watch('fresh', 'up'), ...down.map((id) => watch(id, 'down'))]);
    const [acked = '', passed = '', dropped = ''] = await Promise.all(down.map(paged));
    await act('POST', dropped, 'ack', 'acknowledged');
    await copyDatabase();
    network.voteAll('fresh', 'down');
    const lost = await paged('fresh');
    for (const id of [acked, lost]) await act('POST', id, 'ack', 'acknowledged');
    await act('POST', passed, 'escalate', 'escalated');
    await act('DELETE', dropped, 'ack', 'escalated');
    await until('all deliveries', async () => !(await sql.count('outbox', 'delivered_at is null')));
    await alertsCopied();
    await network.stop(leader);
    await goBack();

    const { id: successor } = await api.incidentOf('fresh', 'open');
    for (const id of [acked, successor]) {
      await until('its acknowledgement', () =>
        sql.count('incident_note', "incident = $1 and kind = 'ack' and note = 'on it'", [id]),
      );
    }
    await network.stored();
    expect((await api.incidentOf('acked', 'open')).acknowledged).not.toBeNull();
    expect((await api.incidentOf('dropped', 'open')).acknowledged).toBeNull();
    const notified = { tracks: [{ channel: 'second', knows: 'open' }] };
    expect(await sql.count('alert', 'key = $1 and state @> $2', [passed, notified])).toBe(1);
    for (const id of [...down, 'fresh']) network.voteAll(id, 'up');
    for (const id of [acked, passed, lost, successor]) await lastStep(id, 'resolved');
    // A program hears every incident open. The escalation's channel hears nothing.
    expect(stepsOf(successor).filter((step) => step === 'opened')).toHaveLength(1);
  },
);

test(
  'a page from memory that is on its way at a reload is sent once',
  { tags: ['scenario', 'long'] },
  async () => {
    await network.stop();
    await network.start({ httpPort }, WITH_MEMORY);
    const channel = { id: 'slow', type: 'webhook', url: `${receiver.url}/slow` };
    await api.call('PUT', '/v1/channels/slow', { body: channel });
    network.voteAll('late', 'up');
    await api.create('late', { alerts: [{ notify: 'slow' }] });
    await api.verdict('late', 'up');
    await alertsCopied();
    await copyDatabase();
    await watch('forgotten', 'up');
    // Scripted agents send no keepalives of their own.
    await Promise.all(network.agents.map((agent) => agent.beat({ unrecorded: [] })));
    const listTypes = () =>
      receiver
        .of('/hook/slow')
        .flatMap(({ body }) => (body['topic'] === 'database.away' ? [] : body['type']));
    const connections = countLogs('broker');
    // The new parts connect to the broker, and stop the old ones about a second later.
    receiver.react('/hook/slow', (...request) => {
      void until('the new parts', () => countLogs('broker') > connections, undefined, 20)
        .then(() => sleep(1_500))
        .then(() => status(204)(...request));
    });

    await goBack(() => {
      network.voteAll('late', 'down');
      return until('the page', () => listTypes().length);
    });

    await until('the incident', () => listTypes().includes('incident.opened'));
    expect(listTypes()).toEqual(['monitoring.failing', 'incident.opened']);
  },
);
