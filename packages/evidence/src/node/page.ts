/** Pages for any browser: each one HTML file, built from `page/` by scripts/build/page.ts. */
import { readFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** The page that verifies a reader's file. Throws `not_found` if it has not been built. */
export const readVerifyPage = (): Promise<Uint8Array> => readPage('verify.html');

/** Fetches the proof of one incident and checks that. Throws like `readVerifyPage`. */
export const readProofPage = (): Promise<Uint8Array> => readPage('proof.html');

/** Verifies the files of a shared report, whose page the coordinator writes. Throws like `readVerifyPage`. */
export const readReportScript = (): Promise<Uint8Array> => readPage('report.js');

async function readPage(name: string): Promise<Uint8Array> {
  try {
    // From `src` and from `dist` alike.
    return await readFile(new URL(`../../dist/page/${name}`, import.meta.url));
  } catch (cause) {
    throw new TrustMonitorError('not_found', `the page ${name} has not been built`, {
      hint: 'build it with `npm run build`',
      cause,
    });
  }
}
