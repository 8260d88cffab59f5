/**
 * Wall time that advances only by time that really passes.
 *
 * Small differences from the system clock are slewed away, 10% faster or at half speed, so that
 * deadlines still hold. A larger difference is a step. It is reported, and followed only when the
 * owner calls `set`. A suspend is no step: the machine's uptime shows that the time has passed.
 */
import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';

/** Clocks that are at most this far apart agree. Votes count up to twice as far. */
export const CLOCK_TOLERANCE_MS = 60_000;

const MAX_GAIN = 0.1;
const MAX_LOSS = 0.5;
/** Some systems report their uptime in whole seconds. */
const UPTIME_GRAIN_MS = 2_000;

/** A machine's clocks, in milliseconds. */
export interface MachineClocks {
  /** Since the epoch; may be wrong and may jump. */
  wall(): number;
  /** Never adjusted, and stands still during a suspend; arbitrary origin. */
  monotonic(): number;
  /** Since the boot, including suspends. Costs a system call. */
  uptime(): number;
  /** Differs after each boot; null if the system does not tell. */
  boot(): string | null;
}

export const machineClocks: MachineClocks = {
  wall: () => Date.now(),
  monotonic: () => performance.now(),
  uptime: () => uptime() * 1_000,
  boot() {
    try {
      return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    } catch {
      return null;
    }
  },
};

/** A reading that lets a later process on the same boot continue the clock. */
export interface ClockAnchor {
  readonly boot: string | null;
  readonly uptimeMs: number;
  readonly atMs: number;
}

export function clocksAgree(aMs: number, bMs: number): boolean {
  return Math.abs(aMs - bMs) <= CLOCK_TOLERANCE_MS;
}

/**
 * How long a jump must last before it is believed: an hour for each day, and ten minutes at least.
 * A clock that is a year off thus has two weeks to be fixed.
 */
export function holdMs(jumpMs: number): number {
  return Math.max(600_000, Math.abs(jumpMs) / 24);
}

export class SteadyClock {
  readonly #machine: MachineClocks;
  #atMs: number;
  #monotonicMs: number;
  /** Uptime minus monotonic time, which grows by each suspend. */
  #asleepMs: number;
  #stepMs = 0;

  constructor(machine: MachineClocks = machineClocks) {
    this.#machine = machine;
    this.#atMs = machine.wall();
    this.#monotonicMs = machine.monotonic();
    this.#asleepMs = machine.uptime() - this.#monotonicMs;
  }

  /** Since the epoch. Goes back only by `set`. */
  now(): number {
    const monotonicMs = this.#machine.monotonic();
    const passedMs = monotonicMs - this.#monotonicMs;
    this.#monotonicMs = monotonicMs;
    this.#atMs += passedMs;
    const wallMs = this.#machine.wall();
    const jumpMs = wallMs - this.#atMs - this.#stepMs;
    if (jumpMs > CLOCK_TOLERANCE_MS) this.#atMs += this.#sleptMs(jumpMs);
    const offMs = wallMs - this.#atMs;
    this.#stepMs = clocksAgree(offMs, 0) ? 0 : offMs;
    if (this.#stepMs === 0) {
      this.#atMs += Math.min(Math.max(offMs, -passedMs * MAX_LOSS), passedMs * MAX_GAIN);
    }
    return Math.floor(this.#atMs);
  }

  /** How far the system clock is ahead of this one; 0 while they agree. */
  get stepMs(): number {
    this.now();
    return Math.round(this.#stepMs);
  }

  set(atMs: number): void {
    this.now();
    this.#atMs = atMs;
    this.#stepMs = this.#machine.wall() - atMs;
  }

  anchor(): ClockAnchor {
    const uptimeMs = Math.round(this.#machine.uptime());
    return { boot: this.#machine.boot(), uptimeMs, atMs: this.now() };
  }

  /** The time now by an earlier anchor; null if the machine has booted since, or is another one. */
  reckon({ boot, uptimeMs, atMs }: ClockAnchor): number | null {
    const passedMs = this.#machine.uptime() - uptimeMs;
    const isSameBoot = boot !== null && boot === this.#machine.boot();
    return isSameBoot && passedMs > -UPTIME_GRAIN_MS ? atMs + passedMs : null;
  }

  /** The part of a jump that the machine was suspended for. */
  #sleptMs(jumpMs: number): number {
    const beforeMs = this.#asleepMs;
    this.#asleepMs = this.#machine.uptime() - this.#monotonicMs;
    const sleptMs = this.#asleepMs - beforeMs;
    if (sleptMs < UPTIME_GRAIN_MS) return 0;
    return sleptMs > jumpMs - UPTIME_GRAIN_MS ? jumpMs : sleptMs;
  }
}
