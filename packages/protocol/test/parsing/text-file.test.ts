import { expect, test } from 'vitest';
import { asWritten } from '../../src/index.ts';

test.each(['\n', '\r\n', '\n\n', ' \n', '\n \n', ' '])(
  'a signed file that ends in %j is the same file',
  (end) => {
    expect(Buffer.from(asWritten(Buffer.from(`{"a":" "}${end}`))).toString()).toBe('{"a":" "}\n');
  },
);
