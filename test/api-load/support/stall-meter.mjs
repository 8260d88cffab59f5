// Preloaded into a coordinator: prints each stall of its thread, with the CPU time that the process used meanwhile.
import { isMainThread } from 'node:worker_threads';

const EVERY_MS = 10;
const REPORTED_FROM_MS = 20;
const cpuMs = () => Object.values(process.cpuUsage()).reduce((sum, us) => sum + us) / 1_000;

let last = { atMs: performance.now(), cpuMs: cpuMs() };
setInterval(() => {
  const now = { atMs: performance.now(), cpuMs: cpuMs() };
  const stallMs = Math.round(now.atMs - last.atMs - EVERY_MS);
  // The thread that draws PDFs loads this file too, and holds up nothing.
  if (isMainThread && stallMs >= REPORTED_FROM_MS) {
    process.stderr.write(`stall ${stallMs} ${Math.round(now.cpuMs - last.cpuMs)}\n`);
  }
  last = now;
}, EVERY_MS).unref();
