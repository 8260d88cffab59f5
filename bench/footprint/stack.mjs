// `trustmonitor up` with plain HTTP monitors at default settings, and the service that they check.
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '@trustmonitor/testkit/targets';

export const commandOf = (program) => join(program, 'packages/cli/bin/trustmonitor.js');

/** Calls `use` with a folder that PostgreSQL's user can enter, and a list of things to stop. */
export async function inScratch(use) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-footprint-'));
  await chmod(folder, 0o755);
  const stops = [];
  try {
    return await use(folder, (stop) => stops.unshift(stop));
  } finally {
    for (const stop of stops) await stop();
    await rm(folder, { recursive: true });
  }
}

export async function startTarget(atEnd) {
  const child = fork(join(import.meta.dirname, 'target.mjs'), { execArgv: [] });
  atEnd(() => child.kill());
  const [port] = await once(child, 'message');
  return {
    port,
    urls: (caller, count) =>
      Array.from({ length: count }, (_, i) => `http://127.0.0.1:${port}/${caller}/${i}`),
    /** Requests so far, by caller. */
    async counts() {
      child.send('counts');
      return (await once(child, 'message'))[0];
    },
  };
}

export const readPids = async (data) =>
  JSON.parse(await readFile(join(data, 'stack.json'), 'utf8')).pids;

/** Resolves after the first verdict, with the process ids by name. Writes `monitors.json` in `folder`. */
export async function startUp({ program, folder, flags, urls, settings, canaryPort, env }, atEnd) {
  const [data, file] = [join(folder, 'stack'), join(folder, 'monitors.json')];
  const monitors = urls.map((url, i) => ({ id: `site-${i}`, url, ...settings }));
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const address = `127.0.0.1:${await freePort()}`;
  const args = ['up', ...flags, '--monitors', file, '--data', data, '--http-addr', address];
  const child = spawn(process.execPath, [commandOf(program), ...args], {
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
