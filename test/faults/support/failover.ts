/** Coordinators and three agents on a primary with an asynchronous standby. All end with the running test. */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { JobStatus } from '@trustmonitor/protocol';
import { startNatsServer, type RunningPostgres } from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { startFaultProxy, type Loss } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { onTestFailed, onTestFinished } from 'vitest';
import { Sql } from '../../../packages/coordinator/test/support/database.ts';
import { launchNetwork } from '../../support/launch.ts';
import { CLI } from '../../support/program.ts';
import { startPair, startPooler } from '../../support/standby.ts';
import { promisedMs } from './scale.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

export type FailoverWorld = Awaited<ReturnType<typeof startFailoverWorld>>;

interface Options {
  /** How coordinators find the primary: by an address that moves, by a list of hosts, or through PgBouncer. */
  readonly way: 'address' | 'hosts' | 'pooler';
  /** What becomes of the packets to the lost primary. */
  readonly loss: Loss;
  readonly coordinators?: number;
}

export async function startFailoverWorld({ way, loss, coordinators = 2 }: Options) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-failover-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  const { primary, standby, replication } = await startPair(folder, 'asynchronous');
  const target = { host: '127.0.0.1', port: primary.port };
  const link = await startFaultProxy(target);
  onTestFinished(() => link.close());
  const linked = { ...primary, port: link.port, url: link.through(primary.url) };
  const moveAddress = (): void => {
    target.port = standby.port;
    link.up();
  };
  const address = {
    address: () => ({ url: linked.url, leadToStandby: moveAddress }),
    hosts: () => ({ url: listBoth(linked, standby), leadToStandby: () => undefined }),
    pooler: () => startPooled(folder, linked, standby),
  };
  const { url: databaseUrl, leadToStandby } = await address[way]();
  const onStandby = new Sql(standby.url);
  onTestFinished(() => onStandby.close());
  const network = await launchNetwork(
    {
      members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
      databaseUrl,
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
  const apis = [network.api];
  while (apis.length < coordinators) apis.push((await network.startReplica()).api);
  return {
    network,
    apis,
    onStandby,
    stopReplication: () => replication.down(),
    /** An immediate shutdown is a crash. The way then leads to the standby, which is still read-only. */
    async losePrimary(): Promise<void> {
      if (loss === 'dropped') link.down(loss);
      process.kill(primary.pid, 'SIGQUIT');
      await primary.exited;
      await leadToStandby();
    },
    /** `meanwhile` follows the promotion. */
    async promoteAndReload(meanwhile?: () => Promise<unknown>): Promise<void> {
      const before = await onStandby.rows<{ id: string }>('select id from coordinator');
      await onStandby.rows('select pg_promote()');
      await meanwhile?.();
      const countNew = () =>
        onStandby.count('coordinator', 'id <> all($1)', [before.map(({ id }) => id)]);
      await until(
        'all coordinators to reload',
        async () => (await countNew()) >= coordinators,
        promisedMs(90_000),
      );
    },
    /** Twice, because a run may have begun earlier. */
    async alertsCopied(): Promise<void> {
      for (const _ of [1, 2]) {
        const since = new Date().toISOString();
        for (const api of apis) {
          await until('a copy of the alerts', async () => {
            const { body } = await api.call<{ jobs: JobStatus[] }>('GET', '/v1/system');
            const job = body.jobs.find(({ name }) => name === 'copy-alerts-to-memory');
            return (job?.lastSuccessAt ?? '') > since;
          });
        }
      }
    },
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

function listBoth(primary: RunningPostgres, standby: RunningPostgres): string {
  const { host } = new URL(primary.url);
  const url = primary.url.replace(host, `${host},${new URL(standby.url).host}`);
  return `${url}${url.includes('?') ? '&' : '?'}target_session_attrs=read-write`;
}

async function startPooled(folder: string, primary: RunningPostgres, standby: RunningPostgres) {
  const { url, leadTo } = await startPooler(folder);
  await leadTo(primary);
  const sql = new Sql(`${url}?sslmode=no-verify`);
  await until('PgBouncer', () => sql.rows('select')).finally(() => sql.close());
  return { url: `${url}?sslmode=require`, leadToStandby: () => leadTo(standby) };
}
