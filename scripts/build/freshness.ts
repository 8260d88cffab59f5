// Whether `dist/program` was built from today's sources. `npm start` installs no Turbo to tell it.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commitSuffix, ROOT } from '../steps.mjs';

export const PROGRAM = join(ROOT, 'dist/program');
const DIGEST_FILE = `${PROGRAM}.sha256`;

/** What the program has copies of, and the sources find in the checkout. */
export const PARTS = {
  console: 'packages/console/dist',
  functions: 'packages/agent/dist/functions',
  pages: 'packages/evidence/dist/page',
};

/** What the program carries unchanged, from outside `packages`. */
export const CARRIED = [
  'LICENSE',
  'docs/runbooks',
  'deploy/grafana/dashboards',
  'deploy/kubernetes',
  'deploy/prometheus/rules.yml',
];

const SOURCES = [...CARRIED, 'package-lock.json', 'scripts/build'];
/** Of a package. */
const NO_SOURCES = /^(?:dist\b.*|node_modules|test|\..*)$/;
/** Generated, and only types. */
const API_TYPES = join('packages/client/src/openapi.ts');

const VERSIONED = ['agent', 'cli', 'coordinator', 'probes', 'supervisor'];

export function digestSources(): string {
  const digest = createHash('sha256');
  const add = (path: string): void => {
    const file = join(ROOT, path);
    if (path === API_TYPES) return;
    const found = statSync(file, { throwIfNoEntry: false });
    if (found?.isFile() === true) digest.update(`${path}\0`).update(readFileSync(file));
    if (found?.isDirectory() !== true) return;
    const isPackage = dirname(path) === 'packages';
    for (const name of readdirSync(file).toSorted()) {
      if (!isPackage || !NO_SOURCES.test(name)) add(join(path, name));
    }
  };
  for (const path of ['packages', ...SOURCES]) add(path);
  return digest.digest('hex');
}

export const isBuiltFrom = (digest: string): boolean =>
  readIfExists(DIGEST_FILE) === digest &&
  ['dist/program', ...Object.values(PARTS)].every((path) => existsSync(join(ROOT, path)));

/** Null while a build is under way, which may fail half done. */
export function recordDigest(digest: string | null): void {
  mkdirSync(dirname(DIGEST_FILE), { recursive: true });
  writeFileSync(DIGEST_FILE, digest ?? '');
}

/** They name the commit, which also changes when no source does. */
export function writeVersions(program: string): void {
  const suffix = commitSuffix();
  for (const path of VERSIONED.map((name) => `packages/${name}/package.json`)) {
    const { name, version, type } = JSON.parse(readFileSync(join(ROOT, path), 'utf8')) as Record<
      'name' | 'version' | 'type',
      string
    >;
    const text = `${JSON.stringify({ name, version: version + suffix, type })}\n`;
    if (readIfExists(join(program, path)) !== text) writeFileSync(join(program, path), text);
  }
}

const readIfExists = (file: string): string | null =>
  existsSync(file) ? readFileSync(file, 'utf8') : null;
