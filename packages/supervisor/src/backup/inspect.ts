/** Reads a backup to its end without changing anything: the read-back, and a restore's first step. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readArchive, type Bytes, type Entry } from './archive.ts';
import { FORMAT, MANIFEST, tableOf, type Manifest } from './contents.ts';

export interface Inspected {
  readonly manifest: Manifest;
  /** Everything but the database. */
  readonly files: readonly Entry[];
}

/** Throws `backup.invalid`. */
export async function inspectBackup(bytes: Bytes, key: string, where: string): Promise<Inspected> {
  const invalid = (what: string, hint = 'take the backup before it') =>
    new TrustMonitorError('backup.invalid', `${where} ${what}`, { where, hint });
  const read: (Omit<Entry, 'body'> & { chunks: Buffer[] })[] = [];
  const tables = new Set<string>();
  for await (const { name, mode, isFirst, bytes: chunk } of readArchive(bytes, key, where)) {
    if (name.split('/').includes('..')) throw invalid('names a file outside its folder');
    const table = tableOf(name);
    if (table !== undefined) tables.add(table);
    else if (isFirst) read.push({ name, mode, chunks: [] });
    else read.at(-1)?.chunks.push(chunk);
  }
  const files = read.map(({ chunks, ...file }) => ({ ...file, body: Buffer.concat(chunks) }));
  if (files[0]?.name !== MANIFEST) throw invalid('is not a backup of TrustMonitor');
  const manifest = JSON.parse(files[0].body.toString()) as Manifest;
  if (manifest.format !== FORMAT) {
    throw invalid('was made by a newer version', 'restore it with that version or a later one');
  }
  const missing = manifest.database.tables.find(({ name }) => !tables.has(name));
  if (missing !== undefined) throw invalid(`lacks the table ${missing.name}`);
  return { manifest, files };
}
