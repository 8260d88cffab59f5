/** The database keeps refusing the commits of one monitor. */
import { uuid7Time } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { SELF_CHECK_TIMES } from '../../../src/notifying/self-monitoring/self-check/self-check.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
const receiver = await startReceiver();
const beat = () =>
  Promise.allSettled(network.agents.map((agent) => agent.beat({ unrecorded: [] })));
const beating = setInterval(() => void beat(), 2_000);
afterAll(async () => {
  clearInterval(beating);
  await receiver.close();
});
// The scripted agents do not answer the self-check, so it never leaves its start.
await network.start(
  {},
  { selfCheckTimes: { ...SELF_CHECK_TIMES, tickMs: 300, startMs: 3_600_000 } },
);
await beat();
const { api, sql } = network;
await api.call('PUT', '/v1/channels/ops', {
  body: { id: 'ops', type: 'webhook', url: receiver.url },
});

const heard = (words: RegExp) =>
  until(`a message like ${words}`, () =>
    receiver.messages.some(({ body }) => words.test(String(body['summary']))),
  );

test('it is named and paged, keeps its pace, and gets its incident once the fault is fixed', async () => {
  network.showLogsOnFailure();
  const tables = { shop: 'incident', blog: 'result' };
  const rounds = { shop: new Map<string, boolean>(), blog: new Map<string, boolean>() };
  const ids = ['shop', 'blog'] as const;
  for (const id of [...ids, 'bystander']) {
    network.voteAll(id, 'up');
    await api.create(id, { timeout: '1s' });
    await api.verdict(id, 'up');
  }
  const since = performance.now();
  for (const id of ids) {
    await sql.rows(
      `alter table ${tables[id]} add constraint broken check (monitor <> '${id}') not valid`,
    );
    network.behave(id, ({ round, unrecorded = false }) => {
      rounds[id].set(round, unrecorded);
      return 'down';
    });
  }
  for (const id of ids) {
    await heard(new RegExp(`${id} is down.*Not yet recorded`));
    await heard(new RegExp(`The checks of .*${id}.* cannot be stored.*"broken"`));
  }
  network.voteAll('bystander', 'down');
  await api.incidentOf('bystander', 'open');
  await until('memory to skip a tick for a trial', () => {
    const times = [...rounds.shop].flatMap(([id, isInMemory]) => (isInMemory ? uuid7Time(id) : []));
    return times.some((ms, i) => ms - (times[i - 1] ?? ms) > 1_800);
  });
  // One round a second, the trials that are not yet made up for, and the rounds that confirm the outage.
  const most = ((performance.now() - since) / 1_000) * (1 + 1 / 8) + 8;
  for (const id of ids) expect(rounds[id].size).toBeLessThan(most);

  for (const id of ids) await sql.rows(`alter table ${tables[id]} drop constraint broken`);
  for (const id of ids) await expectVerified(network, (await api.incidentOf(id, 'open')).id);
  await heard(/passes again: storing/);
});
