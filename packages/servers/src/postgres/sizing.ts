/** Settings that follow the size of the data. They give way to those in the server's own files. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { join, resolve } from 'node:path';
import { layoutOf } from './layout.ts';

const MB = 1024 * 1024;
/** Buffers fill up whatever their size, but only the newest pages are needed, and the system caches the rest. */
const BUFFERS = { shareOfData: 1 / 128, leastMb: 16, mostMb: 1_024, mostOfMemory: 1 / 8 };
/** As initdb writes it. */
const NOT_CHOSEN = /^shared_buffers = 128MB\b/m;

export function buffersMb(dataBytes: number, memoryBytes: number): number {
  const { shareOfData, leastMb, mostMb, mostOfMemory } = BUFFERS;
  const mb = Math.min(dataBytes * shareOfData, memoryBytes * mostOfMemory) / MB;
  return Math.round(Math.max(leastMb, Math.min(mb, mostMb)));
}

/** For `startPostgres`, on the same `dataDirectory`. */
export async function sizedSettings(dataDirectory: string): Promise<Record<string, string>> {
  const { data } = layoutOf(resolve(dataDirectory));
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const settings = {
    shared_buffers: `${buffersMb(await bytesIn(join(data, 'base')), memoryBytes)}MB`,
    // After each checkpoint, every page that changes is written twice in full. `max_wal_size` still bounds a recovery.
    checkpoint_timeout: '30min',
    wal_compression: 'on',
    // Signs of life do not wait for the disk, and reach it with the next commit that does.
    wal_writer_delay: '10s',
    // Its launcher is a process, and nothing here subscribes.
    max_logical_replication_workers: '0',
    // Otherwise every table of a few rows that change is vacuumed and analysed each minute.
    autovacuum_vacuum_threshold: '2000',
    autovacuum_analyze_threshold: '2000',
  };
  const read = (file: string) => readFile(join(data, file), 'utf8').catch(() => '');
  const main = (await read('postgresql.conf')).replace(NOT_CHOSEN, '');
  const chosen = `${main}\n${await read('postgresql.auto.conf')}`;
  // An included file may set any of them.
  const isChosen = (name: string) => new RegExp(`^\\s*(${name}\\b|include)`, 'im').test(chosen);
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !isChosen(name)));
}

async function bytesIn(folder: string): Promise<number> {
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  const files = await Promise.all(names.map((name) => stat(join(folder, name)).catch(() => null)));
  return files.reduce((bytes, file) => bytes + (file?.size ?? 0), 0);
}
