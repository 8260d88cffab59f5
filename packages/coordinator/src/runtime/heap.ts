import { setFlagsFromString } from 'node:v8';

/**
 * With plenty of memory, V8 lets the heap grow to four times its live size before collecting. A much
 * tighter limit saves little: at 15 %, collecting takes half the CPU time of 50,000 monitors.
 */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=40');
}
