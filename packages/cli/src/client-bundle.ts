/**
 * Loads the script that holds the commands which only read files and call the API
 * (`scripts/build-client-bundle.mjs`), with the code that V8 compiled for the command's last run.
 * `bin/trustmonitor.js` calls it, as CommonJS.
 * Node.js 20 has no compile cache, and that of later releases lacks the functions that a run calls.
 */
// `import` would read every export of these modules, which loads streams and more.
const fs = process.getBuiltinModule('node:fs');
const { tmpdir } = process.getBuiltinModule('node:os');
const path = process.getBuiltinModule('node:path');
const { pathToFileURL } = process.getBuiltinModule('node:url');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

const CHECKSUM_BYTES = 4;
const KEPT_MS = 7 * 24 * 3_600_000;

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
  command: string,
  folder: string,
  require: NodeJS.Require,
): ClientBundle | null {
  const manifestFile = path.join(folder, 'manifest.json');
  const { digest, commands } = JSON.parse(fs.readFileSync(manifestFile, 'utf8')) as Manifest;
  const ranges = Object.hasOwn(commands, command) ? commands[command] : undefined;
  if (ranges === undefined) return null;

  const filename = path.join(folder, 'script.js');
  const caches = privateFolder();
  const name = `${digest}-${process.version}-${process.arch}-${command}`;
  const cachedData = caches === null ? undefined : readCache(path.join(caches, name));
  const script = new Script(readRanges(filename, ranges), {
    filename,
    ...(cachedData && { cachedData }),
  });
  const willCache = caches !== null && script.cachedDataRejected !== false;
  if (willCache) {
    // A run that fails early has compiled little of what the command needs.
    process.once('exit', (code) => {
      if (code === 0) writeCache(caches, name, script.createCachedData());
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

/** Compiled code is run as it is, so nobody else may be able to write it. Null: run without a cache. */
function privateFolder(): string | null {
  if (process.env['NODE_DISABLE_COMPILE_CACHE']) return null;
  // Windows has neither user ids nor modes, and a temporary folder for each user.
  const user = process.geteuid?.();
  const folder = path.join(tmpdir(), `trustmonitor-compiled-${user ?? 'code'}`);
  try {
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, { mode: 0o700 });
    if (user === undefined) return folder;
    const found = fs.lstatSync(folder);
    const isPrivate = found.isDirectory() && found.uid === user && (found.mode & 0o077) === 0;
    return isPrivate ? folder : null;
  } catch {
    return null;
  }
}

/** V8 does not check the data, and crashes on a damaged file. */
function readCache(file: string): Buffer | undefined {
  try {
    const descriptor = fs.openSync(file, 'r');
    try {
      // The folder may have been swapped since its check, where others can rename in its parent.
      const { uid } = fs.fstatSync(descriptor);
      if (uid !== (process.geteuid?.() ?? uid)) return undefined;
      const bytes = fs.readFileSync(descriptor);
      const code = bytes.subarray(0, -CHECKSUM_BYTES);
      return bytes.readUInt32BE(code.length) === crc32(code) ? code : undefined;
    } finally {
      fs.closeSync(descriptor);
    }
  } catch {
    return undefined;
  }
}

/** Also deletes old files, such as those of earlier releases. */
function writeCache(folder: string, name: string, code: Buffer): void {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32BE(crc32(code));
  const partial = path.join(folder, `${name}.${process.pid}`);
  try {
    for (const file of fs.readdirSync(folder).map((one) => path.join(folder, one))) {
      if (fs.statSync(file).mtimeMs < Date.now() - KEPT_MS) fs.unlinkSync(file);
    }
    fs.writeFileSync(partial, Buffer.concat([code, checksum]), { mode: 0o600, flag: 'wx' });
    fs.renameSync(partial, path.join(folder, name));
  } catch {
    // A full disk, or a command that ran at the same time: the next run compiles again.
  }
}
