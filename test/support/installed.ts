/** A server that `server install` puts below a scratch folder, with agents that have joined it. */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { ApiClient } from './api-client.ts';
import { TestProcess } from './process.ts';
import { CLI } from './program.ts';
import { reapAtExit } from './reaper.ts';

export interface Ran {
  readonly code: unknown;
  /** Standard error, then standard output. */
  readonly said: string;
  readonly stdout: Buffer;
}

export function trustmonitor(args: readonly string[], env = {}, input = ''): Promise<Ran> {
  return new Promise((done) => {
    const options = {
      env: { PATH: process.env['PATH'], ...env },
      encoding: 'buffer',
      maxBuffer: 1 << 28,
    } as const;
    execFile(process.execPath, [CLI, ...args], options, (error, stdout, stderr) => {
      done({ code: error?.code ?? 0, said: stderr.toString() + stdout.toString(), stdout });
    }).stdin?.end(input || undefined);
  });
}

/** Throws with what the command said if it fails. */
export async function succeed(...command: Parameters<typeof trustmonitor>): Promise<Ran> {
  const ran = await trustmonitor(...command);
  if (ran.code !== 0) throw new Error(`${command[0].join(' ')}: ${ran.said}`);
  return ran;
}

/** Each folder in the scratch folder stands for a machine. The server is installed on `first`; without regions, it has its own agent. */
export async function installNetwork(regions: readonly string[], env = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-installed-'));
  reapAtExit(folder);
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  const at = (...names: readonly string[]): string => join(folder, ...names);
  const data = (machine: string, file = ''): string => at(machine, 'var/lib/trustmonitor', file);
  const [http, tls, nats, postgres] = await Promise.all(Array.from({ length: 4 }, freePort));
  const { said } = await succeed(
    [
      ...['server', 'install', '--root', at('first'), '--url', `https://127.0.0.1:${tls}`],
      ...['--postgres-port', `${postgres}`],
      ...(regions.length === 0 ? [] : ['--nats-port', `${nats}`, '--region']),
      ...regions.map((region) => `${region}=provider-${region}`),
    ],
    { TM_HTTP_ADDR: `127.0.0.1:${http}`, TM_NATS_SERVER: await testNatsBinary(), ...env },
  );
  const token = (await readFile(data('first', 'admin.token'), 'utf8')).trim();
  const agents: TestProcess[] = [];
  /** The agent joins the server on `machine`, and asks `canary` whether it has a network. */
  async function enrol(machine: string, region: string, name: string) {
    const invited = await succeed(['agents', 'add', '--region', region, '--data', data(machine)]);
    const line = `${/tmj_\S+/.exec(invited.said)?.[0]}\n`;
    await succeed(['agent', 'join', '--name', name, '--data', at(name)], {}, line);
  }
  function startAgent(name: string, canary: string): void {
    const settings = { TM_ALLOW_TARGETS: '127.0.0.0/8', TM_CANARIES: canary };
    agents.push(new TestProcess(name, CLI, settings, ['agent', '--data', at(name)]));
  }
  async function addAgent(machine: string, region: string, name: string, canary: string) {
    await enrol(machine, region, name);
    startAgent(name, canary);
  }
  const stopAgents = () => Promise.all(agents.splice(0).map((agent) => agent.end('SIGTERM')));
  return {
    at,
    data,
    said,
    api: new ApiClient(`http://127.0.0.1:${http}`, token),
    enrol,
    startAgent,
    addAgent,
    stopAgents,
    async join(canary: string): Promise<void> {
      for (const region of regions) await addAgent('first', region, `${region}-1`, canary);
    },
    async remove(): Promise<void> {
      await stopAgents();
      for (const machine of await readdir(folder)) {
        await trustmonitor(['server', 'stop', '--root', at(machine)]);
      }
      await rm(folder, { recursive: true, force: true });
    },
  };
}
