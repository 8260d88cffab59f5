import { TrustMonitorError } from '@trustmonitor/protocol';
import { idleClock } from '@trustmonitor/timeouts';
import { once } from 'node:events';
import { rm, mkdir, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { basename, join, resolve } from 'node:path';
import { ensureWritableFolder, writePrivateFile } from '../folders.ts';
import { stopOrphan } from '../pid-record.ts';
import type { Log, RunningServer } from '../running-server.ts';
import {
  portTaken,
  spawnServer,
  type ServerCommand,
  type ServerProcess,
} from '../server-process.ts';
import { until } from '../until.ts';
import { renderNatsConfig, type NatsConfig } from './config.ts';

const START_LIMIT_MS = 10_000;
const RELOAD_LIMIT_MS = 5_000;
const GREETING_LIMIT_MS = 1_000;
const RANDOM_PORT = -1;

export interface StartNatsOptions {
  /** A path from `findNatsServer`. */
  readonly binary: string;
  /** A dedicated folder for the configuration, log and pid record; created if missing. */
  readonly directory: string;
  /** 0 or omitted for any free port. */
  readonly port?: number | undefined;
  /** Set to accept remote agents; loopback only by default. */
  readonly host?: '0.0.0.0' | '::' | undefined;
  readonly config: NatsConfig;
  readonly log: Log;
}

/** A nats-server; from this machine its `url` is `nats://127.0.0.1:<port>`. */
export interface RunningNats extends RunningServer {
  /**
   * Applies a new configuration and waits until it is active. Clients of removed users
   * are disconnected; the others stay connected.
   *
   * @throws TrustMonitorError `config.invalid`; `nats.unavailable` if the server refuses it.
   */
  readonly reload: (config: NatsConfig) => Promise<void>;
}

/**
 * Starts nats-server and resolves once it accepts clients. First stops any orphaned server
 * that a killed run left in this directory.
 *
 * @throws TrustMonitorError `port.taken`, `data.unwritable`, `config.invalid`,
 *   `stack.running`, or `nats.start_failed` with the end of the server's log.
 */
export async function startNatsServer(options: StartNatsOptions): Promise<RunningNats> {
  const directory = resolve(options.directory);
  const portsFolder = join(directory, 'ports');
  const configFile = join(directory, 'nats.conf');
  const requested = options.port === undefined || options.port === 0 ? RANDOM_PORT : options.port;
  const server: ServerCommand = {
    command: resolve(options.binary),
    args: ['-c', configFile],
    logFile: join(directory, 'nats.log'),
    recordFile: join(directory, 'nats.pid.json'),
    marker: configFile,
    stopSignals: [
      { signal: 'SIGTERM', graceMs: 5_000 },
      { signal: 'SIGKILL', graceMs: 5_000 },
    ],
  };

  const text = renderNatsConfig(options.config, {
    host: options.host,
    port: requested,
    portsFolder,
  });
  await ensureWritableFolder(directory, 0o700);
  await stopOrphan(server, options.log);
  await rm(portsFolder, { recursive: true, force: true });
  await mkdir(portsFolder, { mode: 0o700 });
  await writePrivateFile(configFile, text);

  const child = await spawnServer(server).catch((cause: unknown) => {
    const message = `${options.binary} cannot be run`;
    throw new TrustMonitorError('nats.start_failed', message, { where: options.binary, cause });
  });
  const portsFile = join(portsFolder, `${basename(options.binary)}_${child.pid}.ports`);
  const port = await until(() => acceptingPort(portsFile), {
    withinMs: START_LIMIT_MS,
    clock: idleClock(() => child.pid),
    giveUp: child.gone,
  });
  if (port === undefined) throw await startFailure(child, requested, server.logFile);

  return {
    pid: child.pid,
    program: options.binary,
    port,
    url: `nats://127.0.0.1:${port}`,
    logFile: server.logFile,
    exited: child.exited,
    stop: child.stop,
    async reload(config) {
      await writePrivateFile(
        configFile,
        renderNatsConfig(config, { host: options.host, port, portsFolder }),
      );
      await reload(child);
    },
  };
}

/** The port, once the server has written its ports file and greets on it. */
async function acceptingPort(portsFile: string): Promise<number | undefined> {
  let url: string | undefined;
  try {
    url = (JSON.parse(await readFile(portsFile, 'utf8')) as { nats?: string[] }).nats?.[0];
  } catch {
    return undefined; // Not written yet, or half written.
  }
  const port = url === undefined ? Number.NaN : Number(new URL(url).port);
  return Number.isInteger(port) && (await greets(port)) ? port : undefined;
}

/** Whether the loopback port sends the NATS `INFO` greeting. */
async function greets(port: number): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port });
  try {
    const signal = AbortSignal.timeout(GREETING_LIMIT_MS);
    const [greeting] = (await once(socket, 'data', { signal })) as [Buffer];
    return greeting.subarray(0, 5).toString('latin1') === 'INFO ';
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

async function startFailure(
  child: ServerProcess,
  port: number,
  logFile: string,
): Promise<TrustMonitorError> {
  await child.stop();
  const tail = await child.outputTail();
  if (tail.includes('address already in use')) return portTaken(port, 'nats-server');
  return new TrustMonitorError('nats.start_failed', `nats-server did not start:\n${tail}`, {
    where: logFile,
    hint: `the whole log is in ${logFile}`,
  });
}

/** The server confirms SIGHUP only in its log. */
async function reload(child: ServerProcess): Promise<void> {
  const before = (await child.output()).length;
  child.signal('SIGHUP');
  const outcome = await until(
    async () => {
      const output = await child.output();
      // Shorter if the log was rotated meanwhile.
      const news = output.length < before ? output : output.slice(before);
      return /Reloaded server configuration|Failed to reload.*/.exec(news)?.[0];
    },
    { withinMs: RELOAD_LIMIT_MS, giveUp: child.gone },
  );
  if (outcome === undefined || outcome.startsWith('Failed')) {
    const message = outcome ?? 'nats-server did not confirm that it has reloaded';
    throw new TrustMonitorError('nats.unavailable', message);
  }
}
