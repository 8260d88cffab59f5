// What the test files are, from their text alone: importing one may start a network.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { ROOT } from '../steps.mjs';

const TYPE_IMPORT = /^(?:import|export) type [^';=]*from '[^']+'/gm;
/** In an import, or as the path of a script to start. */
const NAMED_CODE = /'([\w./-]+\.(?:tsx?|[cm]?js))'/g;
/** The ways to a broker or a database. Every helper of the tests ends in one of them. */
const SERVER =
  /\b(?:createTestDatabase|testPostgres|testNats|testNatsBinary|startTestBroker|startPostgres|startNatsServer|sharedNetwork)\(/;

/** A path as the commands write it: from the root, and with forward slashes. */
export const toRelativePath = (path: string): string => relative(ROOT, path).replaceAll('\\', '/');

const texts = new Map<string, string>();

/** The text of a file, by its path from the root. Empty for one that is not there. */
export function readSource(file: string): string {
  const path = join(ROOT, file);
  return texts.getOrInsertComputed(file, () =>
    existsSync(path) ? readFileSync(path, 'utf8') : '',
  );
}

/** All test files, relative to the root. */
export function listTestFiles(): string[] {
  const packages = readdirSync(join(ROOT, 'packages')).map((name) => `packages/${name}/test`);
  return ['test', ...packages]
    .filter((folder) => existsSync(join(ROOT, folder)))
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${name.replaceAll('\\', '/')}`,
      ),
    )
    .filter((file) => file.endsWith('.test.ts'))
    .toSorted();
}

const namedCode = new Map<string, string[]>();

/** The helpers and scripts that a file names by a relative path. The product's sources are not among them. */
function listNamedCode(file: string): string[] {
  return namedCode.getOrInsertComputed(file, () =>
    [...readSource(file).replaceAll(TYPE_IMPORT, '').matchAll(NAMED_CODE)]
      .map(([, path = '']) => posix.join(file, '..', path))
      .filter((one) => !/^packages\/[^/]+\/(?:src|dist)\/|^dist\/|\.test\.ts$/.test(one))
      .filter(readSource),
  );
}

/** A test file and the helpers that it imports or starts, however indirectly. */
function listTestCode(file: string): string[] {
  const found = new Set([file]);
  for (const one of found) for (const named of listNamedCode(one)) found.add(named);
  return [...found];
}

/** Whether a test file, or a helper that it imports, can start a broker or a database. */
export const startsServer = (file: string): boolean =>
  listTestCode(file).some((one) => SERVER.test(readSource(one)));
