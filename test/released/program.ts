/** The previous release's programs, which the tests' set-up builds. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as protocol from '@trustmonitor/protocol';
import { PREVIOUS, PREVIOUS_CHECKOUT, RELEASES } from '../../scripts/judges/releases.mjs';
import { isLongRun } from '../support/long-run.ts';

export { PREVIOUS, RELEASES };
export type Version = string;
/** Those whose data is recorded. */
export const VERSIONS = Object.keys(RELEASES).filter((version) =>
  existsSync(join(import.meta.dirname, 'data', version)),
);

export const isBefore = (version: Version, other: Version): boolean =>
  VERSIONS.indexOf(version) < VERSIONS.indexOf(other);

/** For a slow story that each release repeats: all of `versions` in the long run, or else the last. */
export const sampleNewest = <T>(versions: readonly T[]): readonly T[] =>
  isLongRun ? versions : versions.slice(-1);

/** The same, with the first too. */
export const sampleEnds = (versions: readonly Version[]): readonly Version[] =>
  isLongRun ? versions : [...versions.slice(0, 1), ...versions.slice(-1)];

/** The recorded shapes of its API. The server ships those of the command lines that refuse unknown fields. */
export const locateShapes = (version: Version): string =>
  isBefore(version, '0.3.0')
    ? `packages/coordinator/pages/api-${version}.json`
    : `test/released/surface/api-${version}.json`;

export const NOT_IN_CLONE = 'needs the previous release: node scripts/judges/releases.mjs';

/** Recorded data is as old as its release, so a start on it confirms the date, as its operator would. */
export const confirmedDate = () => ({ TM_CONFIRM_DATE: new Date().toISOString().slice(0, 10) });

export interface Released {
  /** The checkout, with its docs and its unbundled packages. */
  readonly folder: string;
  /** The bundled program, which has the three scripts below. */
  readonly program: string;
  readonly cli: string;
  readonly agent: string;
  readonly coordinator: string;
}

/** Null for any release but the previous one, and if that is not built. */
export async function releasedProgram(version?: Version): Promise<Released | null> {
  if (version !== PREVIOUS || !existsSync(PREVIOUS_CHECKOUT)) return null;
  const program = join(PREVIOUS_CHECKOUT, 'dist/program');
  return {
    folder: PREVIOUS_CHECKOUT,
    program,
    cli: join(program, 'packages/cli/bin/trustmonitor.js'),
    agent: join(program, 'packages/agent/dist/main.js'),
    coordinator: join(program, 'packages/coordinator/dist/main.js'),
  };
}

/** The release's `@trustmonitor/protocol`. */
export async function loadProtocol(version: Version): Promise<typeof protocol | null> {
  const released = await releasedProgram(version);
  const file = released && join(released.folder, 'packages/protocol/dist/index.js');
  return file === null ? null : ((await import(pathToFileURL(file).href)) as typeof protocol);
}
