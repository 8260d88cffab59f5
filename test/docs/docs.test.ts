/** Checks the docs against the code: paths exist, all errors are listed, and the reference is generated. */
// @module-tag main
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CHANNEL_KINDS, ERROR_CATALOGUE } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';

const ROOT = resolve(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const filesIn = (folder: string, recursive: boolean): string[] =>
  readdirSync(join(ROOT, folder), { recursive, encoding: 'utf8' }).map((name) =>
    join(folder, name),
  );
const DOCUMENTS = globSync(
  ['*.md', 'docs/**/*.md', '{scripts,packages}/*/README.md', 'packages/*/src/**/README.md'],
  { cwd: ROOT },
);

/** Explicit ones, and those that GitHub derives from headings. */
const listAnchors = (text: string): string[] =>
  [...text.matchAll(/(?:^#+ |<a id=")((?<=id=")[^"]*|.*)/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

const anchorsOf = (path: string): string[] => listAnchors(read(path));

test('finds the documents', () => {
  expect(DOCUMENTS).toContain('README.md');
  expect(DOCUMENTS).toContain('ARCHITECTURE.md');
});

describe.each(DOCUMENTS)('%s', (document) => {
  test('names only paths that exist', () => {
    const named = [
      ...read(document).matchAll(/`((?:packages|scripts|docs|test|deploy)\/[^\s`*]*)`/g),
    ]
      .map(([, path]) => path ?? '')
      .filter((path) => !/[{}<>$]|\/dist\//.test(path));
    expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  test('has no broken links', () => {
    // Regular expressions in code look like links.
    const text = read(document).replaceAll(/`[^`\n]+`/g, '');
    const links = [...text.matchAll(/\]\(([^)#\s]+)[^)]*\)/g)]
      .map(([, target]) => target ?? '')
      .filter((target) => !/^[a-z]+:/.test(target));
    expect(links.filter((link) => !existsSync(join(ROOT, dirname(document), link)))).toEqual([]);
  });

  test('links only to headings that exist', () => {
    const text = read(document).replaceAll(/`[^`\n]+`/g, '');
    const broken = [...text.matchAll(/\]\(([\w./-]+\.md)?#([^)\s]+)\)/g)].filter(
      ([, page, anchor = '']) =>
        !anchorsOf(page === undefined ? document : join(dirname(document), page)).includes(anchor),
    );
    expect(broken.map(([link]) => link)).toEqual([]);
  });
});

test('docs/README.md lists every guide and reference page', () => {
  const index = read('docs/README.md');
  const pages = DOCUMENTS.flatMap(
    (path) => /^docs\/((?:(?:tutorials|reference)\/)?[^/]+)$/.exec(path)?.[1] ?? [],
  );
  expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual(['README.md']);
});

test('the ten pages to start with have at most 8,000 words, as `wc -w` counts them', () => {
  const pages = [...read('docs/README.md').matchAll(/^\d+\. \[.*?\]\((.*?)\)/gm)];
  expect(pages).toHaveLength(10);
  const words = pages.flatMap(([, page]) => read(`docs/${page}`).match(/\S+/g) ?? []);
  expect(words.length).toBeLessThanOrEqual(8_000);
});

test('the docs have at most 90,000 words, and the guides 50,000', () => {
  const count = (pages: string[]) => pages.flatMap((page) => read(page).match(/\S+/g) ?? []).length;
  const pages = DOCUMENTS.filter((path) => path.startsWith('docs/'));
  const notGuides =
    /^docs\/(?:runbooks\/|contributing\/|(?:benchmarks|evidence|cli|configuration|errors|failures|limits|metrics|reference\/monitors)\.md)/;
  expect(count(pages)).toBeLessThanOrEqual(90_000);
  expect(count(pages.filter((path) => !notGuides.test(path)))).toBeLessThanOrEqual(50_000);
});

function leadsNowhere(address: string): boolean {
  const [page = '', anchor] = address.split('#');
  if (!existsSync(join(ROOT, page))) return true;
  return anchor !== undefined && !anchorsOf(page).includes(anchor);
}

test('the pages that the sources and deploy/ name exist', ({ skip }) => {
  const address = String.raw`docs/[a-z_./-]+\.md(#[a-z0-9-]+)?`;
  const found = spawnSync('git', ['grep', '-hoE', address, 'packages/*/src/*', 'deploy'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  if (found.status !== 0) skip('this is not a git clone');
  expect(found.stdout.trim().split('\n').filter(leadsNowhere)).toEqual([]);
});

test('ARCHITECTURE.md has a row for every package', () => {
  const packages = filesIn('packages', false);
  expect(packages.length).toBeGreaterThan(5);
  const text = read('ARCHITECTURE.md');
  expect(packages.filter((path) => !text.includes(`| \`${path}\` `))).toEqual([]);
});

test('docs/reference/channels.md has a row or a section for every channel type', () => {
  const text = read('docs/reference/channels.md');
  const isDescribed = (type: string) =>
    text.includes(`\n| \`${type}\` `) || text.includes(`\n### ${type}\n`);
  expect(CHANNEL_KINDS.map(({ type }) => type).filter((type) => !isDescribed(type))).toEqual([]);
});

test('docs/errors.md lists exactly the codes of the catalogue', () => {
  const listed = [...read('docs/errors.md').matchAll(/^\| `([a-z_.]+)` .*\| (\d{3}) +\| \S/gm)];
  const expected = Object.entries(ERROR_CATALOGUE).map(([code, { http }]) => [code, String(http)]);
  expect(listed.map(([, code, http]) => [code, http])).toEqual(expected);
});

test('the generated pages are up to date (`npm run docs` writes them)', () => {
  const args = [join(ROOT, 'scripts/docs/main.mjs'), '--check'];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('');
});
