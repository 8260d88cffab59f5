// Runs the tools behind a step quietly and shows the step as one line with its seconds.
// Built-ins only: this runs before anything is installed.
import { spawn, spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { clearInterval, setInterval } from 'node:timers';
import { fileURLToPath } from 'node:url';

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));

/** For `NODE_COMPILE_CACHE`: Node.js keeps each source there without its types, and compiled. */
export const COMPILE_CACHE = join(ROOT, 'node_modules/.cache/node');

export const IS_CI = !['', '0', 'false'].includes(process.env.CI ?? '');

const TICK_MS = 1_000;
const CLEAR_LINE = '\r\u001b[K';

/** An expected failure, reported by its message without a stack trace. */
export class StepFailed extends Error {}

/**
 * Runs a command in the repository's root and captures its output.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {Promise<{ ok: boolean, output: string, signal?: string | null }>}
 */
export function runQuietly(command, args, env = process.env) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { cwd: ROOT, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const keep = (chunk) => (output += chunk);
    child.stdout.setEncoding('utf8').on('data', keep);
    child.stderr.setEncoding('utf8').on('data', keep);
    child.once('error', (error) => resolve({ ok: false, output: `${output}${error.message}\n` }));
    child.once('close', (code, signal) => resolve({ ok: code === 0, output, signal }));
  });
}

/** Uses the npm that started this script, or else the one on PATH. */
export function runNpm(args, env = process.env) {
  const running = process.env.npm_execpath;
  return running?.endsWith('npm-cli.js') === true
    ? runQuietly(process.execPath, [running, ...args], env)
    : runQuietly('npm', args, env);
}

/**
 * Shows `title ... 38 s` around `work`. The seconds count up on a terminal; elsewhere the line
 * comes at the end, so that steps which run at the same time have one each.
 * @template T
 * @param {string} title
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withSeconds(title, work) {
  const started = performance.now();
  const elapsed = () => `${Math.round((performance.now() - started) / 1000)} s`;
  const onTerminal = process.stdout.isTTY === true;
  const show = (end = '') =>
    process.stdout.write(`${onTerminal ? CLEAR_LINE : ''}${title} ... ${elapsed()}${end}`);
  if (onTerminal) show();
  const ticker = onTerminal ? setInterval(show, TICK_MS) : undefined;
  try {
    return await work();
  } finally {
    clearInterval(ticker);
    show('\n');
  }
}

/** The last lines of a tool's output, which usually explain a failure. */
export function lastLines(output, count = 25) {
  return output.trimEnd().split('\n').slice(-count).join('\n');
}

/** Runs `main` and turns a failed step into exit code 1 without a stack trace. */
export async function runMain(main) {
  try {
    process.exitCode = await main();
  } catch (error) {
    if (error instanceof StepFailed) process.stderr.write(`\n${error.message}\n`);
    // esbuild has printed its own errors.
    else if (!Array.isArray(error.warnings)) throw error;
    process.exitCode = 1;
  }
}

/** The commit as SemVer build metadata, such as `+3bddea0`; empty outside a git checkout. */
export function commitSuffix() {
  const args = ['describe', '--always', '--dirty', '--abbrev=7', '--exclude=*'];
  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  return status === 0 ? `+${stdout.trim()}` : '';
}
