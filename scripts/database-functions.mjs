// Joins the coordinator's database functions, each a `.sql` file beside its caller, into the file that it installs.
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ROOT } from './steps.mjs';

const SOURCE = join(ROOT, 'packages/coordinator/src');
export const DATABASE_FUNCTIONS = 'packages/coordinator/dist/functions.sql';

export function joinDatabaseFunctions() {
  return readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.sql'))
    .map((path) => path.replaceAll(sep, '/'))
    .toSorted()
    .map((path) => `-- src/${path}\n${readFileSync(join(SOURCE, path), 'utf8')}`)
    .join('\n');
}
