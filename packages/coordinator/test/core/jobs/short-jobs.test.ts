/** Jobs that name their check by digest, and what happens when an agent lacks the definition. */
import { formatTimestamp, type Keepalive } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork([
  { agent: 'eu-1', region: 'eu', group: 'a' },
  { agent: 'us-1', region: 'us', group: 'b' },
]);
await network.start();
beforeEach(() => network.showLogsOnFailure());
const { api } = network;
const [eu, us] = [network.agent('eu-1'), network.agent('us-1')];

const SEASONED = { startedAt: formatTimestamp(Date.now() - 3_600_000) };
let said: Partial<Keepalive> = {};
const beating = setInterval(() => void eu.beat(said).catch(() => undefined), 1_000);
afterAll(() => clearInterval(beating));

async function watchFromEu(id: string, beat: Partial<Keepalive>): Promise<void> {
  said = beat;
  await eu.beat(said);
  network.voteAll(id, 'up');
  await api.create(id, { regions: ['eu'], quorum: 'any', mode: 'rotate' });
  await api.verdict(id, 'up');
}

const shortJobs = (id: string) => eu.shortJobs.filter(({ monitor }) => monitor === id);

test('a steady monitor gets short jobs, and only the assigned region can fetch the full job', async () => {
  await watchFromEu('steady', SEASONED);
  const [short, whole] = await until('a short job that is sent again whole', async () => {
    eu.forgetChecks();
    const newest = shortJobs('steady').at(-1);
    await us.beat({ missingChecks: ['steady'] });
    await eu.beat({ ...said, missingChecks: ['steady', 'no-such-monitor'] });
    const job = eu.lastJob('steady');
    return newest !== undefined && job?.round === newest.round ? ([newest, job] as const) : null;
  });
  expect({ ...whole, check: whole.check.digest }).toEqual(short);
  expect(us.lastJob('steady')).toBeNull();
});

test('an agent that has just started gets full jobs', async () => {
  const id = 'restarted';
  await watchFromEu(id, { startedAt: formatTimestamp(Date.now() + 3_600_000) });
  await until('a steady round', () => (eu.lastJob(id)?.phase === 'primary' ? true : null));
  expect(shortJobs(id)).toEqual([]);
});
