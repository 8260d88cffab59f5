/** Whether the key of the backups would be lost with this machine. */
import { existsSync } from 'node:fs';
import { serverAround } from '@trustmonitor/cli-base/data-folder/installed-server';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { warn, type Finding } from '@trustmonitor/protocol/diagnosis';

export function backupKeyFindings(paths: StackPaths): Finding[] {
  const copy = serverAround(paths.root)?.backupKey;
  if (copy === undefined || !existsSync(copy)) return [];
  const advice = 'no backup opens without it: copy it to two other places, then delete it here';
  return [warn('backup key', `${copy} has not been taken off this machine`, advice)];
}
