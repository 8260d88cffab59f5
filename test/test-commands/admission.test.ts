/** The gate runs as few files at once as keep the cores busy. */
import { expect, test } from 'vitest';
import { Admission } from '../../scripts/tests/admission.ts';

const [IDLE, BUSY, FULL] = [1, 0.2, 0];

function queue(names: string) {
  const admission = new Admission(2);
  const started: string[] = [];
  const leaves = new Map(
    names.split('').map((name) => [name, admission.enter(() => started.push(name))]),
  );
  return { admission, list: () => started.join(''), end: (name: string) => leaves.get(name)!() };
}

test('a full machine still runs the fewest files, in their order', () => {
  const { admission, list, end } = queue('abcd');
  admission.adapt(FULL);
  expect(list()).toBe('ab');
  end('b');
  expect(list()).toBe('abc');
});

test('each idle sample adds one file, and a full one takes one place away', () => {
  const { admission, list, end } = queue('abcdefg');
  for (const sample of [IDLE, IDLE, BUSY]) admission.adapt(sample);
  expect(list()).toBe('abcd');
  end('a');
  expect(list()).toBe('abcde');
  admission.adapt(FULL);
  end('b');
  expect(list()).toBe('abcde');
  end('c');
  expect(list()).toBe('abcdef');
});

test('a file whose worker is lost never starts, and one that ends twice frees one place', () => {
  const { list, end } = queue('abcde');
  for (const name of 'caa') end(name);
  expect(list()).toBe('abd');
});
