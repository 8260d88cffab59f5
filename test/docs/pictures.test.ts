/** `node scripts/pictures/main.mjs` lists the labels that it photographed. When one of them changes, run it again. */
// @module-tag main
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { listHoles, listPeriodHoles } from '../../scripts/pictures/holes.mjs';
import { readLabels } from '../../scripts/pictures/texts.mjs';

const ROOT = resolve(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const listMatches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);

const { sections, pictures } = JSON.parse(read('docs/images/labels.json')) as {
  sections: string[];
  pictures: Record<string, { source: string; labels: string[] }>;
};

test('the script takes the pictures of the README and the first ten pages, and no others', () => {
  const pages = listMatches(read('docs/README.md'), /^\d+\. \[.*?\]\((.*?)\)/gm);
  const texts = ['README.md', ...pages.map((page) => `docs/${page}`)].map(read);
  const shown = listMatches(texts.join('\n'), /images\/([\w-]+\.png)/g);
  expect(new Set(shown)).toEqual(new Set(Object.keys(pictures)));
});

test.each(Object.entries(pictures))('%s shows only labels that exist', (_, { source, labels }) => {
  expect(labels.length).toBeGreaterThan(3);
  expect(labels.filter((label) => !readLabels(source).has(label))).toEqual([]);
});

// A section's former title often lives on as that of a tab or a page.
test("the pictures show the console's sections", () => {
  const source = read('packages/console/src/shell/sections.tsx');
  expect(sections).toEqual(listMatches(source, /title: '(.*?)'/g));
});

test('a time that is left out is a hole in a chart, and so is a day without a check', () => {
  const [timed, quorum] = [{ latency: { p50Us: 1 } }, { measuredMs: 1 }];
  const buckets = [
    { at: 'whole', quorum, regions: { eu: timed, us: timed } },
    { at: 'left out', quorum, regions: { eu: timed, us: { latency: null } } },
    { at: 'no check', quorum, regions: { eu: null } },
    { at: 'not measured', quorum: null, regions: {} },
    { at: 'begun', quorum: null, regions: {} },
  ];
  expect(listHoles({ step: '15m', buckets })).toEqual(['left out', 'not measured']);
  expect(listHoles({ step: '1d', buckets })).toEqual(['left out', 'no check', 'not measured']);
});

test("a monitor's period has holes where nothing was measured, and everywhere without any time", () => {
  const buckets = [
    { at: 'whole', availability: { measuredMs: 1 } },
    { at: 'not measured', availability: { measuredMs: 0 } },
    { at: 'begun', availability: { measuredMs: 0 } },
  ];
  expect(listPeriodHoles({ latency: {}, buckets })).toEqual(['not measured']);
  expect(listPeriodHoles({ latency: null, buckets })).toEqual(['whole', 'not measured']);
});
