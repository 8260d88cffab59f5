/** How numbers are read from texts. */
import { expect, test } from 'vitest';
import { readNumeral, type Spelling } from '../../src/values/numerals.ts';

function read(text: string, spelling?: Spelling): string {
  const numeral = readNumeral(text, spelling);
  return typeof numeral === 'string' ? numeral : numeral.digits + numeral.unit;
}

test.each(
  Object.entries({
    '14': '14',
    '1.50': '1.50',
    '1.015': '1.015',
    '.05': '0.05',
    '-.5': '-0.5',
    '+5.': '5',
    '-0': '0',
    '−3': '-3',
    '00.062': '0.062',
    '4.2e+07': '42000000',
    '1.015E-5': '0.00001015',
    '1.8446744073709552e+19': '18446744073709552000',
    '9007199254740993': '9007199254740993',
    '87 %': '87%',
    '-$1,600.00': '-1600.00',
    'R$ 179,95': '179.95',
    '1 234 567,8 €': '1234567.8',
    "1'234.5": '1234.5',
    '1,23,456': '123456',
    '0,125': '0.125',
    True: '1',
    false: '0',
    '1,015': 'ambiguous',
    '1.015 €': 'ambiguous',
  }),
)('%s is %s', (text, expected) => expect(read(text)).toBe(expected));

test.each([
  '',
  '.',
  '-',
  'NaN',
  '+Inf',
  '1e31',
  '1.2.3',
  '10.0.0.1',
  '5 GB',
  '0x1F',
  '--1',
  '1,2,3',
  '2026-01-01',
  'constructor',
])('%j is no number', (text) => expect(read(text)).toBe('not_number'));

test.each<[string, Spelling, string]>([
  ['1.015', { isForPeople: true }, 'ambiguous'],
  ['19.99', { isForPeople: true }, '19.99'],
  ['1.015 €', { decimal: ',' }, '1015'],
  ['1.015 €', { decimal: '.' }, '1.015'],
  ['1,015', { decimal: '.' }, '1015'],
  ['1.5', { decimal: ',' }, 'not_number'],
])('%s with %j is %s', (text, spelling, expected) => expect(read(text, spelling)).toBe(expected));
