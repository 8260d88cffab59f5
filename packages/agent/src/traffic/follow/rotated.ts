/** Finds the rotated files of a log. */
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { holds, type Position } from './tail.ts';

export interface LogFile {
  readonly path: string;
  readonly changedMs: number;
}

/** Compressed files are skipped, even if they have unread lines. */
const COMPRESSED = /\.(gz|bz2|xz|zst|lz4|zip)$/;

/** Such as `access.log.1` or `access.log-20261221`, oldest first. */
export async function rotatedOf(log: string): Promise<LogFile[]> {
  const folder = dirname(log);
  const name = basename(log);
  const stem = name.replace(/\.log$/, '');
  const names = await readdir(folder).catch(() => []);
  const isRotated = (other: string): boolean => {
    if (COMPRESSED.test(other)) return false;
    if (other.startsWith(name)) return /^[.-]\d/.test(other.slice(name.length));
    // Caddy and others put the time before the extension: `access-2026-12-21T07-00-00.000.log`.
    return other.startsWith(stem) && /^-\d{4}/.test(other.slice(stem.length));
  };
  const files = await Promise.all(names.filter(isRotated).map((one) => fileAt(join(folder, one))));
  return files
    .filter((file) => file !== null)
    .toSorted((a, b) => a.changedMs - b.changedMs || (a.path < b.path ? 1 : -1));
}

/** Null if the path is missing or not a regular file. */
export async function fileAt(path: string): Promise<LogFile | null> {
  const found = await stat(path).catch(() => null);
  return found?.isFile() === true ? { path, changedMs: found.mtimeMs } : null;
}

/** Which of these files the position is in. */
export async function findPosition(
  files: readonly LogFile[],
  position: Position,
): Promise<LogFile | null> {
  for (const file of files) if (await holds(file.path, position)) return file;
  return null;
}
