/** A broker and a database that a test kills, pauses and starts again at the same address. */
import { readFileSync } from 'node:fs';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  startNatsServer,
  startPostgres,
  type NatsConfig,
  type RunningServer,
} from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { afterAll } from 'vitest';

/** Starts the server in a folder; port 0 is any free one. */
type Start = (folder: string, port: number) => Promise<RunningServer>;

export class FragileServer {
  readonly #start: Start;
  #folder: string;
  #running: RunningServer;
  #paused: readonly number[] = [];

  private constructor(start: Start, folder: string, running: RunningServer) {
    this.#start = start;
    this.#folder = folder;
    this.#running = running;
  }

  /** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
  static async start(name: string, start: Start): Promise<FragileServer> {
    const made: FragileServer[] = [];
    afterAll(async () => {
      for (const server of made) await server.#end();
    });
    const folder = await emptyFolder(name);
    const server = new FragileServer(start, folder, await start(folder, 0));
    made.push(server);
    return server;
  }

  get url(): string {
    return this.#running.url;
  }

  get pid(): number {
    return this.#running.pid;
  }

  get address(): { readonly host: string; readonly port: number } {
    return { host: '127.0.0.1', port: this.#running.port };
  }

  /** Sends SIGKILL and waits for the exit. */
  async kill(): Promise<void> {
    process.kill(this.#running.pid, 'SIGKILL');
    await this.#running.exited;
  }

  async startAgain(): Promise<void> {
    this.#running = await this.#start(this.#folder, this.#running.port);
  }

  /** Deletes the server's files, including its configuration. */
  async loseData(): Promise<void> {
    await rm(this.#folder, { recursive: true, force: true });
    this.#folder = await emptyFolder('lost');
  }

  /** Suspends the server and its child processes until `resume`. */
  pause(): void {
    const { pid } = this.#running;
    process.kill(pid, 'SIGSTOP');
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
    this.#paused = [pid, ...children.trim().split(/\s+/).filter(Boolean).map(Number)];
    for (const one of this.#paused) send(one, 'SIGSTOP');
    // A suspended server would not see the signal that stops it when the run is interrupted.
    process.once('exit', this.resume);
  }

  readonly resume = (): void => {
    process.off('exit', this.resume);
    for (const pid of this.#paused) send(pid, 'SIGCONT');
    this.#paused = [];
  };

  async #end(): Promise<void> {
    await this.#running.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

/** Ignores processes that have already exited. */
function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}

async function emptyFolder(name: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), `tm-faults-${name}-`));
  await chmod(folder, 0o711); // Under root, PostgreSQL runs as another user, who must be able to traverse the folder.
  return folder;
}

export async function fragileBroker(config: NatsConfig): Promise<FragileServer> {
  const binary = await testNatsBinary();
  return FragileServer.start('nats', (folder, port) =>
    startNatsServer({ binary, directory: folder, port, config, log: () => undefined }),
  );
}

/** Uses production durability, so commits survive a kill. */
export function fragilePostgres(settings: Record<string, string> = {}): Promise<FragileServer> {
  return FragileServer.start('postgres', (folder, port) =>
    startPostgres({ dataDirectory: join(folder, 'server'), port, settings, log: () => undefined }),
  );
}
