/** What each release stored, as record.mjs keeps it in `data/VERSION`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { RELEASES } from '../../scripts/judges/releases.mjs';

/** Oldest first. */
export const VERSIONS = Object.keys(RELEASES);

export const isBefore = (version: string, other: string): boolean =>
  VERSIONS.indexOf(version) < VERSIONS.indexOf(other);

export const locateRecorded = (version: string, name: string): string =>
  join(import.meta.dirname, 'data', version, name);

/** The SQL of its database. */
export const readDump = (version: string): string =>
  gunzipSync(readFileSync(locateRecorded(version, 'database.sql.gz'))).toString();

/** Recorded data is as old as its release, so a start on it confirms the date, as its operator would. */
export const confirmedDate = () => ({ TM_CONFIRM_DATE: new Date().toISOString().slice(0, 10) });
