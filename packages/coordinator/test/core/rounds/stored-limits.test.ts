/** What a coordinator learns of a server's limit is notified once, and outlasts it. */
import type { NoticeResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const network = await testNetwork(THREE.slice(0, 1), { movesClock: true });
await network.start();

const listNotices = async () =>
  (await network.api.get<List<NoticeResource>>('/v1/notices')).data.filter(({ topic }) =>
    ['server.limited', 'rounds.overdue'].includes(topic),
  );
const readRates = () => network.sql.rows('select distinct per_second from limited_monitor');

test('a schedule that does not fit is one notice and no failure, also after a restart', async () => {
  let [refuses, passed] = [true, 0];
  const failure = { class: 'rate_limited', attribution: 'network', detail: 'HTTP 503' } as const;
  const names = Array.from({ length: 20 }, (_, i) => `site${i}`);
  for (const name of names) {
    network.behave(name, (job, agent) => {
      const refused = {
        v: 2,
        warnings: [],
        timeoutMs: 1_000,
        outcome: 'abstain',
        failure,
      } as const;
      if (refuses && job.crowded === true) return [{ ...agent.resultOf(job), ...refused }];
      passed += 1;
      return 'up';
    });
  }
  const pass = (checks: number) => {
    const wanted = passed + checks;
    return network.fastForwardUntil(`${checks} checks`, () => passed >= wanted);
  };
  const monitors = names.map((name) => ({
    name,
    url: `http://192.0.2.1/${name}`,
    interval: '10s',
    timeout: '3s',
  }));
  expect((await network.api.call('POST', '/v1/apply', { body: { monitors } })).status).toBe(200);
  const notice = await network.fastForwardUntil('the notice', async () => (await listNotices())[0]);
  expect(notice).toMatchObject({ topic: 'server.limited', subject: '192.0.2.1', state: 'open' });
  expect(notice.detail).toContain('they need 2 requests a second, and its rate limit allows');

  refuses = false;
  await pass(8);
  const rates = await readRates();
  expect(rates).toHaveLength(1);
  await network.restart();
  await pass(8);
  expect(await readRates()).toEqual(rates);
  expect(await listNotices()).toMatchObject([{ id: notice.id, state: 'open' }]);
  expect(
    await network.sql.rows(`select from monitor_state where state ->> 'verdict' <> 'up'`),
  ).toEqual([]);

  for (const name of names.slice(3)) await network.api.call('DELETE', `/v1/monitors/${name}`);
  await network.fastForwardUntil(
    'its end',
    async () => (await listNotices())[0]?.state === 'ended',
  );
});
