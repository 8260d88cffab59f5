/** The style sheets take type, spacing and corners from the one scale in tokens.css. */
import { readFileSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';

const FOLDER = new URL('../src/style/', import.meta.url);
const read = (name: string): string => readFileSync(new URL(name, FOLDER), 'utf8');
const declarations = readdirSync(FOLDER)
  .filter((name) => name.endsWith('.css'))
  .flatMap((file) =>
    [...read(file).matchAll(/^\s+([a-z-]+):\s([^;{]+);/gm)].map(
      ([, property = '', value = '']) => ({ file, property, value }),
    ),
  );

const pixelsIn = (value: string): number[] =>
  [...value.matchAll(/([\d.]+)(px|rem)/g)].map(
    ([, size, unit]) => Number(size) * (unit === 'px' ? 1 : 16),
  );

test.each<[string, RegExp, (value: string) => boolean]>([
  [
    'sizes of type',
    /^font(?:-size)?$/,
    (value) => pixelsIn(value.replace(/\/.*/, '')).length === 0,
  ],
  ['weights of type', /^font-weight$/, (value) => /^[4-7]00$/.test(value)],
  // Less than the scale's first step only aligns a line or an icon.
  [
    'spaces',
    /^(?:margin|padding|(?:row-|column-)?gap)/,
    (value) => pixelsIn(value).every((px) => px < 4),
  ],
  ['corners', /radius$/, (value) => pixelsIn(value).every((px) => px <= 4 || px === 999)],
])('%s are on the scale', (_what, properties, isOnScale) => {
  const own = declarations.filter(
    ({ file, property }) => file !== 'tokens.css' && properties.test(property),
  );
  expect(own.length).toBeGreaterThan(20);
  expect(own.filter(({ value }) => !isOnScale(value))).toEqual([]);
});

test('every step that is used exists', () => {
  const steps = declarations.flatMap(
    ({ value }) => value.match(/--(?:space|font|radius)[\w-]*/g) ?? [],
  );
  const tokens = read('tokens.css');
  expect([...new Set(steps)].filter((step) => !tokens.includes(`${step}:`))).toEqual([]);
});
