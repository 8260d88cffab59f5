/** Reads the evidence in the files, PDFs, ZIP archives and folders that a user names. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { MAX_CONTAINER_BYTES, Unpacker, type Unpacked } from '@trustmonitor/evidence/files';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { nameFile } from '../read-within.ts';
import { readBounded } from './files.ts';

interface GivenEvidence extends Unpacked {
  /** The user named one signed file, and nothing that holds files. */
  readonly isPlain: boolean;
}

/** `evidence` or `refused` has at least one file. Throws `input.malformed` or `input.too_large`. */
export async function readEvidence(paths: readonly string[]): Promise<GivenEvidence> {
  const unpacker = new Unpacker();
  for (const path of paths) {
    const isFolder = path !== '-' && (await inspect(path))?.isDirectory() === true;
    await (isFolder ? addFolder : addFile)(unpacker, path);
  }
  const { evidence, roots, refused, skipped } = unpacker;
  const isPlain =
    paths.length === 1 && evidence[0]?.name === Unpacker.label(nameFile(paths[0] ?? ''));
  if (evidence.length + refused.length > 0) return { evidence, roots, refused, skipped, isPlain };
  const only = roots.length === 0 ? '' : ', only a root file';
  throw new TrustMonitorError(
    'input.malformed',
    `there is no evidence in ${paths.map(nameFile).join(', ')}${only}`,
    {
      hint: 'name the PDF or JSON file of a report or an incident, or a folder or ZIP archive with them',
    },
  );
}

const inspect = (path: string) => stat(path).catch(() => null);

async function addFile(unpacker: Unpacker, path: string): Promise<void> {
  unpacker.add(nameFile(path), await readBounded(path, MAX_CONTAINER_BYTES, 'evidence file'));
}

/** Skips links to folders, which can form a loop, and pipes, which can block. */
async function addFolder(unpacker: Unpacker, folder: string): Promise<void> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((cause: unknown) => {
    throw new TrustMonitorError('input.malformed', `the folder ${folder} cannot be read`, {
      hint: 'check who may read it',
      cause,
    });
  });
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) await addFolder(unpacker, path);
    else if (Unpacker.wants(path) && (await inspect(path))?.isFile() !== false)
      await addFile(unpacker, path);
    else unpacker.skip(path);
  }
}
