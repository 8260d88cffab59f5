/** `trustmonitor` on PATH, for a server that was installed from an archive or by npx. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { quoted } from '@trustmonitor/cli-base/quoted';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { programOf, writeWithFolder } from '@trustmonitor/supervisor/server/service/service';

const MARK = '# Written by trustmonitor server install.';

/** Never replaces or shadows a package's command, which upgrades depend on. */
export async function writeCommand(places: Places, commandName: string): Promise<void> {
  const isPackaged = places.scope !== 'folder' && ['trustmonitor', 'tm'].includes(commandName);
  if (isPackaged || existsSync(places.command)) return;
  const lines = [
    '#!/bin/sh',
    MARK,
    ...(places.scope === 'folder'
      ? [`[ -n "$TM_DATA_DIR" ] || export TM_DATA_DIR=${quoted(places.data)}`]
      : []),
    `TM_COMMAND_NAME=trustmonitor exec ${programOf(places).map(quoted).join(' ')} "$@"`,
  ];
  await writeWithFolder(places.command, `${lines.join('\n')}\n`, 0o755);
}

export async function removeCommand({ command }: Places): Promise<void> {
  if ((await readIfExists(command))?.includes(MARK) === true) await rm(command);
}
