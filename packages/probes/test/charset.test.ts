import { expect, test } from 'vitest';
import { decodeText } from '../src/charset.ts';

test.each(['', '; charset=windows-1252', '; charset=ISO-8859-1'])(
  'text/html%s has a euro sign',
  (charset) => {
    expect(decodeText(Buffer.of(0x93, 0x80, 0xe9, 0x94), `text/html${charset}`)).toBe('“€é”');
  },
);

const hex = (bytes: string): string => Buffer.from(bytes, 'hex').toString('latin1');
const SCRIPT = `<script>/*${' '.repeat(2_000)}*/</script>`;
const META = '<meta charset="windows-1251">';
const [CYRILLIC, UTF8] = [hex('caeef0e7e8ede0'), Buffer.from('Корзина').toString('latin1')];

test.each([
  ['a syllable of Windows-949', 'text/html; charset=euc-kr', hex('8c63'), '똠'],
  ['a character of Hong Kong', 'text/html; charset=big5', hex('96f5'), '埗'],
  ['a late element', 'text/html', `<head>${SCRIPT}${META}</head><body>${CYRILLIC}`, 'Корзина'],
  ['an element in the body', 'text/html', `<head>${SCRIPT}</head><body>${META}${UTF8}`, 'Корзина'],
  ['an element in a comment', 'text/html', `<!-- ${META} -->${UTF8}`, 'Корзина'],
  ['an element in JSON', 'application/json', `["<meta charset=windows-1251>${UTF8}"]`, 'Корзина'],
  ['a header and an element', 'text/html; charset=utf-8', `${META}${UTF8}`, 'Корзина'],
  ['an unknown label', 'text/html; charset=none', `${META}${CYRILLIC}`, 'Корзина'],
  ['a declaration', 'text/xml', `<?xml version="1.0" encoding="cp1251"?>${CYRILLIC}`, 'Корзина'],
  ['a mark and a header', 'text/plain; charset=latin1', hex('efbbbf') + UTF8, 'Корзина'],
  ['a mark of UTF-16', 'text/plain', hex('fffe1a04'), 'К'],
  ['a charset that browsers refuse', 'text/html; charset=iso-2022-kr', 'text', '\uFFFD'],
])('%s is read as a browser reads it', (_name, contentType, bytes, shown) => {
  expect(decodeText(Buffer.from(bytes, 'latin1'), contentType)).toContain(shown);
});
