import { execFile } from 'node:child_process';

const TIMEOUT_MS = 30_000;
const MAX_ERROR_CHARS = 500;

/** Runs a program. Rejects with its standard error. */
export function run(program: string, args: readonly string[], input = ''): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, { timeout: TIMEOUT_MS }, (error, _stdout, stderr) => {
      if (error === null) resolve();
      else reject(new Error((stderr.trim() || error.message).slice(0, MAX_ERROR_CHARS)));
    });
    // If it exits before reading all input, its exit code gives the reason.
    child.stdin?.on('error', () => undefined).end(input);
  });
}
