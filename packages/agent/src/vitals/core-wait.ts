/** How long this thread has waited for a core. A poll hides that time, since it looks like waiting for a socket. */
import { openSync, readSync } from 'node:fs';

/** Its second figure is the time on a run queue, in nanoseconds (Linux's Documentation/scheduler/sched-stats.rst). */
const SCHEDSTAT = '/proc/thread-self/schedstat';

const buffer = Buffer.alloc(64);
/** Stays open, because opening costs more than reading. Null where the system has no such file. */
let descriptor: number | null | undefined;

/** In milliseconds since the thread began. Always 0 outside Linux. */
export function readCoreWaitMs(): number {
  if (descriptor === null) return 0;
  try {
    descriptor ??= openSync(SCHEDSTAT, 'r');
    const text = buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, buffer.length, 0));
    return Number.parseInt(text.slice(text.indexOf(' '))) / 1e6 || 0;
  } catch {
    descriptor = null;
    return 0;
  }
}
