/**
 * Runs one of the operator's programs without the agent's environment or open files, in a separate
 * folder and a new session that is killed as a whole. Time, memory and output are limited.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { constants, getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeOf, isExhausted, ProbeFailure } from '../failure.ts';
import type { Plugin } from './catalogue.ts';
import type { Command } from './command.ts';
import type { PluginHost } from './host.ts';
import { launch } from './isolation.ts';
import { kill, killMarked, sizeOf } from './process-tree.ts';

export interface Ended {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunLimits {
  readonly host: PluginHost;
  /** The operator's limit, where it is shorter than the monitor's timeout. */
  readonly withinMs: number | null;
  readonly signal: AbortSignal;
}

const MAX_STDERR_BYTES = 4_096;
/** Keeps hanging programs from exhausting memory. */
const MAX_CONCURRENT = 64;
const MAX_PROCESSES = 64;
const WATCH_EVERY_MS = 100;
/** Time to drain the pipes after the program exits. */
const DRAIN_MS = 500;

/** Throws `plugin_unknown` if the program did not run to completion. */
export async function runProgram(
  plugin: Plugin,
  command: Command,
  limits: RunLimits,
): Promise<Ended> {
  const { isolation, running } = limits.host;
  if (running.size >= MAX_CONCURRENT) {
    throw new ProbeFailure('agent_overloaded', `${MAX_CONCURRENT} plugins are already running`);
  }
  const mark = randomBytes(12).toString('hex');
  running.add(mark);
  try {
    return await runMarked(plugin, command, limits, isolation === null ? mark : null);
  } finally {
    running.delete(mark);
  }
}

async function runMarked(
  plugin: Plugin,
  { args, environment }: Command,
  limits: RunLimits,
  mark: string | null,
): Promise<Ended> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-plugin-'));
  const devNull = openSync('/dev/null', 'r');
  try {
    const { program, memoryBytes } = plugin;
    const [file, ...rest] = launch([program, ...args], memoryBytes, limits.host.isolation);
    const child = spawn(file, rest, {
      cwd: folder,
      env: {
        ...environment,
        PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
        LC_ALL: 'C',
        HOME: folder,
        TMPDIR: folder,
        ...(mark === null ? {} : { TM_PLUGIN_RUN: mark }),
      },
      // A new session, and so a new process group.
      detached: true,
      // Replace each inheritable descriptor with /dev/null.
      stdio: ['ignore', 'pipe', 'pipe', ...Array<number>(limits.host.inheritedFiles).fill(devNull)],
    });
    dropPriority(child.pid);
    return await new Running(plugin, child, limits, mark).ended;
  } finally {
    closeSync(devNull);
    await rm(folder, { recursive: true, force: true }).catch(() => undefined);
  }
}

/** A plugin does not inherit the agent's raised priority. */
function dropPriority(pid: number | undefined): void {
  try {
    if (pid !== undefined && getPriority() < 0) setPriority(pid, 0);
  } catch {
    // It has ended already.
  }
}

class Running {
  readonly ended: Promise<Ended>;
  readonly #plugin: Plugin;
  readonly #child: ChildProcess;
  /** Null if namespaces already ensure that nothing outlives the program. */
  readonly #mark: string | null;
  /** Why the program was killed. */
  #stopped: string | null = null;

  constructor(plugin: Plugin, child: ChildProcess, limits: RunLimits, mark: string | null) {
    this.#plugin = plugin;
    this.#child = child;
    this.#mark = mark;
    this.ended = this.#watch(limits);
  }

  async #watch({ withinMs, signal }: RunLimits): Promise<Ended> {
    const { outputBytes, name } = this.#plugin;
    const giveUp = (ms: number): void =>
      this.#stop(
        `did not end within ${Math.round(ms / 100) / 10} s, its timeout in the plugins file`,
      );
    const timer = withinMs === null ? undefined : setTimeout(giveUp, withinMs, withinMs);
    const watch = setInterval(() => void this.#enforceLimits(), WATCH_EVERY_MS);
    const abort = (): void => this.#stop('was ended with the agent');
    signal.addEventListener('abort', abort);
    if (signal.aborted) abort();
    const stdout = this.#collect(this.#child.stdout, outputBytes, () =>
      this.#stop(`printed more than ${outputBytes} bytes`),
    );
    const stderr = this.#collect(this.#child.stderr, MAX_STDERR_BYTES, () => undefined);
    try {
      const status = await this.#exit();
      if (this.#stopped !== null) throw unknown(`${name} ${this.#stopped}`);
      const killedBy = typeof status === 'string' ? status : signalOf(status);
      if (killedBy !== null) throw unknown(`${name} was ended by ${killedBy}`);
      return { status: Number(status), stdout: stdout(), stderr: stderr() };
    } finally {
      clearTimeout(timer);
      clearInterval(watch);
      signal.removeEventListener('abort', abort);
    }
  }

  /** The exit status or signal, once the pipes have closed. */
  #exit(): Promise<number | string> {
    const child = this.#child;
    return new Promise((resolve, reject) => {
      child.once('error', (error) => reject(notStarted(this.#plugin, error)));
      child.once('exit', (status, killedBy) => {
        // Kill leftover processes, which releases the pipes.
        void this.#killAll();
        const drain = setTimeout(() => {
          child.stdout?.destroy();
          child.stderr?.destroy();
        }, DRAIN_MS);
        child.once('close', () => {
          clearTimeout(drain);
          resolve(status ?? killedBy ?? 'a signal');
        });
      });
    });
  }

  #stop(why: string): void {
    this.#stopped ??= why;
    // Discard any further output.
    this.#child.stdout?.destroy();
    this.#child.stderr?.destroy();
    void this.#killAll();
  }

  async #killAll(): Promise<void> {
    const { pid } = this.#child;
    if (pid === undefined) return;
    kill(-pid);
    if (this.#mark !== null) await killMarked(this.#mark);
  }

  async #enforceLimits(): Promise<void> {
    const { pid } = this.#child;
    if (pid === undefined || this.#stopped !== null) return;
    const { pids, bytes } = await sizeOf(pid, MAX_PROCESSES);
    const { memoryBytes } = this.#plugin;
    if (bytes > memoryBytes) this.#stop(`took more than ${memoryBytes / 2 ** 20} MiB of memory`);
    else if (pids.length > MAX_PROCESSES)
      this.#stop(`started more than ${MAX_PROCESSES} processes`);
  }

  #collect(
    stream: NodeJS.ReadableStream | null,
    limit: number,
    onOverflow: () => void,
  ): () => string {
    const chunks: Buffer[] = [];
    let bytes = 0;
    stream?.on('data', (chunk: Buffer) => {
      // Output over the limit is read and discarded.
      if (bytes <= limit) chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > limit) onOverflow();
    });
    return () => Buffer.concat(chunks).subarray(0, limit).toString('utf8');
  }
}

/** Shells report death by a signal as 128 plus its number. */
function signalOf(status: number): string | null {
  const known = Object.entries(constants.signals).find(([, number]) => number + 128 === status);
  return known?.[0] ?? null;
}

function unknown(detail: string): ProbeFailure {
  return new ProbeFailure('plugin_unknown', detail);
}

function notStarted({ name }: Plugin, error: Error): ProbeFailure {
  return isExhausted(codeOf(error))
    ? new ProbeFailure('agent_overloaded', `${name} was not started: ${error.message}`)
    : unknown(`${name} was not started: ${error.message}`);
}
