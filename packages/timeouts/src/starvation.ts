/** Time limits for a process that gets little of a core, as on a small machine after a power cut. */

/** Limits leave room for a process that is this much slower than it could be. */
const TOLERATED_SLOWDOWN = 10;
const MOST_STRETCH = 20;
/** The slowdown is measured over this much CPU time. */
const SAMPLE_CPU_MS = 100;

let last = { awakeMs: 0, cpuMs: 0, slowdown: 1 };

/** Lengthens a limit while this process is starved, so that its own slowness is not taken for a server's silence. */
export function stretchIfStarved(limitMs: number): number {
  const { user, system } = process.cpuUsage();
  const cpuMs = (user + system) / 1_000;
  if (cpuMs - last.cpuMs >= SAMPLE_CPU_MS) {
    const awakeMs = process.uptime() * 1_000 - performance.nodeTiming.idleTime;
    last = { awakeMs, cpuMs, slowdown: (awakeMs - last.awakeMs) / (cpuMs - last.cpuMs) };
  }
  return Math.round(
    limitMs * Math.min(MOST_STRETCH, Math.max(1, last.slowdown / TOLERATED_SLOWDOWN)),
  );
}
