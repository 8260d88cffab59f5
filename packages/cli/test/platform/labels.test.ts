/** What `--label` means where it filters, where it is stored as a selector, and where it is set. */
import { expect, test } from 'vitest';
import { readLabels } from '../../src/platform/input/labels.ts';
import { buildMatcher, selectorOf } from '../../src/platform/input/selector.ts';

const MONITORS = Object.entries({
  prod: { env: 'prod', tier: 'web' },
  preview: { env: 'preview' },
  none: {},
}).map(([id, labels]) => ({ id, group: null, labels }));

const flags = (label: string[]) => ({ monitor: [], group: [], label });

test.each([
  [['env=prod', 'env=preview'], []],
  [['env=pr*', 'env=*d'], ['prod']],
  [['env==prod', 'tier'], ['prod']],
  [['env!=prod'], ['preview', 'none']],
  [['env!=prod', 'env!=preview'], ['none']],
])('%j matches %j', (label, ids) => {
  expect(MONITORS.filter(buildMatcher(flags(label))).map(({ id }) => id)).toEqual(ids);
});

test.each(['=prod', 'env!=', '!env', 'env=~pr.*', 'env!~pr.*', 'env!=prod,tier=web'])(
  '%s is refused',
  (text) => expect(() => buildMatcher(flags([text]))).toThrow('--label'),
);

test('what cannot be stored is refused', () => {
  expect(() => selectorOf(flags(['env=a', 'env=b']))).toThrow('gives env two values');
  expect(() => selectorOf(flags(['env!=a']))).toThrow('cannot leave monitors out');
  expect(() => readLabels(['env=a', 'env=b'])).toThrow('gives env two values');
  for (const text of ['env!=a', 'env']) expect(() => readLabels([text])).toThrow('not name=value');
  expect(readLabels(['query=a=b', 'old='])).toEqual({ query: 'a=b', old: '' });
});
