// The program to compare with, bundled by its own scripts as its users got it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { installPreviousRelease, PREVIOUS } from '../../scripts/judges/releases.mjs';

/** The program's folder for the previous release's version. Any other name is such a folder already. */
export async function locateProgram(name) {
  const checkout = name === PREVIOUS ? await installPreviousRelease() : null;
  if (checkout !== null) return join(checkout, 'dist/program');
  if (existsSync(name)) return name;
  throw new Error(`"${name}" is neither the dist/program of a built checkout nor ${PREVIOUS}`);
}
