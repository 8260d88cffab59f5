/** Entry points of our processes. The build replaces each `import.meta.resolve` by the module's place in the program. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';

export const coordinatorScript = (): string =>
  fileURLToPath(import.meta.resolve('../../../coordinator/src/main.ts'));

export const agentScript = (): string =>
  fileURLToPath(import.meta.resolve('../../../agent/src/main.ts'));

export const commandScript = (): string =>
  fileURLToPath(import.meta.resolve('../../../cli/src/main.ts'));

/** Like `commandScript`, but it loads only the code that the command uses. */
export const launcherScript = (): string =>
  fileURLToPath(import.meta.resolve('../../../cli/bin/trustmonitor.js'));

export const demoTargetScript = (): string =>
  fileURLToPath(import.meta.resolve('../demo-target/main.ts'));

export const choresScript = (): string => fileURLToPath(import.meta.resolve('../chores/main.ts'));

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
