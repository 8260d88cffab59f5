import { expect, test } from 'vitest';
import { withoutPassword } from '../../src/output/words.ts';

test.each([
  ['postgres://tm:p@ss@db/tm', 'postgres://db/tm'],
  ['postgres:///tm?password=p%40ss+w&user=tm', 'postgres:///tm?password=***&user=tm'],
  ["host=db password = 'p w'", 'host=db password =***'],
  ['nats://u:p@a,nats://u:p@b', 'nats://a,nats://b'],
])('%s is shown as %s', (given, shown) => {
  expect(withoutPassword(given)).toBe(shown);
});
