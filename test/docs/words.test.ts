/** Each thing has one word. This keeps the others out of what people read. */
// @module-tag main
import { globSync, readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { listTexts } from '../../scripts/pictures/texts.mjs';

const ROOT = resolve(import.meta.dirname, '../..');

const RETIRED = {
  evidence: /(?<!(?:inclusion|consistency) |[-/])\bproofs?\b(?! of absence)/gi,
  'evidence file': /(?<!(?:CA|Sigstore|entry) |[-/])\bbundles?\b(?!\.\w)/gi,
  channel: /\bnotification channels?\b/gi,
  'change history': /\baudit (?:log|trail|entr)/gi,
  'post-mortem': /\bwrite-?ups?\b/gi,
};
/** The help and the manual also need these in their other senses, such as Terraform's provider. */
const RETIRED_IN_PAGES = {
  ...RETIRED,
  'voting group': /(?<!(?:identity|hosting) )\bproviders?\b/gi,
  'paging problem': /(?<!monitoring )\bgaps?\b/gi,
  'connectivity checks': /\bcanaries\b/gi,
  'external probe': /\bborrowed places?\b/gi,
  rule: /\bjudgements?\b/gi,
};

type Retired = Readonly<Record<string, RegExp>>;

const findRetired = (text: string, retired: Retired): string[] =>
  Object.entries(retired).flatMap(([word, pattern]) =>
    [...text.replaceAll(/\s+/g, ' ').matchAll(pattern)].map(
      ({ input, index }) =>
        `write "${word}" in: ${input.slice(Math.max(0, index - 30), index + 30)}`,
    ),
  );

const listFiles = (folder: string, name: RegExp): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => name.test(file))
    .map((file) => join(folder, file));
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

test.each<[string, Retired]>([
  ['packages/console/src', RETIRED_IN_PAGES],
  ['packages/evidence/page/src', RETIRED_IN_PAGES],
  ['packages/cli/src/commands', RETIRED],
  ['packages/auditor/src', RETIRED],
])('the text of %s', (folder, retired) => {
  const found = listFiles(folder, /\.tsx?$/).flatMap((file) => {
    const source = read(file);
    if (findRetired(source, retired).length === 0) return [];
    const faults = listTexts(file, source).flatMap((text) => findRetired(text, retired));
    return faults.map((fault) => `${file}: ${fault}`);
  });
  expect(found).toEqual([]);
});

test('messages say "is not a", and not "is no"', () => {
  const retired = { 'is not a': /(?<!there )\b(?:is|are) no (?!longer|more|later|earlier)/gi };
  const files = globSync('packages/!(testkit)/{src,page/src}/**/*.{ts,tsx}', { cwd: ROOT });
  expect(files).toContain('packages/alerting/src/cron.ts');
  const found = files.flatMap((file) => {
    const source = read(file);
    if (findRetired(source.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, ''), retired).length === 0)
      return [];
    return listTexts(file, source).flatMap((text) => findRetired(text, retired));
  });
  expect(found).toEqual([]);
});

/** Code, addresses, and markup. */
const NO_PROSE = /```.*?```|`[^`]*`|\]\([^)]*\)|<[!a][^>]*>/gs;

test('the manual', () => {
  const found = ['README.md', ...listFiles('docs', /\.md$/)].flatMap((file) => {
    const faults = findRetired(read(file).replaceAll(NO_PROSE, ''), RETIRED);
    return faults.map((fault) => `${file}: ${fault}`);
  });
  expect(found).toEqual([]);
});

test('labels and sentences are text, and identifiers are not', () => {
  const source = '<a className="a proof" href="/proofs" title="Gaps">View proof</a>';
  expect(listTexts('a.tsx', source)).toEqual(['Gaps', 'View proof']);
});
