import { hash, randomBytes } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { ContentCollector } from '../../src/http/content.ts';

const BODY = randomBytes(500_000);

function collected(keepBytes: number): ContentCollector {
  const plan = { maxBytes: BODY.length, keepBytes, isJudged: true, codings: [] };
  const collector = new ContentCollector({ ...plan, warn: () => undefined });
  for (let at = 0; at < BODY.length; at++) collector.add(BODY.subarray(at, at + 1));
  return collector;
}

function usedBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

test('a body in chunks of one byte is kept whole, in little memory', async () => {
  const before = usedBytes();
  const collector = collected(BODY.length);
  expect(usedBytes() - before).toBeLessThan(10_000_000);
  expect((await collector.finish()).kept?.equals(BODY)).toBe(true);
});

test('one that is too large to keep has the hash of all its bytes', async () => {
  expect(await collected(100_000).finish()).toEqual({
    bytes: BODY.length,
    sha256: hash('sha256', BODY),
    kept: null,
  });
});
