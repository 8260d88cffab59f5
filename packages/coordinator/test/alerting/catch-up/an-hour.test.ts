/** Measures how long a coordinator takes to count an hour of 1,000 monitors, and how soon it pages meanwhile. */
// @module-tag alone
import { MINUTE_MS } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { testNetwork, THREE } from '../../support/network.ts';
import { StandingAgent } from '../../support/standing-agent.ts';

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
const { sql } = network;
const agents = network.agents.map((one) => new StandingAgent(one));
const MONITORS = Array.from({ length: 1_000 }, (_, i) => `site-${i}`);
const MINUTES = 60;
const LIMIT_MS = 1_800_000;
const beat = () => Promise.all(agents.map((one) => one.beat().catch(() => undefined)));

/** From a check that is due until its alert is routed. `confirm.after` takes 5 s of that. */
async function timePage(id: string): Promise<number> {
  const startMs = performance.now();
  network.voteAll(id, 'down');
  network.coordinator.loop().hasten(id);
  await until('a page', () =>
    sql.count('alert_event', "facts #>> '{monitor,id}' = $1 and routed_at is not null", [id]),
  );
  return Math.round(performance.now() - startMs);
}

test('an hour of 1,000 monitors', { tags: 'long', timeout: LIMIT_MS }, async () => {
  await network.start();
  const beating = setInterval(() => void beat(), 2_000);
  onTestFinished(() => clearInterval(beating));
  for (const id of MONITORS) network.voteAll(id, 'up');
  const monitors = MONITORS.map((name) => ({ name, url: `https://${name}.example/` }));
  const applied = await network.api.call('POST', '/v1/apply', {
    body: { owner: 'test', monitors },
  });
  expect(applied.status, applied.text).toBe(200);
  await until('standing jobs', () => agents.every(({ jobs }) => jobs.length === MONITORS.length));
  await until(
    'verdicts',
    async () => (await sql.count('monitor_state', "verdict = 'up'")) === MONITORS.length,
  );
  await network.stop();

  // Every hundredth monitor is down for ten minutes.
  const startMs = Date.now();
  for (let minute = 0; minute < MINUTES; minute += 1) {
    const span = { fromMs: startMs + minute * MINUTE_MS, toMs: startMs + (minute + 1) * MINUTE_MS };
    for (const agent of agents)
      agent.repeat(span, (id) =>
        id.endsWith('99') && minute >= 20 && minute < 30 ? 'down' : 'up',
      );
    await network.fastForwardUnstored(span.toMs - Date.now());
  }

  await network.start();
  await beat();
  const backMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - backMs) / 1_000);
  const delivered = Promise.all(agents.map((one) => one.deliver())).then(seconds);
  const pagesMs: number[] = [];
  do pagesMs.push(await timePage(MONITORS[2 * pagesMs.length]!));
  while (
    agents.some(({ spool }) => spool.length > 0) ||
    (await sql.rows('select from late_round limit 1')).length > 0
  );
  const took = `stored after ${await delivered} s, counted after ${seconds()} s`;
  process.stderr.write(
    `${took}; pages meanwhile in ms: ${pagesMs.join(' ')}; afterwards: ${await timePage('site-1')}\n`,
  );
  expect(await sql.count('incident', 'resolved_at is not null')).toBe(10);
  const middleMs = startMs + (MINUTES - 5) * MINUTE_MS;
  expect(
    await sql.count('timeline', "state in ('unwatched', 'unknown') and at_ms between $1 and $2", [
      startMs,
      middleMs,
    ]),
  ).toBe(0);
});
