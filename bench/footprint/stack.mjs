// `trustmonitor up` with HTTP monitors, and the sites that they check.
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '@trustmonitor/testkit/targets';
import { DOMAIN, FLEETS, makeIssuer, typeOf } from '../fleets.mjs';
import { startFront } from './front.mjs';

export const commandOf = (program) => join(program, 'packages/cli/bin/trustmonitor.js');

/** Calls `use` with a folder that PostgreSQL's user can enter, and a list of things to stop. */
export async function inScratch(use) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-footprint-'));
  await chmod(folder, 0o755);
  const stops = [];
  let ending;
  async function end() {
    while (stops.length > 0) await stops.shift()();
    await rm(folder, { recursive: true });
  }
  // A mounted disk would outlast this process.
  const interrupt = () => void (ending ??= end()).finally(() => process.exit(130));
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await use(folder, (stop) => stops.unshift(stop));
  } finally {
    await (ending ??= end());
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}

export async function startTarget(atEnd, fleet = 'plain', sites = 1, nameServer, names = sites) {
  const child = fork(join(import.meta.dirname, 'target.mjs'), [fleet], { execArgv: [] });
  atEnd(() => child.kill());
  const [port] = await once(child, 'message');
  const hosts = Array.from({ length: sites }, (_, site) => `site-${site % names}.${DOMAIN}`);
  const front =
    FLEETS[fleet].scheme === 'https' ? await startFront([...new Set(hosts)], port, atEnd) : null;
  const originOf = (site) =>
    front ? `https://${hosts[site]}:${front.port}` : `http://127.0.0.1:${port}`;
  const urlOf = (caller, site) =>
    ({
      http: `${originOf(site)}/${caller}/${site}`,
      tcp: `tcp://127.0.0.1:${port}`,
      dns: `dns://${nameServer}/${hosts[site]}`,
      icmp: 'icmp://127.0.0.1',
    })[typeOf(FLEETS[fleet], site)];
  return {
    port,
    ca: (front ?? makeIssuer()).ca,
    urls: (caller, count) => Array.from({ length: count }, (_, site) => urlOf(caller, site)),
    /** Probes so far, by caller. */
    async counts() {
      const headers = { connection: 'close' };
      return (await fetch(`http://127.0.0.1:${port}/counts`, { headers })).json();
    },
  };
}

/** `tcp://HOST:PORT`, `dns://SERVER/NAME` and `icmp://HOST` stand for checks of those types. */
function checkOf(url) {
  const { protocol, hostname: host, port, pathname } = new URL(url);
  if (protocol === 'tcp:') return { type: 'tcp', host, port: Number(port) };
  if (protocol === 'dns:') return { type: 'dns', host: pathname.slice(1), dns: { server: host } };
  return protocol === 'icmp:' ? { type: 'icmp', host } : { url };
}

export const readPids = async (data) =>
  JSON.parse(await readFile(join(data, 'stack.json'), 'utf8')).pids;

/** Resolves after the first verdict, with the process ids by name. Writes `monitors.json` in `folder`. */
export async function startUp(options, atEnd) {
  const { program, folder, flags, urls, settings, canaryPort, env, wrapper = [] } = options;
  const [data, file] = [join(folder, 'stack'), join(folder, 'monitors.json')];
  const monitors = urls.map((url, i) => ({ id: `site-${i}`, ...checkOf(url), ...settings }));
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const address = `127.0.0.1:${await freePort()}`;
  const applied = monitors.length > 0 ? ['--monitors', file] : [];
  const args = ['up', ...flags, ...applied, '--data', data, '--http-addr', address];
  const [command, ...rest] = [...wrapper, process.execPath, commandOf(program), ...args];
  const child = spawn(command, rest, {
    env: { ...process.env, ...env, TM_CANARIES: `tcp://127.0.0.1:${canaryPort}` },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (text) => (output += text));
  const exited = once(child, 'exit');
  atEnd(() => child.kill() && exited);
  while (!/✓ first verdict/.test(output)) {
    if ((child.exitCode ?? child.signalCode) !== null) throw new Error(`up failed:\n${output}`);
    await pause(200);
  }
  const pids = await readPids(data);
  // Parts that share a process are listed once, under all their names.
  const namesOf = (pid) => Object.keys(pids).filter((name) => pids[name] === pid);
  const processes = Object.values(pids).map((pid) => [namesOf(pid).join(', '), pid]);
  return { data, address, pids: Object.fromEntries(processes) };
}
