/** An agent with a full disk drops its jobs, so the others of its region get them. */
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork([
  { agent: 'eu-1', region: 'eu', group: 'a' },
  { agent: 'eu-2', region: 'eu', group: 'a' },
]);
await network.start();
const { api } = network;
const [full, other] = [network.agent('eu-1'), network.agent('eu-2')];

const FULL = { shortages: [{ kind: 'disk', detail: 'the disk is full' }] };
let ofOther = {};
const beat = () => Promise.all([full.beat({ ...FULL }), other.beat({ ...ofOther })]);
const beating = setInterval(() => void beat().catch(() => undefined), 1_000);
afterAll(() => clearInterval(beating));

test('it gets no job beside an agent with room, and its share when there is none', async () => {
  await beat();
  const ids = Array.from({ length: 10 }, (_, i) => `m${i}`);
  for (const id of ids) {
    network.voteAll(id, 'up');
    await api.create(id);
  }
  for (const id of ids) await api.verdict(id, 'up');
  const listAsked = () => ids.filter((id) => full.lastJob(id) !== null);
  expect(listAsked()).toEqual([]);

  ofOther = FULL;
  await until('a job for the full agent', () => listAsked().length);
});
