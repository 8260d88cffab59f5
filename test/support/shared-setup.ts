/** One network for all non-disruptive end-to-end tests, started on first use. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import pg from 'pg';
import type { TestProject } from 'vitest/node';
import type { Network } from './launch.ts';
import type { SharedAddress } from './shared.ts';

const CACHE = resolve(import.meta.dirname, '../../.cache');
const REGIONS = ['ap-south', 'eu-west', 'us-east'];

/** Stop an unused network after this long, when idling has cost as much as a restart. */
const IDLE_MS = 60_000;

interface Started {
  readonly network: Promise<Network>;
  readonly undo: (() => Promise<void>)[];
}

export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  let started: Started | undefined;
  let users = 0;
  let idle: NodeJS.Timeout | undefined;
  const end = async (): Promise<void> => {
    clearTimeout(idle);
    const ended = started;
    started = undefined;
    if (ended !== undefined) await stop(ended);
  };
  const answer = async (path: string | undefined, response: ServerResponse): Promise<void> => {
    if (path === '/done') {
      users -= 1;
      if (users === 0) idle = setTimeout(() => void end(), IDLE_MS);
      response.end();
      return;
    }
    if (path === '/') {
      users += 1;
      clearTimeout(idle);
    }
    // The test database server is running by the time a test asks for the network.
    started ??= start(project.getProvidedContext().testPostgres);
    const network = await started.network;
    response.end(path === '/logs' ? logsOf(network) : JSON.stringify(addressOf(network)));
  };
  const server = createServer((request, response) => {
    answer(request.url, response).catch((error: unknown) => {
      response.writeHead(500).end(error instanceof Error ? error.stack : String(error));
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  project.provide('sharedNetwork', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return async () => {
    server.closeAllConnections();
    server.close();
    await end();
  };
}

async function stop({ network, undo }: Started): Promise<void> {
  // Use SIGKILL: at the end of the run the database is gone, so a clean shutdown would fail.
  const running = (await network.catch(() => undefined))?.running;
  for (const child of running?.values() ?? []) await child.end('SIGKILL');
  for (const step of undo.toReversed()) await step();
}

const logsOf = ({ running }: Network): string =>
  [...running.values()].map(({ log }) => log).join('\n');

const addressOf = ({ api, rootFile, adminTokenFile, databaseUrl }: Network): SharedAddress => ({
  url: api.url,
  token: api.token,
  rootFile,
  adminTokenFile,
  databaseUrl,
});

interface Server {
  readonly url: string;
  readonly runId: string;
}

function start(server: Server): Started {
  const undo: Started['undo'] = [];
  return { network: launch(server, undo), undo };
}

async function launch({ url, runId }: Server, undo: Started['undo']): Promise<Network> {
  // Loaded lazily.
  const { findNatsServer, startNatsServer } = await import('@trustmonitor/servers');
  const { launchNetwork } = await import('./launch.ts');
  const quiet = { log: () => undefined };
  const network = await launchNetwork(
    {
      members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
      databaseUrl: await emptyDatabase(url, `${runId}_shared_${Date.now().toString(36)}`),
      async broker(config) {
        const binary = await findNatsServer({ env: process.env, cacheDir: CACHE, ...quiet });
        const directory = await mkdtemp(join(tmpdir(), 'tm-shared-nats-'));
        undo.push(() => rm(directory, { recursive: true, force: true }));
        const server = await startNatsServer({ binary: binary.path, directory, config, ...quiet });
        undo.push(server.stop);
        return server;
      },
    },
    (end) => undo.push(end),
  );
  // Grouped notifications are sent within a second.
  await network.api.call('PUT', '/v1/routing', { groupInterval: '1s' });
  return network;
}

/** Dropped with the run's other databases. */
async function emptyDatabase(server: string, name: string): Promise<string> {
  const client = new pg.Client({ connectionString: server });
  await client.connect();
  await client.query(`CREATE DATABASE ${name} TEMPLATE template0`).finally(() => client.end());
  return Object.assign(new URL(server), { pathname: `/${name}` }).href;
}
