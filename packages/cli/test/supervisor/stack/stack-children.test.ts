/** Starts, supervises and stops real child processes, and finds orphans. */
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TrustMonitorError } from '@trustmonitor/protocol';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { terminalOn } from '../../../src/platform/output/terminal.ts';
import { readSettings } from '../../../src/platform/settings.ts';
import { startChild, stopOrphans, type ChildSpec } from '../../../src/supervisor/stack/child.ts';
import { pathsOf } from '../../../src/platform/data-folder/paths.ts';
import { identityOf, isAlive } from '@trustmonitor/locks';
import { processGroup, runStack } from '../../../src/supervisor/stack/runtime.ts';
import { StopRequested } from '../../../src/supervisor/stack/stop-request.ts';
import { supervise, type RestartPolicy } from '../../../src/supervisor/stack/supervise.ts';
import { until } from '../../../src/platform/until.ts';
import { CapturedStream, scratchFolder } from '../../support/harness.ts';

const SERVES = "console.log('ready'); setInterval(() => {}, 1000);";
const STUBBORN = `process.on('SIGTERM', () => console.log('no')); ${SERVES}`;
const DIES = "console.error('no database'); process.exit(3);";

const QUICK: RestartPolicy = {
  firstDelayMs: 10,
  longestDelayMs: 20,
  stableAfterMs: 60_000,
  earlyExits: 3,
};

async function childOf(script: string): Promise<ChildSpec> {
  const folder = await scratchFolder();
  const file = join(folder, 'child.mjs');
  await writeFile(file, script);
  return {
    name: 'child',
    script: file,
    args: [],
    env: process.env,
    logFile: join(folder, 'logs', 'child.log'),
    recordFile: join(folder, 'run', 'child.json'),
  };
}

async function logOf({ logFile }: ChildSpec): Promise<string> {
  return readFile(logFile, 'utf8').catch(() => '');
}

async function untilLogged(spec: ChildSpec, text: string): Promise<void> {
  const found = await until(async () => ((await logOf(spec)).includes(text) ? true : null), {
    withinMs: 120_000,
  });
  if (found === null) throw new Error(`"${text}" was never logged`);
}

const isRunning = async (pid: number) => (await identityOf(pid)) !== null;

describe('a child', () => {
  test('stops on request, and leaves no record', async () => {
    const spec = await childOf(SERVES);
    const child = await startChild(spec);
    await untilLogged(spec, 'ready');
    expect(JSON.parse(await readFile(spec.recordFile, 'utf8'))).toMatchObject({ pid: child.pid });
    await child.stop(120_000);
    expect(await child.exited).toEqual({ code: null, signal: 'SIGTERM' });
    expect(await isRunning(child.pid)).toBe(false);
    expect(await readdir(join(spec.recordFile, '..'))).toEqual([]);
  });

  test('that ignores SIGTERM is killed after the grace period', async () => {
    const spec = await childOf(STUBBORN);
    const child = await startChild(spec);
    await untilLogged(spec, 'ready');
    await child.stop(300);
    expect(await child.exited).toEqual({ code: null, signal: 'SIGKILL' });
    expect(await logOf(spec)).toContain('no');
  });

  test('reports only the output of its own run', async () => {
    const spec = await childOf(DIES);
    for (let run = 0; run < 2; run++) {
      const child = await startChild(spec);
      expect(await child.exited).toEqual({ code: 3, signal: null });
      expect(await child.logTail()).toEqual(['no database']);
    }
  });
});

describe('supervision', () => {
  async function supervised(script: string, policy = QUICK) {
    const spec = await childOf(script);
    const pids: number[] = [];
    const deaths: string[] = [];
    const givenUp: TrustMonitorError[] = [];
    const child = await supervise(spec, {
      onPid: (pid) => pids.push(pid),
      onExit: (line, logTail) => deaths.push([line, ...logTail].join(' | ')),
      onGivenUp: (error) => givenUp.push(error),
      policy,
    });
    onTestFinished(() => child.stop(1_000));
    return { spec, child, pids, deaths, givenUp };
  }

  test('restarts a child that has died, and reports why', async () => {
    const { spec, child, pids, deaths } = await supervised(SERVES);
    await untilLogged(spec, 'ready');
    process.kill(pids[0]!, 'SIGKILL');
    await vi.waitFor(() => expect(pids).toHaveLength(2), { timeout: 120_000 });
    expect(deaths).toEqual(['child was ended by SIGKILL; it is started again in 0.01s | ready']);
    await child.stop(120_000);
    expect(await isRunning(pids[1]!)).toBe(false);
  });

  test('gives up on a child that keeps dying, and shows its last output', async () => {
    const { pids, deaths, givenUp, spec } = await supervised(DIES);
    await vi.waitFor(() => expect(givenUp).toHaveLength(1), { timeout: 120_000 });
    expect([pids.length, deaths.length]).toEqual([3, 2]);
    expect(givenUp[0]).toMatchObject({
      message: expect.stringMatching(/^child ended with exit code 3 .*\n {4}no database$/),
      where: spec.logFile,
    });
  });

  test('can be stopped during the backoff', async () => {
    const patient = { ...QUICK, firstDelayMs: 60_000, longestDelayMs: 60_000 };
    const { child, pids, deaths } = await supervised(DIES, patient);
    await vi.waitFor(() => expect(deaths).toHaveLength(1), { timeout: 120_000 });
    await child.stop(1_000);
    expect(pids).toHaveLength(1);
  });
});

describe('an orphan of a killed stack', () => {
  test('is stopped before the next start', async () => {
    const spec = await childOf(SERVES);
    const child = await startChild(spec);
    await untilLogged(spec, 'ready');
    const messages: string[] = [];
    await stopOrphans(join(spec.recordFile, '..'), (line) => messages.push(line));
    expect(await isRunning(child.pid)).toBe(false);
    expect(messages).toEqual([
      `stopping child (process ${child.pid}), left behind by a stack that was killed`,
    ]);
  });

  test('is not confused with a process that reused its pid', async () => {
    const folder = await scratchFolder();
    const stranger = { pid: process.pid, birth: 'long ago' };
    await writeFile(join(folder, 'child.json'), JSON.stringify(stranger));
    await writeFile(join(folder, 'other.json'), 'cut sho');
    await stopOrphans(folder, (line) => expect.fail(line));
    expect(await readdir(folder)).toEqual([]);
    expect(await isAlive((await identityOf(process.pid))!)).toBe(true);
  });

  test('does not exist on the first start', async () => {
    await expect(stopOrphans('/nonexistent', () => undefined)).resolves.toBeUndefined();
  });
});

test.each([
  ['a stop request', new StopRequested('SIGTERM'), undefined],
  ['a failure', new Error('no database'), 'Error: no database'],
])('a stack stops its processes after %s', async (_name, reason, outcome) => {
  const spec = await childOf(SERVES);
  const paths = pathsOf(await scratchFolder());
  const output = new CapturedStream();
  const terminal = terminalOn(output, output, {});
  const settings = readSettings({}, '0', 'trustmonitor');
  let pid = 0;
  const running = runStack(paths, { terminal, settings, exitCode: 0 }, async (runtime) => {
    await processGroup('agents', runtime)('agent eu-1', [spec.script], {});
    await untilLogged({ ...spec, logFile: join(paths.logsFolder, 'agent-eu-1.log') }, 'ready');
    pid = runtime.pids.get('agent-eu-1') ?? 0;
    expect(await isRunning(pid)).toBe(true);
    setImmediate(() => runtime.fail(reason as TrustMonitorError));
  });
  expect(await running.catch(String)).toBe(outcome);
  expect(await isRunning(pid)).toBe(false);
  expect(output.text).toContain('agents stopped');
});
