/** `trustmonitor verify` in the bundled program, which has this as a separate entry because it then loads faster. */
import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { command as verifyCommand } from './verify.ts';
import { runProcess } from '../../../platform/run.ts';

export function runAsCommand(): Promise<void> {
  const manifest = readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8');
  return runProcess((JSON.parse(manifest) as { version: string }).version, (context) =>
    new Command('trustmonitor').addCommand(verifyCommand(context, 'verify')),
  );
}
