import { expect, test } from 'vitest';
import { decodeText } from '../src/charset.ts';

test.each(['', '; charset=windows-1252', '; charset=ISO-8859-1'])(
  'text/html%s has a euro sign',
  (charset) => {
    expect(decodeText(Buffer.of(0x93, 0x80, 0xe9, 0x94), `text/html${charset}`)).toBe('“€é”');
  },
);
