/** A value's limits are read and shown in its number format. */
import { expect, test } from 'vitest';
import { readValueRows, writeValueRows } from '../../src/model/values.ts';

const from = 'css(.price)';

test.each([
  ['1.500', ',', 1_500],
  ['1500,5', ',', 1_500.5],
  [' -1.234,5 ', ',', -1_234.5],
  ['1.5', ',', '1.5'],
  ['1,500', '.', 1_500],
  ['1.500', '.', 1.5],
  ['1.500', '', 1.5],
  ['1500,5', '', 1_500.5],
  ['1,500', '', '1,500'],
  ['true', '', 'true'],
])('"%s" with the decimal mark "%s" is %j', (below, decimal, written) => {
  const row = { name: 'price', from, isWatched: false, below, decimal };
  expect(writeValueRows([row])).toMatchObject({ price: { below: written } });
});

test.each([1.125, 1_500, -0.5, 1.5e-7, 4e21])('a stored limit of %d survives an edit', (above) => {
  for (const format of [{}, { decimal: '.' }, { decimal: ',' }]) {
    const values = { price: { from, above, ...format } };
    expect(writeValueRows(readValueRows(values))).toEqual(values);
  }
});
