/** Entry points of our processes: `main.js` beside each package's exports. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';

export const coordinatorScript = (): string =>
  mainBeside(import.meta.resolve('@trustmonitor/coordinator'));

export const agentScript = (): string => mainBeside(import.meta.resolve('@trustmonitor/agent'));

export const commandScript = (): string =>
  mainBeside(new URL('../../../cli/dist/', import.meta.url).href);

export const demoTargetScript = (): string =>
  mainBeside(new URL('../demo-target/', import.meta.url).href);

export const choresScript = (): string => mainBeside(new URL('../chores/', import.meta.url).href);

function mainBeside(url: string): string {
  return fileURLToPath(new URL('main.js', url));
}

const FORWARDED_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;

/**
 * Replaces this process, so that none stays only to wait. On Windows, it resolves when a child process exits.
 * Throws `internal` if that cannot be started.
 */
export function runScript(
  script: string,
  env: NodeJS.ProcessEnv,
  args: readonly string[] = [],
): Promise<ExitCode> {
  if (process.platform !== 'win32')
    process.execve?.(process.execPath, [process.execPath, script, ...args], env);
  const child = spawn(process.execPath, [script, ...args], { env, stdio: 'inherit' });
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  for (const signal of FORWARDED_SIGNALS) process.on(signal, forward);
  return new Promise<ExitCode>((resolve, reject) => {
    child.once('error', (cause) => {
      reject(
        new TrustMonitorError('internal', `${script} cannot be run`, { where: script, cause }),
      );
    });
    child.once('exit', (code) => resolve(exitCodeOf(code)));
  }).finally(() => {
    for (const signal of FORWARDED_SIGNALS) process.off(signal, forward);
  });
}

function exitCodeOf(code: number | null): ExitCode {
  if (code === EXIT.ok) return EXIT.ok;
  return code === EXIT.usage ? EXIT.usage : EXIT.failed;
}
