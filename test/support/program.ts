/**
 * The program that tests run: bundled, as users install it. It starts much sooner than the
 * sources, and a run starts hundreds of processes.
 */
import { join, resolve } from 'node:path';

const PACKAGES = resolve(import.meta.dirname, '../../dist/program/packages');

export const CLI = join(PACKAGES, 'cli/bin/trustmonitor.js');
export const COORDINATOR = join(PACKAGES, 'coordinator/dist/main.js');
export const AGENT = join(PACKAGES, 'agent/dist/main.js');

/** The unbundled coordinator, for tests that patch its libraries with a preload script. */
export const SOURCE_COORDINATOR = resolve(
  import.meta.dirname,
  '../../packages/coordinator/src/main.ts',
);
