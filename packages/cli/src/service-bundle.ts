/**
 * Compiles the chunks of a bundled process (`scripts/build/services.ts`), and makes its start cheap.
 *
 * While a process starts, chunks come from the code cache, and V8's TurboFan is off, because little of what runs then
 * runs again. The start is over when no more chunks are loaded, and the process has real work or is a minute old.
 */
import type { Script } from 'node:vm';
import { openCodeCache, type CodeCache } from './code-cache.ts';

const v8 = process.getBuiltinModule('node:v8');
const { isMainThread, isMarkedAsUntransferable } = process.getBuiltinModule('node:worker_threads');

const QUIET_MS = 3_000;
/** More than a start takes. A process that has used less may still be waiting for its database or its first job. */
const WORKING_CPU_US = 5_000_000;
const LONGEST_WAIT_S = 60;
/** Starts differ by a few chunks, which are not worth a new cache. */
const TOLERATED_MISSES = 30;
/** Every process needs them. */
const BUILTINS = [
  'child_process',
  'crypto',
  'dns/promises',
  'fs/promises',
  'https',
  'perf_hooks',
  'timers/promises',
];
/**
 * Other flags outlast the start. A function that ran under `--max-optimized-bytecode-size=0` stays unoptimized for
 * millions of calls, and one that Maglev compiled under `--no-turbofan` never reaches TurboFan.
 */
const TURBOFAN = { off: '--turbo-filter=~', on: '--turbo-filter=*' };

type Entry = readonly [name: string, compiled: readonly [source: string, code: Buffer]];

/** Returns the value of a chunk's source, which `packed` has deflated and in base64. */
type Evaluate = (name: string, sourceFile: string, packed: string) => unknown;

/** @public Called by the script that `scripts/build/services.ts` writes. */
export function beginStart(digest: string): Evaluate {
  // V8's flags are those of the whole process.
  if (isMainThread) loadBuiltins();
  let start = isMainThread ? new Start(digest, () => (start = null)) : null;
  return (name, sourceFile, packed): unknown => {
    // A copy: V8 would store a slice together with the whole bundle that it is cut from.
    const filename = Buffer.from(sourceFile).toString();
    const [source, cachedData] = start?.compiled.get(name) ?? [unpack(packed)];
    const vm = process.getBuiltinModule('node:vm');
    const script = new vm.Script(source, { filename, ...(cachedData && { cachedData }) });
    start?.add(name, source, script);
    return script.runInThisContext();
  };
}

const unpack = (packed: string): string =>
  process
    .getBuiltinModule('node:zlib')
    .inflateRawSync(Buffer.from(packed, 'base64'))
    .toString('latin1');

/** Node's own compiled code is valid only with V8's default flags. The heap has its size already. */
function loadBuiltins(): void {
  const heapSize = process.execArgv.find((flag) => flag.startsWith('--max-semi-space-size='));
  if (heapSize !== undefined) v8.setFlagsFromString('--max-semi-space-size=0');
  for (const name of BUILTINS) process.getBuiltinModule(name);
  if (heapSize !== undefined) v8.setFlagsFromString(heapSize);
}

class Start {
  readonly compiled: Map<Entry[0], Entry[1]>;
  readonly #cache: CodeCache | null;
  /** The cache's file, of which `compiled` holds views. */
  readonly #bytes: Buffer | undefined;
  readonly #loaded: { name: string; source: string; script: Script }[] = [];
  readonly #quiet: NodeJS.Timeout;
  readonly #ending: Generator<void>;

  constructor(digest: string, onEnd: () => void) {
    v8.setFlagsFromString(TURBOFAN.off);
    this.#cache = openCodeCache(digest, String(v8.cachedDataVersionTag()));
    this.#bytes = this.#cache?.read();
    this.compiled = new Map(this.#bytes && readEntries(this.#bytes));
    this.#ending = this.#end(onEnd);
    this.#quiet = setTimeout(this.#onQuiet, QUIET_MS).unref();
    process.once('exit', this.#endAtOnce);
  }

  add(name: string, source: string, script: Script): void {
    this.#loaded.push({ name, source, script });
    this.#quiet.refresh();
  }

  readonly #onQuiet = (): void => {
    const isOver = process.cpuUsage().user > WORKING_CPU_US || process.uptime() > LONGEST_WAIT_S;
    if (isOver) this.#endInSteps();
    else this.#quiet.refresh();
  };

  /** A stall would cost the probes that are under way their votes. */
  readonly #endInSteps = (): void => {
    if (this.#ending.next().done !== true) setImmediate(this.#endInSteps);
  };

  readonly #endAtOnce = (exitCode: number): void => {
    if (exitCode === 0) Array.from(this.#ending);
  };

  *#end(onEnd: () => void): Generator<void> {
    onEnd();
    const misses = this.#loaded.filter(({ script }) => script.cachedDataRejected !== false);
    if (this.#cache !== null && misses.length > TOLERATED_MISSES) yield* this.#write(this.#cache);
    if (this.#bytes !== undefined) free(this.#bytes);
    // Last, because compiled code is valid only with the flags under which it was written.
    v8.setFlagsFromString(TURBOFAN.on);
    process.off('exit', this.#endAtOnce);
  }

  /** Entries of earlier starts stay. A null ends the list. */
  *#write(cache: CodeCache): Generator<void> {
    const serializer = new v8.DefaultSerializer();
    serializer.writeHeader();
    for (const { name, source, script } of this.#loaded) {
      const code = script.createCachedData();
      serializer.writeValue([name, [source, code]] satisfies Entry);
      // At once, so that the next takes its place: together they would leave holes in the C library's heap.
      free(code);
      this.compiled.delete(name);
      yield;
    }
    for (const entry of this.compiled) serializer.writeValue(entry);
    serializer.writeValue(null);
    const bytes = serializer.releaseBuffer();
    cache.write(bytes);
    free(bytes);
  }
}

function* readEntries(bytes: Buffer): Generator<Entry> {
  const deserializer = new v8.DefaultDeserializer(bytes);
  deserializer.readHeader();
  for (let entry; (entry = deserializer.readValue() as Entry | null) !== null;) yield entry;
}

/** A coordinator's cache has 25 MB, and a calm process runs no full collection for minutes. */
function free({ buffer }: Buffer): void {
  // Node's pool of small buffers is marked.
  if (!isMarkedAsUntransferable(buffer)) (buffer as ArrayBuffer).transfer(0);
}
