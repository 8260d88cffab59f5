/** A job is not blamed for a ping that a limit of the API has refused. */
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { DEFAULT_LIMITS } from '../../../src/api/http/rate-and-size-limits.ts';
import { DAILY, heartbeatsOf, pathOf } from '../../support/heartbeats.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { write, ping } = heartbeatsOf(network);

test.each([
  ['requests', 429],
  ['waiting-requests', 503],
])('a ping beyond the limit %s counts', async (limit, status) => {
  await network.restart();
  const [good, failed, guessed] = [`${limit}-good`, `${limit}-failed`, `${limit}-guessed`];
  const paths = [
    `${pathOf(await write(guessed, DAILY))}x`,
    pathOf(await write(good, DAILY)),
    `${pathOf(await write(failed, DAILY))}/3`,
  ];
  await network.stop();
  await network.start({ apiLimits: { ...DEFAULT_LIMITS, [limit]: 0 } });
  for (const path of paths) expect(await ping(path)).toBe(status);

  const listPings = () =>
    network.sql.rows(
      'select monitor, kind, exit_code from ping where monitor = any($1) order by monitor',
      [[good, failed, guessed]],
    );
  await until('both to be stored', async () => (await listPings()).length >= 2);
  expect(await listPings()).toEqual([
    { monitor: failed, kind: 'fail', exit_code: 3 },
    { monitor: good, kind: 'ok', exit_code: null },
  ]);
});
