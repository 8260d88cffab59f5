/** The database's functions: each is a `.sql` file beside its caller, also in the bundled program. */
import { readdirSync, readFileSync } from 'node:fs';

const FOLDER = new URL('../../', import.meta.url);

let joined: string | undefined;

export const readDatabaseFunctions = (): string =>
  (joined ??= readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.sql'))
    .map((path) => path.replaceAll('\\', '/'))
    .toSorted()
    .map((path) => `-- src/${path}\n${readFileSync(new URL(path, FOLDER), 'utf8')}`)
    .join('\n'));
