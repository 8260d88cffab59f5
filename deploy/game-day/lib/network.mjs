// The network under test: its API and, for the local stack, its processes.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ANSWER_LIMIT_MS = 10_000;

/** The exercise cannot start; nothing was broken. */
export class CannotStart extends Error {}

/** @param {ReturnType<import('./options.mjs').readOptions>} options */
export function openNetwork(options) {
  const folder = resolve(options.data);
  const stack = options.url === undefined ? readStack(folder) : null;
  const token = readToken(options['token-file'] ?? join(folder, 'admin.token'));
  const call = caller(options.url ?? stack.apiUrl, token);
  return {
    call,
    get: (path) => call('GET', path),
    monitor: options.monitor ?? 'demo-shop',
    /** Whether faults are injected into the local stack rather than by the caller's commands. */
    isLocal: stack !== null && options.break === undefined,
    /** Pauses and resumes local processes by name. */
    pausing: (names) => byCommand(options) ?? pausingOf(folder, names),
    /** Sets the demo target's state; null without a demo target. */
    demo: (state) => byCommand(options) ?? demoOf(folder, stack, state),
  };
}

function readStack(folder) {
  const file = join(folder, 'stack.json');
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    throw new CannotStart(
      `no stack runs in ${folder}: there is no ${file}. Start one with \`npm start\`, name its ` +
        'folder with --data, or name another network with --url',
    );
  }
}

function readToken(file) {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    throw new CannotStart(`the token file ${file} cannot be read: name one with --token-file`);
  }
}

/** @returns the parsed response; throws unless the status is 2xx */
function caller(url, token) {
  return async (method, path, body) => {
    const isJson = body === undefined ? {} : { 'content-type': 'application/json' };
    const response = await fetch(new URL(path, url), {
      method,
      headers: { authorization: `Bearer ${token}`, ...isJson },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text === '' ? null : JSON.parse(text);
  };
}

/** Null if none were given. */
function byCommand({ break: breaking, restore }) {
  if (breaking === undefined) return null;
  const run = (command) => {
    const { status } = spawnSync(command, { shell: true, stdio: 'inherit' });
    if (status !== 0) throw new Error(`\`${command}\` exited with ${status}`);
  };
  return { what: breaking, break: () => run(breaking), restore: () => run(restore) };
}

/**
 * Uses SIGSTOP, because the stack would restart a killed process. A paused one looks like a lost
 * machine. Only pids recorded by the running stack are signalled.
 */
function pausingOf(folder, names) {
  const { pids } = readStack(folder);
  const missing = names.filter((name) => !(Number.isInteger(pids[name]) && pids[name] > 1));
  if (missing.length > 0) {
    throw new CannotStart(`the stack in ${folder} has no process named ${missing.join(', ')}`);
  }
  const isShared = (other) =>
    !names.includes(other) && names.some((name) => pids[name] === pids[other]);
  if (Object.keys(pids).some(isShared)) {
    throw new CannotStart(`the agents in ${folder} share a process: start the stack with --apart`);
  }
  const signal = (name) => names.forEach((process_) => process.kill(pids[process_], name));
  return {
    what: `pause ${names.map((name) => `${name} (process ${pids[name]})`).join(', ')}`,
    break: () => signal('SIGSTOP'),
    restore: () => signal('SIGCONT'),
  };
}

function demoOf(folder, { demo }, state) {
  if (demo === null) {
    throw new CannotStart('the stack has no demo target: name a --monitor, --break and --restore');
  }
  const secret = readToken(join(folder, 'demo/control.secret'));
  const set = (next) => caller(demo.controlUrl, secret)('PUT', '/state', next);
  const affected = state.regions.length === 0 ? 'all regions' : state.regions.join(', ');
  return {
    what: `the demo target is ${state.mode} for ${affected}`,
    target: demo.url,
    break: () => set(state),
    restore: () => set({ mode: 'ok', regions: [] }),
  };
}
