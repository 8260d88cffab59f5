/** The agents in the data folder. They witness the log that a restore rolls back. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { MEMORY_FILE, hasOutlived, markRestored } from '@trustmonitor/agent';
import { RootFile, parseTimestamp, parserOf } from '@trustmonitor/protocol';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import type { Backup } from '@trustmonitor/supervisor/backup/source';

async function agentFolders({ agentsFolder }: StackPaths): Promise<string[]> {
  const found = await readdir(agentsFolder, { withFileTypes: true }).catch(() => []);
  return found.filter((one) => one.isDirectory()).map(({ name }) => join(agentsFolder, name));
}

/** The folders of those that remember more than their copies in the backup. */
export async function newerAgents({ files, manifest }: Backup, paths: StackPaths) {
  const madeAtMs = parseTimestamp(manifest.madeAt);
  const newer: string[] = [];
  for (const folder of await agentFolders(paths)) {
    const saved = join('data', relative(paths.root, folder));
    const file = (name: string) => files.find((one) => one.name === join(saved, name))?.body;
    if (await hasOutlived(folder, { madeAtMs, file })) newer.push(folder);
  }
  return newer;
}

/** A witness's tree is not: it would pass for the last one that was seen. */
export function isToRestore(path: string, paths: StackPaths, newer: readonly string[]): boolean {
  if (!path.startsWith(`${paths.agentsFolder}/`)) return true;
  return basename(path) !== MEMORY_FILE && !newer.some((folder) => path.startsWith(`${folder}/`));
}

/** Call when the backup's files are in place. */
export async function markAgents(paths: StackPaths): Promise<void> {
  for (const folder of await agentFolders(paths)) {
    const text = await readFile(paths.rootFile, 'utf8');
    const root = parserOf(RootFile, 'backup.invalid').parseJson(text, paths.rootFile);
    await markRestored(folder, { atMs: Date.now(), root });
  }
}
