/** Finds what this process is running out of: disk space, memory or file descriptors. */
import { accessSync, constants, readFileSync, readdirSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { freemem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { DAY_MS, type Shortage } from '@trustmonitor/protocol';
import { DiskForecast, HYSTERESIS, type Forecast } from './disk-forecast.ts';

const MB = 1024 * 1024;
const GB = 1024 * MB;
const READ_EVERY_MS = 5_000;
const FULL_BELOW_BYTES = MB;
/** With less room than both of these, a disk counts as full within a day at any rate. */
const LOW = { share: 0.05, bytes: 256 * MB };
const EXHAUSTED_SHARE = 0.9;
const LOW_MEMORY_BYTES = 32 * MB;

export class ShortageWatch {
  readonly #folder: string | null;
  readonly #forecast = new DiskForecast();
  #current: readonly Shortage[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isReading = false;

  /** `folder` is on the disk to watch; null for none. */
  constructor(folder: string | null) {
    this.#folder = folder;
  }

  get current(): readonly Shortage[] {
    return this.#current;
  }

  /** Whether another process reports the fullness of this same disk, from a folder inside ours. */
  covers({ detail }: Shortage): boolean {
    const own = this.#folder;
    const other = /^the disk of (.+) (?:is full|is almost full|will be full)/.exec(detail)?.[1];
    if (own === null || other?.startsWith(`${own}/`) !== true) return false;
    return attempt(() => statSync(other).dev === statSync(own).dev, false);
  }

  start(): void {
    void this.read();
    this.#timer = setInterval(() => void this.read(), READ_EVERY_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Updates `current`. Never rejects. */
  async read(): Promise<void> {
    // Reads of a disk that hangs must not use up the thread pool.
    if (this.#isReading) return;
    this.#isReading = true;
    const disk = this.#folder === null ? null : await this.#disk(this.#folder);
    this.#current = [disk, memoryShortage(), descriptorShortage()].filter((one) => one !== null);
    this.#isReading = false;
  }

  async #disk(folder: string): Promise<Shortage | null> {
    const of = (kind: string, what: string) => shortage(kind, `the disk of ${folder} ${what}`);
    try {
      const { bavail, blocks, bsize, files, ffree } = await statfs(folder);
      accessSync(folder, constants.W_OK);
      const free = bavail * bsize;
      if (free < FULL_BELOW_BYTES) return of('disk', 'is full');
      if (files > 0 && ffree === 0) return of('disk', 'is full: it has no inodes left');
      this.#forecast.note(performance.now(), free);
      const left = `${formatSize(free)} are free`;
      const filling = (within: string, { bytesPerMs }: Forecast): string =>
        `will be full within ${within} at ${formatSize(bytesPerMs * DAY_MS)} a day: ${left}`;
      const day = this.#forecast.predict(DAY_MS, this.#has('disk-day'));
      if (day !== null) return of('disk-day', filling('a day', day));
      const slack = this.#has('disk-day') ? HYSTERESIS : 1;
      if (free < slack * Math.min(LOW.bytes, blocks * bsize * LOW.share)) {
        return of('disk-day', `is almost full: ${left}`);
      }
      const week = this.#forecast.predict(7 * DAY_MS, this.#has('disk-week'));
      return week && of('disk-week', filling('a week', week));
    } catch (error) {
      const code = codeOf(error);
      return of('disk', code === 'EROFS' ? 'is read-only' : `cannot be used (${code})`);
    }
  }

  #has(kind: string): boolean {
    return this.#current.some((one) => one.kind === kind);
  }
}

const formatSize = (bytes: number): string =>
  bytes < GB ? `${Math.round(bytes / MB)} MB` : `${(bytes / GB).toFixed(1)} GB`;

function memoryShortage(): Shortage | null {
  const { used_heap_size: used, heap_size_limit: heapLimit } = getHeapStatistics();
  const of = (what: string) => shortage('memory', `memory is running out: ${what}`);
  if (used > heapLimit * EXHAUSTED_SHARE) {
    return of(`the heap is near its limit of ${Math.round(heapLimit / MB)} MB`);
  }
  // Zero or undefined without a limit. Resident memory takes a descriptor to read.
  const limit = process.constrainedMemory() || Infinity;
  if (attempt(() => process.memoryUsage.rss(), 0) > limit * EXHAUSTED_SHARE) {
    return of(`the process is near its limit of ${Math.round(limit / MB)} MB`);
  }
  // Only Linux counts caches as free, and only while /proc/meminfo can be opened.
  const isKnown = attempt(() => readFileSync('/proc/meminfo').length > 0, false);
  return isKnown && freemem() < LOW_MEMORY_BYTES ? of('the machine has almost none left') : null;
}

function descriptorShortage(): Shortage | null {
  const of = (what: string) => shortage('descriptors', `file descriptors are running out: ${what}`);
  try {
    const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    const open = readdirSync('/proc/self/fd').length;
    return open > Number(limit) * EXHAUSTED_SHARE ? of(`the limit is ${limit}`) : null;
  } catch (error) {
    return ['EMFILE', 'ENFILE'].includes(codeOf(error)) ? of('none is left') : null;
  }
}

const shortage = (kind: string, detail: string): Shortage => ({
  kind,
  detail: detail.slice(0, 300),
});

function attempt<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}
