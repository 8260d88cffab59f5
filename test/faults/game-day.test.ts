/** The exercises of deploy/game-day, on the stack that `npm start` runs. */
// @module-tag scenario
// @module-tag soak
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest';
import { startStack, type Stack } from '../support/stack.ts';

const EXERCISES = resolve(import.meta.dirname, '../../deploy/game-day');
let stack: Stack;
const data = () => stack.at('stack');

const plugins = await mkdtemp(join(tmpdir(), 'tm-game-day-plugins-'));
const manual = await readFile(resolve(EXERCISES, '../../docs/plugins.md'), 'utf8');
/** The entry, the script and the monitor of the recipe for node_exporter. */
const [entry = '', script = '', hostMonitor = ''] = Array.from(
  manual.slice(manual.indexOf('## Hosts with')).matchAll(/^```\w+\n([^]*?)^```$/gm),
  ([, text]) => text,
);

beforeAll(async () => {
  const TM_PLUGINS_FILE = join(plugins, 'plugins.yaml');
  const node = entry.replace('/usr/local/lib/trustmonitor', plugins).replaceAll(/^/gm, '  ');
  await writeFile(TM_PLUGINS_FILE, `plugins:\n${node}`);
  await writeFile(join(plugins, 'check_node'), script, { mode: 0o755 });
  stack = await startStack('game-day', undefined, { TM_PLUGINS_FILE });
});
afterAll(async () => {
  await stack.end();
  await rm(plugins, { recursive: true });
});

function start(exercise: string, ...args: readonly string[]) {
  const script = join(EXERCISES, `${exercise}.mjs`);
  // A machine that is busy with other tests gets more time.
  const child = spawn(process.execPath, [script, '--data', data(), '--patience', '3', ...args]);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (said += text));
  }
  const ended = once(child, 'exit').then(([code]) => ({ code: code as number | null, said }));
  return { child, ended, said: () => said };
}

async function run(exercise: string, ...args: readonly string[]) {
  onTestFailed(() => void process.stderr.write(stack.process.log));
  return start(exercise, ...args).ended;
}

/** The process state from proc(5); `T` means stopped. */
async function stateOf(name: string): Promise<string> {
  const { pids } = JSON.parse(await readFile(join(data(), 'stack.json'), 'utf8')) as {
    pids: Record<string, number>;
  };
  const stat = await readFile(`/proc/${pids[name] ?? 0}/stat`, 'latin1');
  return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
}

test('a region is lost, and comes back', async () => {
  const { code, said } = await run('region-loss', '--region', 'us-east', '--brief');
  expect([code, said]).toEqual([0, expect.stringContaining('PASSED')]);
  expect(said).toMatch(/seen after .* the other regions agree, and an incident opens/);
});

test('the broker is lost, and comes back', async () => {
  const { code, said } = await run('broker-loss');
  expect([code, said]).toEqual([0, expect.stringContaining('PASSED')]);
  expect(said).toMatch(/seen after .* broker\.away is open/);
});

test('the gate reports a failed deployment', async () => {
  const { code, said } = await run('deployment-failure');
  expect([code, said]).toEqual([0, expect.stringContaining('PASSED')]);
  expect(said).toMatch(/holds .* counts as a failed deployment/);
  expect(said).not.toContain('NOT RESTORED');
});

test('a saturated host raises the warnings of the manual’s example', async () => {
  const { code, said } = await run('host-saturation');
  expect([code, said]).toEqual([0, expect.stringContaining('PASSED')]);
  const lines = hostMonitor.match(/json\(.*?\) < \d+/g) ?? [];
  expect(lines.map((line) => said.includes(line))).toEqual([true, true, true]);
});

test('a target is slow for one region, then for all', async () => {
  const { code, said } = await run('latency', '--region', 'us-east');
  expect([code, said]).toEqual([0, expect.stringContaining('PASSED')]);
  expect(said).toMatch(/holds .* no round was down[^]*seen after .* an incident opens/);
});

test.skipIf(because('needs Linux', process.platform !== 'linux'))(
  'an interrupted exercise restores what it broke',
  async () => {
    const { child, ended, said } = start('broker-loss');
    await until('nats-server to be paused', async () =>
      (await stateOf('nats')) === 'T' ? true : null,
    );
    child.kill('SIGTERM');
    await until('it to say so', () => (said().includes('SIGTERM: restoring') ? true : null));
    // A second signal must not interrupt the cleanup.
    child.kill('SIGTERM');
    expect((await ended).code).toBe(143);
    expect(said()).toContain('restored: pause nats');
    expect(await stateOf('nats')).not.toBe('T');
  },
);

test('an exercise fails if its effect is not observed, and explains why it cannot start', async () => {
  const nothing = ['--break', 'true', '--restore', 'true', '--patience', '0.01'];
  const blind = await run('broker-loss', ...nothing);
  expect([blind.code, blind.said]).toEqual([1, expect.stringContaining('FAILED: not seen within')]);
  const nowhere = await run('region-loss', '--data', stack.at('nowhere'));
  expect([nowhere.code, nowhere.said]).toEqual([2, expect.stringContaining('no stack runs in')]);
  const unnamed = await run('deployment-failure', '--break', 'true', '--mend', 'true');
  expect([unnamed.code, unnamed.said]).toEqual([2, expect.stringContaining('pass --monitor')]);
  const halfway = await run('latency', '--break', 'true');
  expect([halfway.code, halfway.said]).toEqual([2, expect.stringContaining('go together')]);
});
