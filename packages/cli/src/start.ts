/** Runs the command that the process's arguments name. */
import { existsSync, readFileSync } from 'node:fs';
import { programOf } from './commands/index.ts';
import { runProcess } from './platform/run.ts';
import { installedData } from '@trustmonitor/cli-base/data-folder/installed-server';

export async function start(): Promise<void> {
  // `up` starts a separate stack and never uses a server's data.
  const serverData = process.argv[2] === 'up' ? undefined : installedData();
  const packageFile = readFileSync(new URL('../package.json', import.meta.url), 'utf8');
  const { version } = JSON.parse(packageFile) as { version: string };
  // Written by a build in a checkout. It is only shown: the other packages of a checkout lack it.
  const commitFile = new URL('commit.txt', import.meta.url);
  const isAsked = ['--version', '-V'].includes(process.argv[2] ?? '');
  const commit = isAsked && existsSync(commitFile) ? readFileSync(commitFile, 'utf8') : '';
  await runProcess(version + commit, programOf, serverData);
}
