/** From a release older than the previous one, as `trustmonitor upgrade` does it: a start that is rolled back, and one that lasts. */
// @module-tag scenario
import { cp, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { COORDINATOR_VERSION } from '../../packages/coordinator/src/platform/store/upgrade.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { COORDINATOR } from '../support/program.ts';
import {
  isBefore,
  NOT_IN_CLONE,
  PREVIOUS,
  releasedProgram,
  sampleNewest,
  VERSIONS,
  type Released,
} from './program.ts';

const REGIONS = ['eu-west', 'us-east'];
const PROGRAM = resolve(COORDINATOR, '../../../..');
const [MAIN, MIGRATIONS] = ['dist/main.js', 'migrations'];

/** Copies of both programs, because the upgrade writes files into them. */
async function install(released: Released) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-trial-'));
  afterAll(() => rm(folder, { recursive: true }));
  await cp(join(released.folder, 'packages'), join(folder, 'before/packages'), { recursive: true });
  await symlink(join(released.folder, 'node_modules'), join(folder, 'before/node_modules'));
  await cp(PROGRAM, join(folder, 'next'), { recursive: true });
  const older = join(folder, 'before/packages/coordinator');
  const { url: databaseUrl } = await createTestDatabase();
  const network = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
    databaseUrl,
    coordinatorScript: join(older, MAIN),
    agentScript: released.agent,
  });
  const sql = new Sql(databaseUrl);
  afterAll(() => sql.close());
  return { network, sql, older, next: join(folder, 'next/packages/coordinator') };
}

/** 0.1.0 has no installed server to upgrade. */
const OLDER = VERSIONS.filter((version) => version !== '0.1.0' && version !== PREVIOUS);

describe.each(sampleNewest(OLDER))('%s', async (version) => {
  const released = await releasedProgram(version);
  const installed = released && (await install(released));

  test.skipIf(because(NOT_IN_CLONE, installed === null))(
    'is waited for, and reads all that was written on trial',
    async () => {
      const { network, sql, older, next } = installed!;
      const mark = join(next, MIGRATIONS, 'on-trial.txt');
      await writeFile(mark, version);
      showLogsOnFailure(network, REGIONS);
      const outages = new Outages(network);
      await using _ = await outages.watch('shop');
      await outages.verdictOf('shop', 'up');

      const starting = network.startReplica(join(next, MAIN));
      const isAsking =
        "datname = current_database() and pid <> pg_backend_pid() and query like '%where version < %'";
      await until('the new coordinator to wait', () => sql.count('pg_stat_activity', isAsking));
      await network.coordinator.end('SIGTERM');
      const onTrial = await starting;
      expect(onTrial.process.log).toContain(`coordinators older than ${PREVIOUS}`);

      // Later releases have written the first of these themselves.
      const tables = ['journal', 'minute_sheet', 'sign_of_life', 'conversion', 'required_version'];
      const countRows = () => Promise.all(tables.map((table) => sql.count(table)));
      const before = await countRows();
      const firstWrittenBy = ['0.6.0', '0.6.0', '0.7.0', '0.7.0', '0.8.0'] as const;
      const own = firstWrittenBy.filter((release) => !isBefore(version, release)).length;
      expect(before.slice(own).filter(Boolean)).toEqual([]);
      const countRefusals = () =>
        sql.count('required_version', 'version = $1', [COORDINATOR_VERSION - 1]);
      expect(await countRefusals()).toBe(0);

      // Longer than the wait before the first rollup.
      const lateAt = new Date(Date.now() + 25_000);
      await until('rounds on trial', () => sql.count('round', 'opened_at > $1', [lateAt]));
      const written = (await onTrial.api.rounds('shop')).data.map(({ id }) => id);
      await onTrial.process.end('SIGTERM');
      expect(await countRows()).toEqual(before);

      await writeFile(
        join(older, MIGRATIONS, 'tolerated.txt'),
        (await readdir(join(next, MIGRATIONS))).join('\n'),
      );
      await network.startCoordinator();
      for (const id of written)
        expect((await network.api.call('GET', `/v1/rounds/${id}`)).status).toBe(200);
      const backAt = new Date();
      await until('a round after the rollback', async () =>
        (await network.api.rounds('shop')).data.some(({ openedAt }) => new Date(openedAt) > backAt),
      );
      await network.coordinator.end('SIGTERM');

      await writeFile(mark, version);
      await writeFile(
        join(older, MAIN),
        `import ${JSON.stringify(pathToFileURL(join(next, MAIN)))};`,
      );
      await network.startCoordinator();
      await rm(mark);
      await until('the journal', async () => (await sql.count('journal')) > before[0]!);
      await until('older releases to be refused', countRefusals);
      await until('a sheet', () => sql.count('minute_sheet'));
      await until('the timelines', () => sql.count('conversion', "name = 'timelines'"));
      expect(await sql.count('timeline', "state = 'legacy'")).toBe(0);
    },
  );
});
