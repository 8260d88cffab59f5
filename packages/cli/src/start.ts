/** Runs the command that the process's arguments name. */
import { readFileSync } from 'node:fs';
import { programOf } from './commands/index.ts';
import { runProcess } from './platform/run.ts';
import { installedData } from '@trustmonitor/cli-base/data-folder/installed-server';

export async function start(): Promise<void> {
  // `up` starts a separate stack and never uses a server's data.
  const serverData = process.argv[2] === 'up' ? undefined : installedData();
  const packageFile = readFileSync(new URL('../package.json', import.meta.url), 'utf8');
  const { version } = JSON.parse(packageFile) as { version: string };
  await runProcess(version, programOf, serverData);
}
