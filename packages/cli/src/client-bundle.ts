/**
 * Loads the script that holds the commands which only read files, call the API or supervise
 * (`scripts/build/client-bundle.ts`), with the code that V8 compiled for the command's last run.
 * `bin/trustmonitor.js` calls it, as CommonJS.
 */
import { openCodeCache } from './code-cache.ts';

// `import` would read every export of these modules, which loads streams and more.
const fs = process.getBuiltinModule('node:fs');
const path = process.getBuiltinModule('node:path');
const { pathToFileURL } = process.getBuiltinModule('node:url');
const { Script } = process.getBuiltinModule('node:vm');

type Range = readonly [start: number, length: number];

interface Manifest {
  /** Of the script. V8 itself compares only the length of the source. */
  readonly digest: string;
  /** The parts of the script that each command can reach. */
  readonly commands: Readonly<Record<string, readonly Range[]>>;
}

interface ClientBundle {
  readonly start: () => Promise<void>;
}

type Load = (require: unknown, url: string, beforeRequests: () => void) => ClientBundle;

/** Null for a command that is not in the bundle. */
export function loadClientBundle(
  [first = '', second = '']: readonly string[],
  folder: string,
  require: NodeJS.Require,
): ClientBundle | null {
  const manifestFile = path.join(folder, 'manifest.json');
  const { digest, commands } = JSON.parse(fs.readFileSync(manifestFile, 'utf8')) as Manifest;
  const command = Object.hasOwn(commands, `${first} ${second}`) ? `${first} ${second}` : first;
  const ranges = Object.hasOwn(commands, command) ? commands[command] : undefined;
  if (ranges === undefined) return null;

  const filename = path.join(folder, 'script.js');
  const cache = openCodeCache(digest, command.replace(' ', '-'));
  const cachedData = cache?.read();
  const script = new Script(readRanges(filename, ranges), {
    filename,
    ...(cachedData && { cachedData }),
  });
  const willCache = cache !== null && script.cachedDataRejected !== false;
  if (willCache) {
    // A run that fails early has compiled little of what the command needs.
    process.once('exit', (code) => {
      if (code === 0) cache.write(script.createCachedData());
    });
  }
  // A cache is valid only with the flags of V8 under which it was written.
  const beforeRequests = willCache ? () => undefined : keepWebAssemblyUnoptimized;
  return (script.runInThisContext() as Load)(require, pathToFileURL(filename).href, beforeRequests);
}

function readRanges(file: string, ranges: readonly Range[]): string {
  const bytes = Buffer.alloc(ranges.reduce((sum, [, length]) => sum + length, 0));
  const descriptor = fs.openSync(file, 'r');
  let at = 0;
  for (const [start, length] of ranges) at += fs.readSync(descriptor, bytes, at, length, start);
  fs.closeSync(descriptor);
  return bytes.toString('latin1');
}

/** V8 would optimize undici's HTTP parser after one response, and the exit waits 0.1 s for that. */
function keepWebAssemblyUnoptimized(): void {
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up');
}
