/** Two coordinators and three agents on a primary with an asynchronous standby. All end with the running test. */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { startNatsServer, type RunningPostgres } from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { onTestFailed, onTestFinished } from 'vitest';
import { Sql } from '../../../packages/coordinator/test/support/database.ts';
import { launchNetwork } from '../../support/launch.ts';
import { CLI } from '../../support/program.ts';
import { startPair, startPooler } from '../../support/standby.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

export type FailoverWorld = Awaited<ReturnType<typeof startFailoverWorld>>;

export async function startFailoverWorld(isPooled: boolean) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-failover-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  const { primary, standby, replication } = await startPair(folder, 'asynchronous');
  const address = await (isPooled ? startPooled(folder, primary) : startProxied(primary));
  const onStandby = new Sql(standby.url);
  onTestFinished(() => onStandby.close());
  const network = await launchNetwork(
    {
      members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
      databaseUrl: address.url,
      broker: async (config) => {
        const [binary, directory] = [await testNatsBinary(), join(folder, 'nats')];
        const nats = await startNatsServer({ binary, directory, config, log: () => undefined });
        onTestFinished(() => nats.stop());
        return nats;
      },
    },
    (end) => onTestFinished(end),
  );
  onTestFailed(() => {
    process.stderr.write([...network.running.values()].map(({ log }) => log).join('\n'));
  });
  await network.startReplica();
  return {
    network,
    onStandby,
    stopReplication: () => replication.down(),
    /** An immediate shutdown is a crash. The address then leads to the standby, which is still read-only. */
    async losePrimary(): Promise<void> {
      process.kill(primary.pid, 'SIGQUIT');
      await primary.exited;
      await address.leadTo(standby);
    },
    promote: () => onStandby.rows('select pg_promote()'),
    /** Runs a command, and returns its output. Rejects if it fails. */
    async run(...args: string[]): Promise<string> {
      const { stdout, stderr } = await promisify(execFile)(
        process.execPath,
        [CLI, ...args, '--url', network.api.url, '--token-file', network.adminTokenFile],
        { env: { TM_DATA_DIR: dirname(network.rootFile) } },
      ).catch((cause: unknown) => {
        throw new Error(`${args.join(' ')} failed: ${(cause as { stdout: string }).stdout}`, {
          cause,
        });
      });
      return stdout + stderr;
    },
  };
}

interface Address {
  readonly url: string;
  readonly leadTo: (server: RunningPostgres) => Promise<void> | void;
}

async function startProxied(primary: RunningPostgres): Promise<Address> {
  const target = { host: '127.0.0.1', port: primary.port };
  const proxy = await startFaultProxy(target);
  onTestFinished(() => proxy.close());
  return {
    url: proxy.through(primary.url),
    leadTo: ({ port }: RunningPostgres): void => void (target.port = port),
  };
}

async function startPooled(folder: string, primary: RunningPostgres): Promise<Address> {
  const { url, leadTo } = await startPooler(folder);
  await leadTo(primary);
  const sql = new Sql(`${url}?sslmode=no-verify`);
  await until('PgBouncer', () => sql.rows('select')).finally(() => sql.close());
  return { url: `${url}?sslmode=require`, leadTo };
}
