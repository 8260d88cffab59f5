/** Machines whose clocks a test shifts: each is the set of processes that are started with its `env`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

export const canShiftClocks =
  process.platform === 'linux' && spawnSync('gcc', ['--version']).status === 0;

export class ShiftedMachine {
  readonly env: Readonly<Record<string, string>>;
  readonly #file: string;
  #stepMs = 0;
  #agedMs = 0;

  constructor(file: string, library: string) {
    this.#file = file;
    this.env = { LD_PRELOAD: library, TM_TEST_CLOCK: file };
    writeFileSync(file, Buffer.alloc(16));
    this.reboot();
  }

  /** The right time: the real one, and what `age` has added. */
  get trueMs(): number {
    return Date.now() + this.#agedMs;
  }

  /** Sets the wall clock this far from the right time. */
  step(offsetMs: number): void {
    this.#stepMs = offsetMs;
    this.#write();
  }

  /** Lets time really pass, as in a suspend. */
  age(ms: number): void {
    this.#agedMs += ms;
    this.#write();
  }

  /** Processes that start from now on find another boot. */
  reboot(): void {
    writeFileSync(`${this.#file}.boot`, randomUUID());
  }

  /** Runs `start` with the environment, for servers that inherit it. */
  async hosting<T>(start: () => Promise<T>): Promise<T> {
    Object.assign(process.env, this.env);
    try {
      return await start();
    } finally {
      for (const name of Object.keys(this.env)) Reflect.deleteProperty(process.env, name);
    }
  }

  /** In place, because the processes have the file mapped. */
  #write(): void {
    const seconds = [this.#agedMs + this.#stepMs, this.#agedMs].map((ms) => BigInt(ms / 1_000));
    writeFileSync(this.#file, BigInt64Array.from(seconds), { flag: 'r+' });
  }
}

/** Call at the top level of a test file, before the processes start. Cleanup is automatic. */
export function shiftedMachines(): (name: string) => ShiftedMachine {
  const folder = mkdtempSync(join(tmpdir(), 'tm-clocks-'));
  // Under root, PostgreSQL runs as another user.
  chmodSync(folder, 0o755);
  afterAll(() => rmSync(folder, { recursive: true }));
  const library = join(folder, 'shifted-clock.so');
  const source = join(import.meta.dirname, 'shifted-clock.c');
  execFileSync('gcc', ['-shared', '-fPIC', '-o', library, source, '-ldl']);
  const machines = new Map<string, ShiftedMachine>();
  return (name) => {
    const machine = machines.get(name) ?? new ShiftedMachine(join(folder, name), library);
    machines.set(name, machine);
    return machine;
  };
}
