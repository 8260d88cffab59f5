import { setFlagsFromString } from 'node:v8';

/** With plenty of memory, V8 lets the heap grow to four times its live size before collecting. */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=15');
}
