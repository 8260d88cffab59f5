/** The self-check through a real broker and database, with scripted agents and short times. */
import { generateKeyPairSync } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { ONE_OFF, type HealthResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { SelfCheckTimes } from '../../../src/notifying/self-monitoring/self-check/self-check.ts';
import { Lanes } from '../../../src/platform/store/lanes.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';

const HOUR_MS = 3_600_000;
const selfCheckTimes: SelfCheckTimes = {
  everyMs: 400,
  tickMs: 200,
  // Longer than a busy router takes, whose failure would be named instead of the one that a test causes.
  stageMs: 4_000,
  failMs: 0,
  startMs: 0,
  gapMs: HOUR_MS,
  restartMs: 3_000,
};
const network = await testNetwork();
const receiver = await startReceiver();
afterAll(() => receiver.close());
await network.start({}, { selfCheckTimes });
const { sql } = network;
beforeEach(() => network.showLogsOnFailure());

const ready = (query = '') => network.api.call<HealthResource>('GET', `/readyz${query}`);
const watching = (detail: RegExp) =>
  until(`watching: ${detail}`, async () => {
    const { status, body } = await ready();
    const check = body.checks.find(({ name }) => name === 'watching');
    return detail.test(check?.detail ?? '') ? status : null;
  });
const gaps = async () =>
  (
    await sql.rows<{ summary: string }>(
      `select payload ->> 'summary' as summary from outbox
        where payload ->> 'type' = 'monitoring.gap' order by number`,
    )
  ).map(({ summary }) => summary);
/** Stands for two hours in which nothing was recorded. */
const age = () =>
  sql.rows(`update last_watched set at = at - interval '2 hours', uptime_ms = uptime_ms - $1`, [
    2 * HOUR_MS,
  ]);

test('a staged failure passes the whole path, and users see nothing of it', async () => {
  const body = { id: 'ops', type: 'webhook', url: receiver.url };
  expect((await network.api.call('PUT', '/v1/channels/ops', { body })).status).toBe(200);
  network.voteAll('shop', 'up');
  network.voteAll(ONE_OFF, 'down');
  const monitor = { id: 'shop', name: 'shop', url: 'https://shop.example', interval: '1h' };
  expect((await network.api.call('POST', '/v1/monitors', { body: monitor })).status).toBe(201);
  const staged = `select distinct round from result where monitor = '${ONE_OFF}'`;
  await until('three runs', async () => (await sql.rows(staged)).length >= 3);
  expect(await watching(/passed/)).toBe(200);
  expect(await sql.rows('select from incident')).toEqual([]);
  expect(await sql.rows(`select from round where monitor <> 'shop'`)).toEqual([]);
  expect(await sql.rows(`select from outbox where channel = 'ops'`)).toEqual([]);
});

test('it fails without a quorum, while the API stays ready; then one message names the gap', async () => {
  network.vote(ONE_OFF, { eu: 'down' });
  expect(await watching(/too few regions vote.*no vote from ap, us$/)).toBe(503);
  expect((await ready('?scope=api')).status).toBe(200);
  await until('the reason', async () => {
    return (await sql.rows(`select from last_watched where reason is not null`)).length > 0;
  });
  expect(network.coordinator.isStuck()).toBe(false);
  await age();
  network.vote(ONE_OFF, { eu: 'down', us: 'down' });
  expect(await watching(/passed/)).toBe(200);
  await expect
    .poll(gaps)
    .toEqual([
      expect.stringMatching(/^Not watching from .+ UTC to .+ UTC \(2h.*\): too few regions vote/),
    ]);
});

test('a restart sends nothing, and a long stop sends one message', async () => {
  await network.stop();
  await network.start({}, { selfCheckTimes });
  await watching(/passed/);
  expect(await gaps()).toHaveLength(1);
  await network.stop();
  await age();
  await network.start({}, { selfCheckTimes });
  await watching(/passed/);
  await expect
    .poll(async () => (await gaps()).slice(1))
    .toEqual([expect.stringMatching(/the coordinator was stopped$/)]);
});

test('a coordinator that was restarted without its database does not deny the time in memory', async () => {
  await network.stop();
  await sql.rows(
    `update last_watched set at = at - interval '1 day', reason = null, process = gen_random_uuid()`,
  );
  await sql.rows(
    `insert into notice (topic, subject, detail, blinds, told, began_at, ended_at)
     select 'database.away', 'old', '', false, true, at + interval '5 s', now() from last_watched`,
  );
  await network.start({}, { selfCheckTimes });
  await watching(/passed/);
  await expect
    .poll(async () => (await gaps()).at(-1))
    .toMatch(/^No record from .* went on from memory only until/);
});

/** Makes each new message wait for a day. */
const stallOutbox = () =>
  sql.rows(`
    create function stall() returns trigger language plpgsql
      as $$ begin new.next_attempt_at = now() + interval '1 day'; return new; end $$;
    create trigger stall before insert on outbox for each row execute function stall()`);
const freeOutbox = () => sql.rows('drop function stall cascade');

test('an outbox that sends nothing fails it, and calls for a restart', async () => {
  await stallOutbox();
  expect(await watching(/queued but not sent/)).toBe(503);
  await until('the watchdog to be withheld', () => network.coordinator.isStuck());
  await freeOutbox();
  expect(await watching(/passed/)).toBe(200);
  expect(network.coordinator.isStuck()).toBe(false);
});

test('an outbox that is late by overload says so, calls for no restart, and leaves no gap', async () => {
  const congestion = vi.spyOn(Lanes.prototype, 'findCongestion').mockResolvedValue('overloaded');
  onTestFinished(() => congestion.mockRestore());
  await stallOutbox();
  expect(await watching(/^notifications are late: the coordinator is overloaded/)).toBe(503);
  // Longer than `restartMs`.
  const [{ at } = {}] = await sql.rows<{ at: Date }>(`select now() + interval '3.5 s' as at`);
  await until('watching to be recorded', () => sql.count('last_watched', 'at > $1', [at]));
  expect(network.coordinator.isStuck()).toBe(false);
  await freeOutbox();
  expect(await watching(/passed/)).toBe(200);
});

test('a router that cannot route fails it', async () => {
  await sql.rows('alter table routing rename to unreadable');
  expect(await watching(/^outages go unnoticed: alerts are raised but not routed/)).toBe(503);
  await sql.rows('alter table unreadable rename to routing');
  expect(await watching(/passed/)).toBe(200);
});

test('a key that cannot sign fails it, but leaves no gap: outages are still notified', async () => {
  const file = network.config.reportKeyFile;
  const right = await readFile(file);
  const before = await gaps();
  const { privateKey } = generateKeyPairSync('ed25519');
  await writeFile(file, privateKey.export({ type: 'pkcs8', format: 'pem' }));
  expect(await watching(/^incidents get no evidence: no key in .* is valid/)).toBe(503);
  const [{ at } = {}] = await sql.rows<{ at: Date }>('select at from last_watched');
  await until('watching to be recorded', async () => {
    return (await sql.rows('select from last_watched where at > $1', [at])).length > 0;
  });
  await writeFile(file, right);
  expect(await watching(/passed/)).toBe(200);
  expect(await gaps()).toEqual(before);
});

test('monitors that a revocation leaves without a quorum do not fail it for the others', async () => {
  const settings = { cart: {}, wiki: {}, 'in-ap': { regions: ['ap'] }, strict: { quorum: 3 } };
  for (const [id, more] of Object.entries(settings)) await network.watch(id, more);
  expect((await network.api.call('POST', '/v1/agents/ap-1/revoke')).status).toBe(200);
  const countRuns = async () =>
    (await sql.rows(`select distinct round from result where monitor = '${ONE_OFF}'`)).length;
  const before = await countRuns();
  await until('three more runs', async () => (await countRuns()) >= before + 3);
  expect(await watching(/passed/)).toBe(200);
});
