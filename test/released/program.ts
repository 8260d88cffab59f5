/** The previous release's programs, which the tests' set-up builds. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PREVIOUS_CHECKOUT } from '../../scripts/judges/releases.mjs';

export const NOT_BUILT = 'needs the previous release: run node scripts/judges/releases.mjs';

export interface Released {
  /** The checkout, with its docs and its unbundled packages. */
  readonly folder: string;
  /** The bundled program, which has the three scripts below. */
  readonly program: string;
  readonly cli: string;
  readonly agent: string;
  readonly coordinator: string;
}

/** Null if it is not built. */
export function releasedProgram(): Released | null {
  if (!existsSync(PREVIOUS_CHECKOUT)) return null;
  const program = join(PREVIOUS_CHECKOUT, 'dist/program');
  return {
    folder: PREVIOUS_CHECKOUT,
    program,
    cli: join(program, 'packages/cli/bin/trustmonitor.js'),
    agent: join(program, 'packages/agent/dist/main.js'),
    coordinator: join(program, 'packages/coordinator/dist/main.js'),
  };
}
