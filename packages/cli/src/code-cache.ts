/**
 * Keeps the code that V8 compiled in one run for the next.
 * The compile cache of Node.js lacks the functions that a run calls.
 */
// `import` would read every export of these modules, which loads streams and more.
const fs = process.getBuiltinModule('node:fs');
const { tmpdir } = process.getBuiltinModule('node:os');
const path = process.getBuiltinModule('node:path');
const { crc32 } = process.getBuiltinModule('node:zlib');

const CHECKSUM_BYTES = 4;
const KEPT_MS = 7 * 24 * 3_600_000;

/** Neither function throws. */
export interface CodeCache {
  read(): Buffer | undefined;
  write(code: Buffer): void;
}

/** `digest` is that of the source. Null: run without a cache. */
export function openCodeCache(digest: string, variant: string): CodeCache | null {
  if (process.env['NODE_DISABLE_COMPILE_CACHE']) return null;
  const folder = privateFolder(lastingFolder()) ?? privateFolder(tmpdir());
  if (folder === null) return null;
  const name = `${digest}-${process.version}-${process.arch}-${variant}`;
  return {
    read: () => readCache(path.join(folder, name)),
    write: (code) => writeCache(folder, name, code),
  };
}

/** A boot empties `/tmp`, and systemd empties both of a service's temporary folders at each restart. */
function lastingFolder(): string {
  const ofService = process.env['CACHE_DIRECTORY']?.split(':')[0];
  return ofService || (tmpdir() === '/tmp' ? '/var/tmp' : tmpdir());
}

/** Compiled code is run as it is, so nobody else may be able to write it. */
function privateFolder(parent: string): string | null {
  // Windows has neither user ids nor modes, and a temporary folder for each user.
  const user = process.geteuid?.();
  const folder = path.join(parent, `trustmonitor-compiled-${user ?? 'code'}`);
  try {
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, { mode: 0o700 });
    fs.accessSync(folder, fs.constants.W_OK);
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
    fs.writeFileSync(partial, code, { mode: 0o600, flag: 'wx' });
    fs.appendFileSync(partial, checksum);
    fs.renameSync(partial, path.join(folder, name));
  } catch {
    // A full disk, or a command that ran at the same time: the next run compiles again.
    fs.rm(partial, () => undefined);
  }
}
