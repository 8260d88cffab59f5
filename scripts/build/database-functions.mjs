// Joins the coordinator's database functions, each a `.sql` file beside its caller, into the file that it installs.
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

export const DATABASE_FUNCTIONS = 'packages/coordinator/dist/functions.sql';

export function joinDatabaseFunctions(root) {
  const source = join(root, 'packages/coordinator/src');
  return readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.sql'))
    .map((path) => path.replaceAll(sep, '/'))
    .toSorted()
    .map((path) => `-- src/${path}\n${readFileSync(join(source, path), 'utf8')}`)
    .join('\n');
}
