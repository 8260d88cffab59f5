/**
 * The standalone verifier. scripts/build/verifier.ts bundles it into the package
 * `trustmonitor-verify`. `trustmonitor verify` also uses that bundle, because it loads faster.
 */
import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { command as verifyCommand } from './verify.ts';
import { runProcess } from '../../../platform/run.ts';

const { version } = JSON.parse(readFileSync(beside('package.json'), 'utf8')) as {
  version: string;
};

/** `trustmonitor-verify BUNDLE --root FILE`. */
export const runAlone = (): Promise<void> =>
  runProcess(version, (context) =>
    verifyCommand(context, 'trustmonitor-verify', readPage).version(
      version,
      '-V, --version',
      'print the version',
    ),
  );

/** `trustmonitor verify BUNDLE --root FILE`. */
export const runAsCommand = (): Promise<void> =>
  runProcess(version, (context) =>
    new Command('trustmonitor').addCommand(verifyCommand(context, 'verify', readPage)),
  );

const readPage = (): Promise<Uint8Array> => readFile(beside('verify.html'));

/** A file of the built package. */
function beside(name: string): URL {
  return new URL(name, import.meta.url);
}
