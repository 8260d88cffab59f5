/** Starts, supervises and stops real child processes, and finds orphans. */
import { once } from 'node:events';
import { readFile, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TrustMonitorError } from '@trustmonitor/protocol';
import { describe, expect, onTestFinished, test } from 'vitest';
import { terminalOn } from '../../../cli-base/src/output/terminal.ts';
import { readSettings } from '../../../cli-base/src/settings.ts';
import { startChild, stopOrphans, type ChildSpec } from '../../src/stack/child.ts';
import { pathsOf } from '../../../cli-base/src/data-folder/paths.ts';
import { identityOf, isAlive } from '@trustmonitor/locks';
import { processGroup } from '../../src/stack/parts.ts';
import { runStack } from '../../src/stack/runtime.ts';
import { StopRequested } from '../../src/stack/stop-request.ts';
import { supervise, type Backoff } from '../../src/stack/supervise.ts';
import { until } from '../../../cli-base/src/until.ts';
import { CapturedStream, scratchFolder } from '../../../cli/test/support/harness.ts';

const SERVES = "console.log('ready'); setInterval(() => {}, 1000);";
const STUBBORN = `process.on('SIGTERM', () => console.log('no')); ${SERVES}`;
const DIES = "console.error('no database'); process.exit(3);";

const QUICK: Backoff = {
  firstDelayMs: 10,
  longestDelayMs: 20,
  stableAfterMs: 60_000,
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
  async function supervised(script: string, backoff = QUICK, refusedStarts: number[] = []) {
    const spec = await childOf(script);
    const pids: number[] = [];
    const failures: string[] = [];
    const [program, replacements] = [`${spec.script}.program`, [] as (string | null)[]];
    await install(program, 'exit 0');
    let starts = 0;
    const start = async () => {
      if (refusedStarts.includes(++starts)) throw new Error('port taken');
      const child = await startChild(spec);
      return { ...child, program, stop: () => child.stop(120_000) };
    };
    const part = await supervise(start, {
      onStart: (pid) => pids.push(pid),
      onFailure: ({ what, details }, ms) => failures.push([what, ...details, ms].join(' | ')),
      givesUp: () => Promise.resolve(false),
      onReplaced: (_program, fault) => replacements.push(fault),
      backoff,
      pollMs: 20,
    });
    onTestFinished(() => part.stop());
    return { spec, part, pids, failures, program, replacements };
  }

  /** As a package manager does. */
  async function install(program: string, command: string): Promise<void> {
    await writeFile(`${program}.new`, `#!/bin/sh\n${command}\n`, { mode: 0o755 });
    await rename(`${program}.new`, program);
  }

  test('restarts a part whose program was replaced, once the new one runs', async () => {
    const { spec, pids, failures, program, replacements } = await supervised(SERVES);
    await untilLogged(spec, 'ready');
    await rm(program);
    await expect.poll(() => replacements).toEqual(['it was removed']);
    await install(program, 'echo libssl is missing >&2; exit 127');
    await expect.poll(() => replacements.slice(1)).toEqual(['libssl is missing']);
    expect(await isRunning(pids[0]!)).toBe(true);

    await install(program, 'echo 2.0');
    await expect.poll(() => pids).toHaveLength(2);
    expect(await Promise.all(pids.map(isRunning))).toEqual([false, true]);
    expect([replacements.slice(2), failures]).toEqual([[null], []]);
  });

  test('restarts a part that has died, also if a start fails, and reports why', async () => {
    const { spec, part, pids, failures } = await supervised(SERVES, QUICK, [2, 3]);
    await untilLogged(spec, 'ready');
    process.kill(pids[0]!, 'SIGKILL');
    await expect.poll(() => pids).toHaveLength(2);
    expect(failures).toEqual([
      'was ended by SIGKILL | ready | 10',
      'cannot be started | port taken | 20',
      'cannot be started | port taken | 20',
    ]);
    await part.stop();
    expect(await isRunning(pids[1]!)).toBe(false);
  });

  test('can be stopped during the backoff', async () => {
    const patient = { ...QUICK, firstDelayMs: 60_000, longestDelayMs: 60_000 };
    const { part, pids, failures } = await supervised(DIES, patient);
    await expect.poll(() => failures).toHaveLength(1);
    await part.stop();
    expect(pids).toHaveLength(1);
  });
});

describe('a part that keeps dying', () => {
  async function run(isWaitedFor: boolean) {
    const { script } = await childOf(DIES);
    const paths = pathsOf(await scratchFolder());
    const output = new CapturedStream();
    const terminal = terminalOn(output, output, {});
    const settings = readSettings({}, '0', 'trustmonitor');
    let stop = (): void => undefined;
    const ended = runStack(paths, { terminal, settings, exitCode: 0 }, async (runtime) => {
      stop = () => runtime.fail(new StopRequested('SIGTERM') as TrustMonitorError);
      await processGroup('agents', runtime)('agent eu-1', [script], {});
      if (isWaitedFor) await once(runtime.signal, 'abort');
    });
    return { ended, output, paths, stop: () => stop() };
  }

  test('ends a stack that is starting, with its last output', async () => {
    const { ended, paths } = await run(true);
    await expect(ended).rejects.toMatchObject({
      message: expect.stringMatching(/^agent eu-1 ended with exit code 3 .*\n {4}no database$/),
      where: join(paths.logsFolder, 'agent-eu-1.log'),
    });
  });

  test('does not end a stack that runs', async () => {
    const { ended, output, stop } = await run(false);
    await expect.poll(() => output.text).toContain('exit code 3; it is started again in 4s');
    stop();
    await expect(ended).resolves.toBeUndefined();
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
