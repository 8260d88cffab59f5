/** Time limits for a process that gets little of a core, as on a small machine after a power cut. */
import { isMainThread } from 'node:worker_threads';

/** Limits leave room for a process that is this much slower than it could be. */
const TOLERATED_SLOWDOWN = 10;
const MOST_STRETCH = 20;
/** The slowdown is measured over this much CPU time. */
const SAMPLE_CPU_MS = 100;
/** The least slowdown of this many counts, so that one stall changes no limit. */
const SAMPLES = 2;

const readAwakeMs = (): number => process.uptime() * 1_000 - performance.nodeTiming.idleTime;

/** A worker's idle time counts only from its own start. */
let last = { awakeMs: isMainThread ? 0 : readAwakeMs(), cpuMs: 0 };
let slowdowns: readonly number[] = [];
let stretch = 1;

/**
 * Multiplies a limit or a wait by a whole number while this process is starved, so that its own slowness is not taken
 * for a server's silence. Waiting for a server does not count as starvation.
 */
export function stretchIfStarved(limitMs: number): number {
  const awakeMs = readAwakeMs();
  if (awakeMs - last.awakeMs >= SAMPLE_CPU_MS) sample(awakeMs);
  return limitMs * stretch;
}

function sample(awakeMs: number): void {
  const { user, system } = process.cpuUsage();
  const cpuMs = (user + system) / 1_000;
  if (cpuMs - last.cpuMs < SAMPLE_CPU_MS) return;
  slowdowns = [...slowdowns, (awakeMs - last.awakeMs) / (cpuMs - last.cpuMs)].slice(-SAMPLES);
  last = { awakeMs, cpuMs };
  // Steeper than the slowdown, because each step of a starved process also waits for all its other work.
  const excess = Math.floor(Math.min(...slowdowns)) - TOLERATED_SLOWDOWN;
  stretch = Math.min(MOST_STRETCH, Math.max(1, excess));
}
