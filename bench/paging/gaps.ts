/** `npm run bench -- gaps`: the CPU time of the list of paging problems at 10,000 monitors. */
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { GapList } from '../../packages/coordinator/src/notifying/coverage/gap-list.ts';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { Reach } from '../../packages/coordinator/src/platform/teams/index.ts';
import { change, dailyTurns, idle } from '../../packages/coordinator/test/support/gaps.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { invite } from '../../packages/coordinator/test/support/people.ts';
import { SYSTEM, insertAudit } from '../../packages/coordinator/src/platform/store/audit.ts';

const [MONITORS, RULES, ROTATIONS, MEMBERS] = [10_000, 20, 4, 5];
const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const mail = (i: number): string => `p${i}@example.com`;
const hook = (id: string) => ({ id, type: 'webhook', url: 'http://127.0.0.1:1/' });

const network = await testNetwork();

async function seed(): Promise<void> {
  await network.start();
  const { api, sql } = network;
  const people = range(ROTATIONS * MEMBERS);
  for (const i of people) await invite(api, mail(i), { role: 'responder' });
  await change(api, 'POST', '/v1/apply', {
    monitors: [idle('model', { labels: { tier: '0' } })],
    channels: [hook('chat')],
    personalChannels: people.map((i) => ({
      id: `p${i}`,
      person: mail(i),
      by: 'channel',
      channel: hook('own'),
    })),
    rotations: range(ROTATIONS).map((r) =>
      dailyTurns(
        `r${r}`,
        range(MEMBERS).map((i) => mail(r * MEMBERS + i)),
      ),
    ),
    routing: {
      routes: range(RULES).map((i) => ({
        match: { labels: { tier: `${i}` } },
        notify: ['chat', `rotation:r${i % ROTATIONS}`],
        escalate: [{ after: '10m', notify: [`rotation:r${i % ROTATIONS}/next`] }],
      })),
    },
  });
  // Nothing else may use this process's CPU.
  await network.stop();
  await sql.rows(
    `with added as (
       insert into monitor (id, revision, shard) select 'm' || i, 1, 0 from generate_series(2, $1) i)
     insert into monitor_revision (monitor, revision, definition, check_digest, created_at)
     select 'm' || i, 1, definition || jsonb_build_object(
              'id', 'm' || i, 'labels', jsonb_build_object('tier', (i % $2)::text, 'serial', i::text),
              'alerts', case when i % 9 = 0 then '[{"notify": "chat"}]'::jsonb end),
            check_digest, created_at
       from monitor_revision, generate_series(2, $1) i where monitor = 'model'`,
    [MONITORS, RULES],
  );
  await sql.rows('analyze');
}

test('the list costs less than a second after a change, and nothing at rest', async () => {
  await seed();
  const database = await openDatabase({ url: network.config.databaseUrl });
  const list = new GapList(database);
  const readDatabaseMs = async (): Promise<number> => {
    const backends = await network.sql.rows<{ pid: number }>(
      'select pid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()',
    );
    const stats = backends.map(({ pid }) => readFile(`/proc/${pid}/schedstat`, 'utf8'));
    return (await Promise.all(stats)).reduce((ms, line) => ms + parseInt(line) / 1e6, 0);
  };
  async function measure(what: string, times: number, work: () => Promise<unknown>) {
    const [databaseMs, before] = [await readDatabaseMs(), process.cpuUsage()];
    for (let i = 0; i < times; i++) await work();
    const { user, system } = process.cpuUsage(before);
    const spent = [(user + system) / 1_000, (await readDatabaseMs()) - databaseMs];
    const [own = 0, other = 0] = spent.map((ms) => ms / times);
    process.stdout.write(
      `${what}: ${own.toFixed(1)} ms, and ${other.toFixed(1)} ms in PostgreSQL\n`,
    );
    return own + other;
  }
  const ask = () => list.list({ reach: Reach.ALL, seesNames: true }, Date.now());
  const askAfterChange = async () => {
    await insertAudit(database, { actor: SYSTEM, action: 'monitor.updated', subject: 'model' });
    return ask();
  };
  await measure('the first list, with cold code', 1, ask);
  expect(await measure('after a change', 10, askAfterChange)).toBeLessThan(1_000);
  await measure('a request at rest', 100, ask);
  await measure('a look for changes', 100, () => list.find(Date.now()));
  expect(await ask()).toMatchObject([{ kind: 'not_on_call' }]);
  await database.close();
});
