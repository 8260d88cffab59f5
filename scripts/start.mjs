// `npm start`: installs and builds if needed, then runs `trustmonitor up` with the given arguments.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { bootstrap } from './bootstrap.mjs';
import { buildProgram, PROGRAM } from './build-program.mjs';
import { runMain, withSeconds } from './steps.mjs';

/**
 * Runs the command line and resolves to its exit code. It runs in a new session: on
 * Ctrl-C the terminal and npm both signal us, and it must be signalled once, by us.
 * @param {readonly string[]} args
 * @returns {Promise<number>}
 */
function up(args) {
  const child = spawn(
    process.execPath,
    [join(PROGRAM, 'packages/cli/dist/main.js'), 'up', ...args],
    {
      stdio: 'inherit',
      detached: true,
    },
  );
  let isSignalled = false;
  const tell = (signal) => {
    if (!isSignalled) child.kill(signal);
    isSignalled = true;
  };
  process.on('SIGINT', () => tell('SIGINT'));
  process.on('SIGTERM', () => tell('SIGTERM'));
  process.on('SIGHUP', () => tell('SIGTERM'));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal]));
  });
}

await runMain(async () => {
  await bootstrap();
  // Bundled, it starts in a third of the CPU time, and has an agent that other machines can install.
  await withSeconds('bundling (esbuild)', buildProgram);
  return up(process.argv.slice(2));
});
