/** Three nats-servers in a cluster, of which the first can lose its routes and keep its clients. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderNatsConfig, type NatsConfig } from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { startFaultProxy, type FaultProxy } from '@trustmonitor/testkit/faults';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll } from 'vitest';

const host = '127.0.0.1';

export interface Cluster {
  /** Where each server takes clients. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** All routes of the first server lead through these. */
  readonly routes: readonly FaultProxy[];
  /** Resolves when the first server has routes to both others. */
  whole(): Promise<unknown>;
}

/** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
export async function startCluster(config: NatsConfig): Promise<Cluster> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-faults-cluster-'));
  const ends: (() => Promise<unknown>)[] = [() => rm(folder, { recursive: true })];
  afterAll(async () => {
    for (const end of ends.toReversed()) await end();
  });
  const draw = async () => ({
    port: await freePort(),
    route: await freePort(),
    http: await freePort(),
  });
  const [first, second, third] = [await draw(), await draw(), await draw()];
  const routes: FaultProxy[] = [];
  for (const { route: port } of [first, second, third])
    routes.push(await startFaultProxy({ host, port }));
  ends.push(() => Promise.all(routes.map((one) => one.close())));
  const [inbound, ...outbound] = routes.map(({ port }) => port);

  async function start(own: typeof first, peers: readonly number[], advertised = own.route) {
    const file = join(folder, `${own.port}.conf`);
    const urls = peers.map((port) => `"nats-route://${host}:${port}"`).join(', ');
    // As in deploy/compose/nats.conf, clients know only the addresses that they were given.
    const cluster = `name: test, listen: "${host}:${own.route}", advertise: "${host}:${advertised}", no_advertise: true`;
    const lines = [
      renderNatsConfig(config, { port: own.port, portsFolder: folder }),
      `server_name: n${own.port}`,
      `http: "${host}:${own.http}"`,
      `cluster { ${cluster}, routes: [${urls}] }`,
    ];
    await writeFile(file, lines.join('\n'));
    const child = spawn(await testNatsBinary(), ['-c', file], { stdio: 'ignore' });
    const exited = once(child, 'exit');
    ends.push(() => (child.kill('SIGKILL'), exited));
    await routed(own, peers.length);
  }

  // The first one last, or it would learn the others' own addresses from them.
  await start(second, []);
  await start(third, [second.route]);
  await start(first, outbound, inbound);
  const addresses = [first, second, third].map(({ port }) => ({ host, port }));
  return { addresses, routes, whole: () => routed(first, 2) };
}

const routed = ({ http }: { readonly http: number }, peers: number) =>
  until(`routes to ${peers} servers`, async () => {
    const answer = await fetch(`http://${host}:${http}/routez`);
    const { routes } = (await answer.json()) as { routes: { remote_id: string }[] };
    return new Set(routes.map((one) => one.remote_id)).size >= peers;
  });
