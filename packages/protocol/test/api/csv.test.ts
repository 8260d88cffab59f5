import { expect, test } from 'vitest';
import { formatCsv, formatCsvTable } from '../../src/api/csv.ts';

test.each([
  ['=1+1', "'=1+1"],
  ['+49 30', "'+49 30"],
  ['-x', "'-x"],
  ['@SUM(A1)', "'@SUM(A1)"],
  ['\t =1+1', "'=1+1"],
  ['a;=1+1', '"a;=1+1"'],
  ['a\n=1+1', 'a =1+1'],
  ['say "hi", Zoë', '"say ""hi"", Zoë"'],
  [-1.5, '-1.5'],
  [0, '0'],
  [null, ''],
])('%j is written as %j', (value, field) => {
  expect(formatCsv([[value, 'next']])).toBe(`${field},next\r\n`);
});

test('a file names its encoding, and has a header even without rows', () => {
  const columns = { name: (row: string) => row, length: (row: string) => row.length };
  expect(formatCsvTable(columns, [])).toBe('\uFEFFname,length\r\n');
  expect(formatCsvTable(columns, ['shop'])).toBe('\uFEFFname,length\r\nshop,4\r\n');
});
