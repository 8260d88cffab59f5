/** The broker stops responding: no wrong verdicts, the outage is reported, and everything recovers. */
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

const health = () =>
  api.call<{ checks: { name: string; ok: boolean; detail: string }[] }>('GET', '/readyz');
const brokerCheck = async () => (await health()).body.checks.find(({ name }) => name === 'broker');

test('a paused broker fails readiness, and monitors only turn unknown', async () => {
  network.showLogsOnFailure();
  network.voteAll('through-it-all', 'up');
  await api.create('through-it-all');
  await api.verdict('through-it-all', 'up');
  expect(await brokerCheck()).toEqual({ name: 'broker', ok: true, detail: 'connected' });

  process.kill(network.brokerPid, 'SIGSTOP');
  try {
    await api.verdict('through-it-all', 'unknown');
    // The connection stays open; pings detect that it is dead.
    await until('readiness to fail', async () => (await brokerCheck())?.ok === false);
    const { status, body } = await health();
    expect(status).toBe(503);
    expect(body.checks.filter(({ ok }) => !ok)).toEqual([
      { name: 'broker', ok: false, detail: 'away' },
    ]);
    // The API works without the broker.
    expect((await api.call('GET', '/readyz?scope=api')).status).toBe(200);
    expect((await api.monitor('through-it-all')).openIncident).toBeNull();
  } finally {
    process.kill(network.brokerPid, 'SIGCONT');
  }

  await until('readiness', async () => (await health()).status === 200);
  await api.verdict('through-it-all', 'up');
  expect((await api.incidents('through-it-all')).data).toEqual([]);
  network.voteAll('through-it-all', 'down');
  await api.incidentOf('through-it-all', 'open');
});
