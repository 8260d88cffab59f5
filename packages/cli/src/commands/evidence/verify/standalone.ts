/** The verifier as one file: scripts/build/verifier.ts bundles this into `verify.mjs`. */
import { command } from './verify.ts';
import { runProcess } from '../../../platform/run.ts';

/** `page` is the verifier for browsers, which `--save-page` writes. */
export const runAlone = (version: string, page: string): Promise<void> =>
  runProcess(version, (context) =>
    command(context, 'trustmonitor-verify', () => Promise.resolve(Buffer.from(page))).version(
      version,
      '-V, --version',
      'print the version',
    ),
  );
