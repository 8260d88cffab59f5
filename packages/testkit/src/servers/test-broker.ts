import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNatsServer, type NatsConfig, type RunningNats } from '@trustmonitor/servers';
import { until } from '../until.ts';
import { testNatsBinary } from './test-nats.ts';

/** A nats-server that a test can kill and restart on the same port. */
export interface TestBroker {
  readonly url: string;
  /** SIGKILL; resolves when the process is gone. */
  kill(): Promise<void>;
  /** Restarts it with the same port and its latest configuration. */
  restart(): Promise<void>;
  reload(config: NatsConfig): Promise<void>;
  stop(): Promise<void>;
}

/** The caller stops it. */
export async function startTestBroker(config: NatsConfig): Promise<TestBroker> {
  const binary = await testNatsBinary();
  const directory = await mkdtemp(join(tmpdir(), 'tm-broker-'));
  let configured = config;
  const start = (port: number): Promise<RunningNats> =>
    startNatsServer({ binary, directory, port, config: configured, log: () => undefined });
  let server = await start(0);
  const { url, port } = server;
  return {
    url,
    async kill() {
      process.kill(server.pid, 'SIGKILL');
      await server.exited;
    },
    async restart() {
      // A reconnecting client can briefly hold the port: on loopback, a connection to a free ephemeral
      // port may connect to itself.
      server = await until('the port to be free', () => start(port), 120_000, 200);
    },
    async reload(next) {
      configured = next;
      await server.reload(next);
    },
    async stop() {
      await server.stop();
      await rm(directory, { recursive: true, force: true });
    },
  };
}
