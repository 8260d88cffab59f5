/** Files that are not valid JSON or YAML. */
import { parseJsonText } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { importGatus, importHar, importOpenApi, importPostman } from '../src/index.ts';

test.each([
  ['{\n "a": [1],\n}', 'line 2, column 10: remove the comma before }'],
  ['{"a": {}\n "b": 2}', 'line 2, column 2: expected a comma'],
  ['{\n // a\n}', 'line 2, column 2: expected a name'],
  ['[\n"C:\\Users"]', 'line 2, column 4: close the text, or escape'],
  ['[\nNaN]', 'line 2, column 1: expected a value'],
  ['[\n"a', 'line 2, column 3: it ends too early'],
])('%j is refused with its line', (text, words) => {
  expect(() => importPostman([{ file: 'x', text }])).toThrow(`x is not JSON: ${words}`);
});

test('no mistake is found in the valid part', async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 3 }), (json) => {
      expect(() => parseJsonText(`${json}\n?`)).toThrow('line 2, column 1: expected nothing');
    }),
  );
});

test.each([importPostman, importHar, importOpenApi, importGatus])(
  '%o refuses deep nesting',
  (read) => {
    const text = `${'{"item":['.repeat(20_000)}${']}'.repeat(20_000)}`;
    expect(() => read([{ file: 'x', text }])).toThrow('nested more than 256 levels');
  },
);
