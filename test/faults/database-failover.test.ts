/** A whole network on PostgreSQL as providers run it: TLS, PgBouncer in transaction mode, a standby, a failover. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { testNatsBinary } from '@trustmonitor/testkit';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { freePort } from '@trustmonitor/testkit/targets';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { hasPooler, startPair, startPooler } from '../support/standby.ts';
import { sampleLoss } from './support/scale.ts';

const run = promisify(execFile);

/** coordinator-failover.test.ts has the short run's failover behind PgBouncer in which packets are refused. */
const CASES = sampleLoss('dropped');

test.for(CASES)(
  'an incident opens before a failover and resolves after it, with the log intact, and packets %s',
  async (loss, { skip }) => {
    if (!hasPooler()) skip('pgbouncer is not installed');
    const folder = await mkdtemp(join(tmpdir(), 'tm-failover-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await chmod(folder, 0o755);
    const { primary, standby } = await startPair(folder, 'synchronous');
    const pooler = await startPooler(folder);
    const link = await startFaultProxy({ host: '127.0.0.1', port: primary.port });
    onTestFinished(() => link.close());
    await pooler.leadTo({ ...primary, port: link.port, url: link.through(primary.url) });

    const verified = `${pooler.url}?sslmode=verify-full`;
    await (
      await until('PgBouncer', () =>
        openDatabase({ url: `${verified}&sslrootcert=${folder}/ca.pem` }),
      )
    ).close();
    await expect(openDatabase({ url: verified })).rejects.toMatchObject({
      hint: expect.stringContaining('sslrootcert') as string,
    });
    const readOnly = await openDatabase({ url: standby.url });
    await expect(readOnly.query('create table written ()')).rejects.toMatchObject({
      hint: expect.stringContaining('read-only standby') as string,
    });
    await readOnly.close();

    const env = {
      TM_DATA_DIR: join(folder, 'stack'),
      TM_HTTP_ADDR: `127.0.0.1:${await freePort()}`,
      TM_NATS_SERVER: await testNatsBinary(),
      DATABASE_URL: `${pooler.url}?sslmode=require`,
    };
    const stack = new TestProcess('up', CLI, env, ['up']);
    onTestFinished(async () => {
      await stack.end('SIGINT');
    });
    const says = (command: string, expected: RegExp) =>
      until(
        `${command} to say ${expected}`,
        async () => {
          const { stdout, stderr } = await run(process.execPath, [CLI, ...command.split(' ')], {
            env,
          });
          return expected.exec(stdout + stderr);
        },
        undefined,
        2_000,
      );
    await says('monitors', /demo-shop.* up/);
    await says('demo break', /503/);
    await says('incidents', /demo-shop +open/);

    // An immediate shutdown simulates a crash. The pooler then briefly points to a read-only server.
    link.down(loss);
    process.kill(primary.pid, 'SIGQUIT');
    await primary.exited;
    await pooler.leadTo(standby);
    await says('demo restore', /demo/);
    const admin = new pg.Client(standby.url);
    await admin.connect();
    await until(
      'the coordinator on the standby',
      async () =>
        (
          await admin.query<object>(
            "select from pg_stat_activity where application_name = 'trustmonitor-coordinator'",
          )
        ).rows[0],
    );
    await admin.query('select pg_promote()').finally(() => admin.end());

    const { input: incidents } = await says('incidents', /demo-shop +resolved/);
    expect(incidents.match(/demo-shop/g)).toHaveLength(1);
    await says(`log audit --root ${env.TM_DATA_DIR}/root.json`, /PASSED/);
    expect(stack.log).not.toContain('started again');
  },
);
