/** Database faults at every step: nothing is lost or duplicated. */
import type { CreatedToken } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { findLastingOutages } from '../../../src/notifying/self-monitoring/notices/unrecorded-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { newToken } from '../../../src/platform/runtime/token.ts';
import { testNetwork } from '../../support/network.ts';
import {
  startPostgresProxy,
  STEADY_COMMIT,
  type PostgresProxy,
} from '../../support/postgres-proxy.ts';
import { startReceiver } from '../../support/receiver.ts';
import { newId } from '../../support/rows.ts';
import { expectVerified } from '../../support/verify.ts';

let proxy!: PostgresProxy;
const network = await testNetwork(undefined, {
  databaseUrl: async (url) => {
    proxy = await startPostgresProxy(url);
    return proxy.url;
  },
});
const receiver = await startReceiver();
afterAll(async () => {
  await network.close();
  await proxy.close();
  await receiver.close();
});
await network.start({}, { statementTimeoutMs: 4_000 });
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => proxy.restore());

const ops = { id: 'ops', type: 'webhook', url: receiver.url };
expect((await api.call('PUT', '/v1/channels/ops', { body: ops })).status).toBe(200);

/** The invariants of the monitor's incident, whatever faults occurred. */
async function expectOneIncident(monitor: string): Promise<string> {
  const incident = await api.incidentOf(monitor, 'open');
  expect((await api.incidents(monitor)).data).toHaveLength(1);
  const { records } = await api.incident(incident.id);
  expect(records.map(({ step }) => step)).toEqual(['open']);
  await expectVerified(network, incident.id);
  return incident.id;
}

/** Each receipted batch of all agents is in the database once, and so is each of its results. */
async function expectReceiptedIsStored(): Promise<void> {
  const digests = network.agents.flatMap(({ receipts }) =>
    receipts.filter(({ status }) => status === 'committed').map(({ batch }) => batch),
  );
  const unique = [...new Set(digests)];
  expect(await sql.count('batch', "encode(digest, 'hex') = any($1)", [unique])).toBe(unique.length);
  const refused = network.agents.flatMap(({ receipts }) =>
    receipts.filter(({ status }) => status === 'refused'),
  );
  expect(refused).toEqual([]);
}

async function upOnce(id: string): Promise<void> {
  network.voteAll(id, 'up');
  await api.create(id);
  await api.verdict(id, 'up');
}

describe('the response to a COMMIT is lost', () => {
  test.each([
    ['the first vote', 'insert_results'],
    ['a round', 'insert_rounds'],
    ['an incident', 'insert into incident'],
  ])('of %s: it is written once, receipted, announced once, and ends', async (what, text) => {
    const id = `lost-${what.replaceAll(' ', '-')}`;
    await upOnce(id);
    const swallowed = proxy.swallowed;
    network.voteAll(id, 'down');
    proxy.loseCommitAnswerAfter(text);
    await until('the answer to be lost', () => proxy.swallowed > swallowed);
    const incident = await expectOneIncident(id);
    const notified = () => receiver.messages.filter(({ body }) => body['incident'] === incident);
    await until('its message', () => notified().length > 0);
    // The in-memory state matches what was committed.
    network.voteAll(id, 'up');
    expect((await api.incidentOf(id, 'resolved')).id).toBe(incident);
    await until('the second message', () => notified().length > 1);
    expect(notified().map(({ body }) => body['type'])).toEqual([
      'incident.opened',
      'incident.resolved',
    ]);
    await expectVerified(network, incident);
    await expectReceiptedIsStored();
    expect(network.logs.filter(({ msg }) => msg.includes('given up'))).toEqual([]);
  });
});

test('a steady round is stored once and is no row, even if the response to its COMMIT is lost', async () => {
  await upOnce('steady');
  const swallowed = proxy.swallowed;
  proxy.loseCommitAnswerAfter(STEADY_COMMIT);
  await until('the answer to be lost', () => proxy.swallowed > swallowed);
  const later = newId();
  const { id } = await until('a later steady round', async () => {
    const steady =
      "select id from any_round where monitor = 'steady' and id > $1 except select id from round";
    return (await sql.rows<{ id: string }>(steady, [later]))[0] ?? null;
  });
  expect(await sql.rows('select id from any_round group by id having count(*) > 1')).toEqual([]);
  expect(await sql.count('result', 'round = $1 and counted', [id])).toBe(0);
  expect((await api.call('GET', `/v1/rounds/${id}`)).body).toMatchObject({ id, verdict: 'up' });
  await expectReceiptedIsStored();
});

test('a steady round after a gap ends an outage that could not be recorded', async () => {
  // Each verdict has expired when the next round comes.
  await sql.rows(`
    create function expire() returns trigger language plpgsql
      as 'begin new.stands_until = new.last_round_at; return new; end';
    create trigger expire before insert or update on monitor_state
      for each row when (new.monitor = 'gaps') execute function expire()`);
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  network.voteAll('gaps', 'up');
  await api.create('gaps', { mode: 'rotate', interval: '2s', timeout: '2s' });
  await api.verdict('gaps', 'up');
  const notice = { topic: 'outage.unrecorded', subject: 'gaps', sinceMs: Date.now() };
  await until('a later round', async () =>
    (await api.rounds('gaps')).data.some(
      ({ openedAt, verdict }) => verdict === 'up' && Date.parse(openedAt) > notice.sinceMs,
    ),
  );
  expect(await findLastingOutages(database, [notice as never])).toEqual([]);
});

test('repeatedly killed connections lose and duplicate nothing', async () => {
  await upOnce('killed');
  network.voteAll('killed', 'down');
  const killed = new Set<number>();
  for (let i = 0; i < 10; i++) {
    for (const pid of await sql.terminateOthers()) killed.add(pid);
    // Between two kills, work is attempted on a new connection.
    await until('another connection', async () =>
      (await sql.others()).some((pid) => !killed.has(pid)),
    );
  }
  expect(killed.size).toBeGreaterThanOrEqual(10);
  await expectOneIncident('killed');
  network.voteAll('killed', 'up');
  const resolved = await api.incidentOf('killed', 'resolved');
  await expectVerified(network, resolved.id);
  await expectReceiptedIsStored();
});

const scrapeToken = async (): Promise<CreatedToken> => {
  const body = { name: 'prometheus', scopes: ['read'] };
  return (await api.call<CreatedToken>('POST', '/v1/tokens', { body })).body;
};
const scrape = (token: string) => api.as(token).call('GET', '/metrics');

test('a database outage is reported, and pauses decisions and receipts until it ends', async () => {
  await upOnce('away');
  const [scraper, revoked] = [await scrapeToken(), await scrapeToken()];
  for (const { token } of [scraper, revoked]) expect((await scrape(token)).status).toBe(200);
  // A token that it has not seen cannot be checked.
  const unseen = { token: newToken() };
  proxy.cut();
  // The receipts of these may still be on their way.
  const earlier = new Set(network.agents.flatMap(({ sent }) => sent));
  network.voteAll('away', 'down');
  const health = () =>
    api.call<{ checks: { name: string; ok: boolean; detail: string }[] }>('GET', '/readyz');
  await until('readiness to say so', async () => {
    const { status, body } = await health();
    const database = body.checks.find(({ name }) => name === 'database');
    return status === 503 && database?.ok === false && database.detail.length > 0;
  });
  const problem = await api.call('GET', '/v1/monitors');
  expect(problem.status).toBe(503);
  expect(problem.body.code).toBe('postgres.unavailable');
  expect(await sql.count('incident', "monitor = 'away'")).toBe(0);
  const receipts = network.agents.flatMap((agent) => agent.receipts);
  expect(receipts.filter(({ batch }) => !earlier.has(batch))).toEqual([]);
  expect((await api.call('GET', '/healthz')).status).toBe(200);
  const scraped = await scrape(scraper.token);
  expect([scraped.status, scraped.text]).toEqual([
    200,
    expect.stringMatching(/^trustmonitor_database_up 0$/m),
  ]);
  expect((await scrape(unseen.token)).status).toBe(503);
  expect((await api.as(scraper.token).call('GET', '/v1/monitors')).status).toBe(503);
  // Another replica reaches the database, and revokes it there.
  await sql.rows('update token set revoked_at = now() where uid = $1', [revoked.id]);

  proxy.restore();
  await until('readiness', async () => (await health()).status === 200);
  expect((await scrape(revoked.token)).status).toBe(401);
  expect((await scrape(scraper.token)).status).toBe(200);
  await expectOneIncident('away');
  await expectReceiptedIsStored();
});

test('connections that a firewall silently drops time out and are reopened', async () => {
  await upOnce('forgotten');
  // The loop, the leases and the coordinator list each time out independently.
  proxy.forget();
  network.voteAll('forgotten', 'down');
  await expectOneIncident('forgotten');
  network.voteAll('forgotten', 'up');
  await api.incidentOf('forgotten', 'resolved');
  await expectReceiptedIsStored();
  expect((await api.call('GET', '/readyz')).status).toBe(200);
});

describe('input that the database refuses', () => {
  test('does not stop others, not even those in the same batch', async () => {
    await sql.rows(
      "alter table result add constraint no_poison check (monitor <> 'poison' or not counted)",
    );
    network.voteAll('bystander', 'up');
    for (const id of ['poison', 'beside']) {
      for (const agent of network.agents) agent.behave(id, () => null);
      await api.create(id);
    }
    await api.create('bystander');
    await Promise.all(
      network.agents.map(async (agent) => {
        const jobs = await until('jobs', () => {
          const found = ['poison', 'beside'].flatMap((id) => agent.lastJob(id) ?? []);
          return found.length === 2 ? found : null;
        });
        const sealed = agent.send(...jobs.map((job) => agent.resultOf(job)));
        expect(await agent.receiptOf(sealed)).toMatchObject({ status: 'committed' });
        const rows = await sql.rows<{ monitor: string; counted: boolean }>(
          "select monitor, counted from any_result where batch = decode($1, 'hex') order by monitor",
          [sealed.digest],
        );
        // The vote is refused, so the result is stored without one.
        expect(rows.find(({ monitor }) => monitor === 'poison')).toMatchObject({ counted: false });
        expect(rows.map(({ monitor }) => monitor)).toEqual(['beside', 'poison']);
      }),
    );
    await api.verdict('bystander', 'up');
    await sql.rows('alter table result drop constraint no_poison');
  });

  test('is rejected if it cannot be stored at all, while the rest of its batch is stored', async () => {
    await sql.rows("alter table result add constraint no_poison check (monitor <> 'worse')");
    const eu = network.agent('eu-1');
    await api.create('good');
    const job = await eu.nextJob('good');
    const sealed = eu.send(eu.resultOf(job), eu.resultOf(job, { monitor: 'worse', attempt: 2 }));
    expect(await eu.receiptOf(sealed)).toMatchObject({
      status: 'refused',
      reason: 'internal: cannot be stored',
    });
    expect(await sql.count('any_result', "batch = decode($1, 'hex')", [sealed.digest])).toBe(1);
    await sql.rows('alter table result drop constraint no_poison');
  });

  test('a decision that cannot be written loses only its own round', async () => {
    await sql.rows("alter table round add constraint no_poison check (monitor <> 'cursed')");
    network.voteAll('blessed', 'up');
    // Silent: its rounds are closed by their deadlines.
    await api.create('cursed');
    await api.create('blessed');
    await api.verdict('blessed', 'up');
    await until('a round to be given up', () =>
      network.logs.some(({ msg, monitor }) => monitor === 'cursed' && msg.includes('abandoning')),
    );
    expect((await api.monitor('cursed')).verdict).toBeNull();
    await sql.rows('alter table round drop constraint no_poison');
    network.voteAll('cursed', 'up');
    await api.verdict('cursed', 'up');
    // No busy loop: one attempt per round, one round per second.
    const tries = network.logs.filter(({ monitor }) => monitor === 'cursed').length;
    expect(tries).toBeLessThan(20);
  });
});
