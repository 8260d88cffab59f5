import { execFile } from 'node:child_process';
import { tm, type Ran } from '../../../packages/cli/test/support/harness.ts';
import { isLongRun } from '../../support/long-run.ts';
import { CLI } from '../../support/program.ts';

/** Runs a command of the bundled program. */
export function runProgram(args: readonly string[], env = {}): Promise<Ran> {
  const options = { env: { PATH: process.env['PATH'], ...env } };
  return new Promise((done) => {
    execFile(process.execPath, [CLI, ...args], options, (error, stdout, stderr) => {
      done({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
    });
  });
}

/**
 * The gate runs the command in this process, because loading those for keys, agents and the log takes most of their time.
 * The soak runs the program. Not for a command that starts a process, or needs a shifted clock.
 */
export const runQuickly = (args: readonly string[], env = {}): Promise<Ran> =>
  isLongRun ? runProgram(args, env) : tm(args, { env });
