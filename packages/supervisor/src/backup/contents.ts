/**
 * What a backup holds, in this order:
 *
 *     manifest.json               see `Manifest`
 *     settings/server.env         of an installed server
 *     named/SETTING               each file outside the data folder that a setting names
 *     data/PATH                   keys and other files of the data folder
 *     database/TABLE/NUMBER.gz    the table's rows, in pieces
 */
import { lstat, readdir, readFile } from 'node:fs/promises';
import { basename, isAbsolute, join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { createGunzip, gzip } from 'node:zlib';
import type { DatabaseLayout, Snapshot, TablePart } from '@trustmonitor/coordinator/backups';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { readSettingsText } from '../server/settings-file.ts';
import type { Entry, Piece } from './archive.ts';
import { inPieces } from './in-pieces.ts';
import type { Installation } from './installation.ts';
import { TrustMonitorError } from '@trustmonitor/protocol';

export const FORMAT = 1;
export const MANIFEST = 'manifest.json';
export const SETTINGS = 'settings/server.env';

export interface Manifest {
  readonly format: number;
  readonly madeAt: string;
  /** The installed server's release and paths; null for the data of `up`. */
  readonly server: { readonly release: string | null; readonly places: Places } | null;
  readonly database: DatabaseLayout;
}

/** In the data folder: what a start makes again, what the database holds, other backups, and a spool's spare and note, which may be ahead of its files. */
const LEFT_OUT =
  /^(\.gitignore|postgres|backups|backup\.(stamp|members)|channels\.json|database\.state|logs|run|restoring|replaced-[^/]*|stack\.(json|lock)|server\.log|nats\/(?!port$).*)$|\.new$|\/spool\/(head|spare\.tmp)$/;
const MAX_FILE_BYTES = 64 << 20;
const PIECE_BYTES = 8 << 20;
const UNPACKING = { chunkSize: 256 << 10 };
const SAMPLE_BYTES = 128 << 10;
/** A piece whose sample keeps more of its size than this is stored as it is. */
const WORTH_COMPRESSING = 0.8;

/**
 * Files of the data folder. `note` gets a line for each that a backup cannot hold.
 *
 * A folder is listed again if a file was gone when its turn came. An agent renames a spool file when it is full,
 * and a restored agent that lacked this file would use its numbers again, which forks its chain.
 */
export async function readDataFiles(
  installation: Installation,
  note: (line: string) => void,
  folder = installation.paths.root,
): Promise<Entry[]> {
  const read = new Map<string, Entry[] | null>();
  for (;;) {
    const names = await readdir(folder).catch(ifGone([]));
    const unread = names.filter((name) => !read.has(name));
    for (const name of unread)
      read.set(name, await readEntries(installation, note, join(folder, name)));
    if (unread.every((name) => read.get(name) !== null))
      return names.flatMap((name) => read.get(name) ?? []);
  }
}

/** Of a file or a folder. Null if it is gone. */
async function readEntries(
  installation: Installation,
  note: (line: string) => void,
  path: string,
): Promise<Entry[] | null> {
  const { places, paths } = installation;
  const inside = relative(paths.root, path);
  if (LEFT_OUT.test(inside) || basename(path) === 'lost+found') return [];
  // A server's root key belongs offline. `up` needs its own at every start.
  if (places !== null && path === paths.rootKeyFile) return [];
  const found = await lstat(path).catch(ifGone(null));
  if (found === null) return null;
  if (found.isSocket()) return [];
  if (found.isDirectory()) return readDataFiles(installation, note, path);
  if (found.isFile() && found.size <= MAX_FILE_BYTES) {
    const body = await readFile(path).catch(ifGone(null));
    return body && [{ name: `data/${inside}`, body, mode: found.mode & 0o777 }];
  }
  if (path === paths.keysFolder || path.startsWith(join(paths.keysFolder, sep))) {
    throw new TrustMonitorError(
      'backup.failed',
      `${path} is a link, so the backup would lack keys`,
      {
        hint: 'put the keys themselves there',
      },
    );
  }
  note(`${path} is not in the backup: it is a link, or larger than 64 MB.`);
  return [];
}

/** Agents delete and rename files while they are listed. */
function ifGone<T>(value: T) {
  return (error: unknown): T => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return value;
    throw error;
  };
}

export async function readSettingsFiles(
  { places, environment }: Installation,
  note: (line: string) => void,
): Promise<Entry[]> {
  if (places === null) return [];
  const entries: Entry[] = [{ name: SETTINGS, body: Buffer.from(await readSettingsText(places)) }];
  for (const [name, path = ''] of Object.entries(environment)) {
    const isFile = name.endsWith('_FILE') || name === 'NODE_EXTRA_CA_CERTS';
    if (!isFile || !isAbsolute(path) || path.startsWith(`${places.data}/`)) continue;
    const body = await readFile(path).catch(() => null);
    if (body === null) note(`${path} (${name}) is not in the backup: it cannot be read.`);
    else entries.push({ name: `named/${name}`, body });
  }
  return entries;
}

export async function* entriesOf(
  manifest: Manifest,
  files: readonly Entry[],
  snapshot: Snapshot,
): AsyncGenerator<Entry> {
  yield { name: MANIFEST, body: Buffer.from(JSON.stringify(manifest)) };
  yield* files;
  for (const table of snapshot.layout.tables) {
    let number = 0;
    for await (const rows of inPieces(snapshot.read(table), PIECE_BYTES)) {
      const body = await compress(rows);
      yield { name: `database/${table.name}/${`${++number}`.padStart(6, '0')}.gz`, body };
    }
  }
}

/** Most of a database is compressed already. Deflating that again would take minutes, and so would inflating it. */
async function compress(rows: Buffer): Promise<Buffer> {
  const sample = rows.subarray(0, SAMPLE_BYTES);
  const { length } = await promisify(gzip)(sample, { level: 1 });
  return length > sample.length * WORTH_COMPRESSING
    ? promisify(gzip)(rows, { level: 0, chunkSize: rows.length + SAMPLE_BYTES })
    : promisify(gzip)(rows, { level: 1, chunkSize: 1 << 20 });
}

/** The table whose rows an entry holds, if any. */
export const tableOf = (name: string): string | undefined => /^database\/([^/]+)\//.exec(name)?.[1];

export async function* tablePartsOf(pieces: AsyncIterable<Piece>): AsyncGenerator<TablePart> {
  const source = pieces[Symbol.asyncIterator]();
  let next = await source.next();
  async function* restOfEntry() {
    while ((next = await source.next()).done !== true && !next.value.isFirst) {
      yield next.value.bytes;
    }
  }
  try {
    while (next.done !== true) {
      const table = tableOf(next.value.name);
      if (table === undefined) {
        next = await source.next();
        continue;
      }
      // The pipeline's error is that of its last stream.
      const rows = pipeline(restOfEntry, createGunzip(UNPACKING), () => undefined);
      for await (const bytes of rows) yield { table, bytes: bytes as Buffer };
    }
  } finally {
    await source.return?.();
  }
}
