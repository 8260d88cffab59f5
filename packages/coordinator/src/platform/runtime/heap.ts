import { setFlagsFromString } from 'node:v8';

export function tuneHeap(): void {
  // With plenty of memory, V8 lets the heap grow to four times its live size before collecting. A much
  // tighter limit saves little: at 15 %, collecting takes half the CPU time of 50,000 monitors.
  setFlagsFromString('--heap-growing-percent=40');
  // After a few long turns, V8 would allocate a turn's objects among the old ones, where only a full collection frees them.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Baseline code for the many functions that run now and then takes 6 MB, and saves no CPU time. Hot ones are still optimized.
  setFlagsFromString('--no-sparkplug');
}
