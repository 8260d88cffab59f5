/**
 * Runs one of the operator's programs without the agent's environment or open files, in a separate
 * folder and a new session that is killed as a whole. Time, memory and output are limited.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeOf, isExhausted, ProbeFailure } from '../failure.ts';
import type { Plugin } from './catalogue.ts';
import type { Command } from './command.ts';
import type { PluginHost } from './host.ts';
import { launch } from './isolation.ts';
import { endMarked, sizeOf } from './process-tree.ts';

export interface Ended {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunLimits {
  readonly host: PluginHost;
  readonly withinMs: number;
  readonly signal: AbortSignal;
}

const MAX_STDERR_BYTES = 4_096;
/** Programs that hang would take all memory together. */
const MAX_AT_ONCE = 64;
const MAX_PROCESSES = 64;
const WATCH_EVERY_MS = 100;
/** For what is still in the pipes when all processes have ended. */
const DRAIN_MS = 500;

/** Throws `plugin_unknown` where the program could not be run to its end. */
export async function runProgram(
  plugin: Plugin,
  command: Command,
  limits: RunLimits,
): Promise<Ended> {
  const { isolation, running } = limits.host;
  if (running.size >= MAX_AT_ONCE) {
    throw new ProbeFailure('agent_overloaded', `${MAX_AT_ONCE} plugins run already`);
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
  const nothing = openSync('/dev/null', 'r');
  try {
    const [file, ...rest] = launch(
      [plugin.program, ...args],
      plugin.memoryBytes,
      limits.host.isolation,
    );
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
      // Nothing in place of each file that it would inherit.
      stdio: ['ignore', 'pipe', 'pipe', ...Array<number>(limits.host.inheritedFiles).fill(nothing)],
    });
    return await new Running(plugin, child, limits, mark).ended;
  } finally {
    closeSync(nothing);
    await rm(folder, { recursive: true, force: true }).catch(() => undefined);
  }
}

class Running {
  readonly ended: Promise<Ended>;
  readonly #plugin: Plugin;
  readonly #child: ChildProcess;
  /** Null where nothing outlives the program anyway. */
  readonly #mark: string | null;
  /** Why it was ended before its end. */
  #stopped: string | null = null;

  constructor(plugin: Plugin, child: ChildProcess, limits: RunLimits, mark: string | null) {
    this.#plugin = plugin;
    this.#child = child;
    this.#mark = mark;
    this.ended = this.#watch(limits);
  }

  async #watch({ withinMs, signal }: RunLimits): Promise<Ended> {
    const { outputBytes, name } = this.#plugin;
    const seconds = Math.round(withinMs / 100) / 10;
    const timer = setTimeout(() => this.#stop(`did not end within ${seconds} s`), withinMs);
    const watch = setInterval(() => void this.#weigh(), WATCH_EVERY_MS);
    const abort = (): void => this.#stop('was ended with the agent');
    signal.addEventListener('abort', abort);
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

  /** Its exit status, or the signal that ended it, once nothing of it is left. */
  #exit(): Promise<number | string> {
    const child = this.#child;
    return new Promise((resolve, reject) => {
      let drain: NodeJS.Timeout | undefined;
      child.once('error', (error) => reject(notStarted(this.#plugin, error)));
      child.once('exit', (status, killedBy) => {
        // Kill leftover processes, which releases the pipes.
        void this.#endAll();
        drain = setTimeout(() => {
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
    void this.#endAll();
  }

  async #endAll(): Promise<void> {
    const { pid } = this.#child;
    if (pid === undefined) return;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // The process group is empty.
    }
    if (this.#mark !== null) await endMarked(this.#mark);
  }

  async #weigh(): Promise<void> {
    const { pid } = this.#child;
    if (pid === undefined || this.#stopped !== null) return;
    const { processes, bytes } = await sizeOf(pid, MAX_PROCESSES);
    const { memoryBytes } = this.#plugin;
    if (bytes > memoryBytes) this.#stop(`took more than ${memoryBytes / 2 ** 20} MiB of memory`);
    else if (processes > MAX_PROCESSES) this.#stop(`started more than ${MAX_PROCESSES} processes`);
  }

  #collect(stream: NodeJS.ReadableStream | null, limit: number, onMore: () => void): () => string {
    const chunks: Buffer[] = [];
    let bytes = 0;
    stream?.on('data', (chunk: Buffer) => {
      // What comes later is read and dropped, until it ends.
      if (bytes <= limit) chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > limit) onMore();
    });
    return () => Buffer.concat(chunks).subarray(0, limit).toString('utf8');
  }
}

/** A shell's word for a program that a signal has ended. */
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
