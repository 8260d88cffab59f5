/** The previous release must find exact states after a crash of this release, and beside it. */
// @module-tag scenario
// @module-tag soak
import { uuid7Time } from '@trustmonitor/protocol';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';
import { installOlder } from './install-older.ts';

const REGIONS = ['eu-west', 'us-east'];
const HOLD_MS = 4_000;

const released = releasedProgram();
const { url: databaseUrl } = await createTestDatabase();
const members = REGIONS.map((region) => ({ region, group: `provider-${region}` }));
const network = released && (await startNetwork({ members, databaseUrl }));

test.skipIf(because(NOT_BUILT, network === null))(
  'the previous release ends the uptime of a crashed coordinator exactly, and then runs beside it',
  async () => {
    showLogsOnFailure(network!, REGIONS);
    const sql = new Sql(databaseUrl);
    onTestFinished(() => sql.close());
    const script = await installOlder(released!);
    // Agents would repeat a GET without the server, and their rounds would fill the gap.
    const settings = { interval: '2s', timeout: '2s', http: { method: 'POST' } };
    await using _ = await new Outages(network!).watch('shop', settings);
    const isBehind = `monitor = 'shop' and steady_round = cohort_round and stands_until < now()
      and exists (select from sign_of_life l
                   where l.cohort = monitor_state.cohort and to_timestamp(expires_ms / 1000) > now())`;
    await until('a stored verdict that has expired', () => sql.count('monitor_state', isBehind));
    await network!.coordinator.end('SIGKILL');
    const killedAt = new Date();
    await until('the last verdict to expire', () => Date.now() > killedAt.getTime() + HOLD_MS);

    const older = await network!.startReplica(script);
    const roundsAfter = async (at: Date, api = older.api) =>
      (await api.rounds('shop')).data.filter(({ openedAt }) => new Date(openedAt) > at).length;
    await until('a round of the previous release', () => roundsAfter(killedAt));
    const { data } = await older.api.rounds('shop');
    const last = data.find(({ openedAt }) => new Date(openedAt) <= killedAt)!;
    const gaps = await sql.rows<{ at_ms: string }>(
      "select at_ms from timeline where monitor = 'shop' and state = 'unwatched'",
    );
    expect(gaps.map((gap) => Number(gap.at_ms))).toContain(uuid7Time(last.id) + HOLD_MS);

    await network!.startCoordinator();
    // From here on this release decides, and the previous one only reads.
    older.process.signal('SIGSTOP');
    try {
      const since = new Date();
      await until('steady rounds', async () => (await roundsAfter(since, network!.api)) >= 5);
      await until('a stored verdict that has expired again', () =>
        sql.count('monitor_state', isBehind),
      );
    } finally {
      older.process.signal('SIGCONT');
    }
    const [newest] = (await network!.api.rounds('shop')).data;
    const { lastRoundAt } = await older.api.monitor('shop');
    expect(Date.parse(lastRoundAt!)).toBeGreaterThanOrEqual(Date.parse(newest!.closedAt));
  },
);
