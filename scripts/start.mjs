// `npm start`: installs and builds if needed, then runs `trustmonitor up` with the given arguments.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';

const CLI = '../dist/program/packages/cli/dist/main.js';

/**
 * Runs a script, passes on the first signal, and resolves to its exit code.
 * @param {string} script relative to this file
 * @param {readonly string[]} args
 * @param {{ detached: boolean }} options
 * @returns {Promise<number>}
 */
function run(script, args, { detached }) {
  const path = fileURLToPath(new URL(script, import.meta.url));
  const child = spawn(process.execPath, [path, ...args], { stdio: 'inherit', detached });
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

// The bundlers keep hundreds of megabytes until their process ends, and this one lasts as long as the stack.
process.exitCode = await run('./build-for-start.mjs', [], { detached: false });
if (process.exitCode === 0) {
  // In a new session: on Ctrl-C the terminal and npm both signal us, and it must be signalled once, by us.
  process.exitCode = await run(CLI, ['up', ...process.argv.slice(2)], { detached: true });
}
