/** A job's deadline runs from its decision, so it must not wait for the database. */
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql, agents } = network;

test('the other regions are asked while the vote that saw a failure is still being stored', async () => {
  network.showLogsOnFailure();
  network.voteAll('shop', 'up');
  await api.create('shop', { mode: 'rotate', interval: '10s', timeout: '10s' });
  await api.verdict('shop', 'up');
  await sql.rows(`
    create table gate ();
    create function pass_gate() returns trigger language plpgsql as 'begin lock gate; return new; end';
    create trigger gated before insert on result for each row
      when (new.monitor = 'shop' and new.outcome = 'down') execute function pass_gate()`);
  const release = await sql.lock('gate');
  try {
    // The others stay silent, so that the round stays open.
    network.behave('shop', ({ phase }) => (phase === 'primary' ? 'down' : null));
    await until('the commit to wait', () => sql.countBlocked("relation = 'gate'::regclass"));
    const rounds = () => new Set(agents.map((agent) => agent.lastJob('shop')?.round));
    await until('all regions to have the round', () => rounds().size === 1);
    const asked = agents.find((agent) => agent.lastJob('shop')?.phase === 'verify')!;
    const job = asked.lastJob('shop');
    await asked.beat({ missingChecks: ['shop'] });
    await until('the job to be sent again on request', () => asked.lastJob('shop') !== job);
    expect(asked.lastJob('shop')?.round).toBe(job?.round);
    expect(await sql.count('result', 'round = $1', [job?.round])).toBe(0);
  } finally {
    await release();
  }
  await until('the vote to be stored', () => sql.count('result', "outcome = 'down' and counted"));
});
