/**
 * Files beyond a limit are refused with its name and their place. Those within the limits are so large here that a
 * quadratic step would take minutes.
 */
import { completeMaintenance, completeMonitor, INPUT_LIMITS } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import {
  importGatus,
  importHttpFile,
  importHurl,
  importList,
  importOpenApi,
} from '../src/index.ts';
import { formatFault, readMonitorsFiles } from '../src/monitors-file/index.ts';
import { UniqueNames } from '../src/unique-names.ts';
import { readYamlValue } from '../src/yaml/index.ts';

const lines = (count: number, line: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => `${line(i)}\n`).join('');
const files = (text: string) => [{ file: 'x', text }];
const readList = (text: string) => importList([{ file: 'x', bytes: Buffer.from(text) }]);

function listFaults(text: string): string[] {
  const checks = { monitor: completeMonitor, window: completeMaintenance };
  const loaded = readMonitorsFiles(files(text), { env: {}, readFile: () => null, checks });
  return loaded.ok ? [] : loaded.faults.map(formatFault);
}

describe('YAML', () => {
  const nest = (inner: string) => `${'['.repeat(100)}${inner}${']'.repeat(100)}`;
  const deepAliases = lines(120, (i) => `a${i}: &a${i} ${nest(i === 0 ? '1' : `*a${i - 1}`)}`);
  const longValue = `a: 1\nb: ${'x'.repeat(INPUT_LIMITS['text-characters'].value + 1)}`;

  test.each([
    ['deep aliases', deepAliases, 3, 'nested more than 256 levels'],
    ['a long value', longValue, 2, '(limit text-characters)'],
    ['many characters', '#\n'.repeat(6_000_001), 1, '(limit yaml-characters)'],
    ['a repeated key', 'a: 1\nb: { c: 1 }\na: 2', 3, /must be unique|given twice/],
  ])('every reader refuses %s', (_, text, line, words) => {
    const message: unknown =
      typeof words === 'string' ? expect.stringContaining(words) : expect.stringMatching(words);
    const where: unknown = expect.stringMatching(`^x:${line}:`);
    expect(() => importGatus(files(text))).toThrow(expect.objectContaining({ message, where }));
    expect(() => readYamlValue(text)).toThrow(expect.objectContaining({ message, line }));
    const [fault] = listFaults(text);
    expect([fault, fault]).toEqual([message, where]);
  });

  test('tokens are counted before they are parsed', { tags: 'scenario' }, () => {
    expect(() => readYamlValue('\n'.repeat(3_000_001))).toThrow('(limit yaml-tokens)');
  });

  test('a list may have many items', { tags: 'long' }, () => {
    expect(listFaults(`a: [${'1,'.repeat(1_400_000)}]`).join()).toContain(
      'a: is not a known field',
    );
  });

  test('a map may have many keys, and each may be a fault', () => {
    const faults = listFaults(`apiVersion: trustmonitor/v1\n${lines(60_000, (i) => `k${i}: 1`)}`);
    expect(faults.at(-1)).toMatch(/^x:60001:1 k59999/);
  });
});

describe('lists', () => {
  test.each([
    ['x:1048577: more than 1,048,576 rows', '\n'.repeat(2_000_000)],
    ['x:2: more than 1,000,000 characters', `a.example\n${'b'.repeat(1_000_001)}`],
    ['x:100001: more than 100,000 monitors', lines(100_001, (i) => `a${i}.example`)],
    ['(limit import-cells)', `url,name${',x'.repeat(500)}\n${lines(50_000, () => 'a.example,A')}`],
  ])('%s', (words, text) => {
    expect(() => readList(text)).toThrow(words);
  });

  test('a heading may have many underscores', () => {
    const { monitors } = readList(`url,name,timeout${'_a'.repeat(60)}!\na.example,A,1`);
    expect(monitors).toMatchObject([{ name: 'A' }]);
  });

  test('direction overrides are removed from an address', () => {
    const { monitors } = readList('url,name\nhttps://a.example/\u202Efdp.exe,A');
    expect(monitors).toMatchObject([{ url: 'https://a.example/fdp.exe' }]);
  });
});

test('equal names are numbered, within the length of an id', () => {
  const names = new UniqueNames();
  expect(['a', 'a-3', 'a', 'a'].map((name) => names.claim(name))).toEqual([
    'a',
    'a-3',
    'a-2',
    'a-4',
  ]);
  const ids = Array.from({ length: 100_000 }, () => names.claim('b'.repeat(63)));
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.at(-1)).toBe(`${'b'.repeat(56)}-100000`);
});

describe('requests', () => {
  test('variables cannot multiply each other', () => {
    const variables = lines(10, (i) => `@v${i} = ${`{{v${i + 1}}}`.repeat(20)}`);
    const text = `${variables}GET https://a.example/{{v0}}`;
    expect(() => importHttpFile(files(text))).toThrow('(limit variable-characters)');
  });

  test('a deep script is left out with a note', () => {
    const { notes } = importHttpFile(
      files(`GET https://a.example/\n\n> {% ${'['.repeat(50_000)} %}`),
    );
    expect(notes[0]?.what).toContain('its script was left out');
  });

  test.each([importHttpFile, importHurl])('%o reads a variable that is never closed', (read) => {
    const text = `POST https://a.example/\n\n\`{{${' '.repeat(20_000)}\``;
    expect(read(files(text)).monitors).toHaveLength(1);
  });
});

describe('OpenAPI', () => {
  const ref = (i: number) => ({ $ref: `#/components/schemas/Kind${i % 40}` });
  const id = { type: 'string' };
  const linksOf = (i: number) => [1, 4, 9, 16].map((step) => ref(i * 7 + step));
  const fieldsOf = (i: number) => ({
    id,
    ...Object.fromEntries(linksOf(i).map((link, j) => [`link${j}`, link])),
  });
  const everyField = Object.keys(fieldsOf(0));

  function importKinds(kind: (i: number) => object) {
    const schemas = Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`Kind${i}`, kind(i)]));
    const content = { 'application/json': { schema: ref(0) } };
    const paths = {
      '/orders': { post: { requestBody: { content }, responses: { 201: { content } } } },
      '/orders/{id}': { get: {} },
    };
    const api = { openapi: '3.0.3', servers: [{ url: 'https://a.example' }], paths };
    const { monitors, notes } = importOpenApi(
      files(JSON.stringify({ ...api, components: { schemas } })),
    );
    const said = notes.filter(({ where }) => where === 'POST /orders').map(({ what }) => what);
    return { monitors, said: said.join('\n') };
  }

  test('optional links are left out, and the response still gives its id', () => {
    const { monitors, said } = importKinds((i) => ({ properties: fieldsOf(i), required: ['id'] }));
    expect(said).toMatch(/^its sample has only the required fields, .*\(limit sample-steps\)$/);
    expect(JSON.stringify(monitors)).toContain('"json":{"id":"string"}');
    expect(JSON.stringify(monitors)).toContain('json($.id)');
  });

  test.each<[string, (i: number) => object]>([
    ['required links', (i) => ({ properties: fieldsOf(i), required: everyField })],
    ['allOf', (i) => ({ allOf: [ref(i + 1), ref(i + 2), { properties: { id } }] })],
    ['oneOf', (i) => ({ oneOf: [{ properties: fieldsOf(i) }, id] })],
    ['lists', (i) => ({ type: 'array', minItems: 1e9, items: ref(i + 1) })],
    ['long texts', () => ({ properties: { id: { type: 'string', minLength: 4e8 } } })],
  ])('%s stay within the budget', (_, kind) => {
    const { monitors, said } = importKinds(kind);
    expect(monitors).toHaveLength(1);
    expect(said).toContain('(limit sample-steps)');
  });
});

test('a field that is too large is refused with its size', () => {
  const labels = lines(INPUT_LIMITS.labels.value + 1, (i) => `      k${i}: v`);
  const text = `apiVersion: trustmonitor/v1\nmonitors:\n  - url: https://a.example/\n    labels:\n${labels}`;
  expect(listFaults(text)).toEqual([expect.stringContaining('than 500 properties, but has 501')]);
});
