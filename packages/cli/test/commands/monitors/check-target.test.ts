import { expect, test } from 'vitest';
import { targetFrom } from '../../../src/commands/monitors/check/target.ts';

test.each([
  ['jdbc:postgresql://db/x?user=a&password=hush', 'jdbc:postgresql://db/x?user=***'],
  ['cache.example,password=hush', 'cache.example,password=***'],
  ['Server=x;Pwd=hush', 'Server=***'],
  ['Server=x;Pwd=a@hush', '***'],
])('%s is refused without its password', (text, shown) => {
  expect(() => targetFrom(text)).toThrow(`"${shown}" is not a valid target`);
});
