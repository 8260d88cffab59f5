import { expect, test } from 'vitest';
import { ChainPart } from '../../src/recompute/chain-part.ts';
import { Doubts } from '../../src/recompute/doubts.ts';
import type { Voter } from '../../src/recompute/voters.ts';

/** Batch n is sealed at time n, and a letter names its branch. The period begins at 3, and the log has no others. */
test.each([
  ['batches that overtake each other', '1a 4a 2a 5a 3a', true, []],
  ['a hole', '1a 2a 3a 6a', true, ['batch.missing 3 6']],
  ['a hole before the period', '2a 3a 4a', true, []],
  ['a start that was never logged', '5a 6a', true, ['batch.missing 3 5']],
  ['a second chain', '1a 2a 3a 4a 1b 2b', true, ['batch.forked 3 4']],
  ['one of an agent that comes and goes', '1a 2a 3a 4a 1b 2b', false, []],
])('%s', async (_name, logged, hasChain, expected) => {
  const doubts = new Doubts({ fromMs: 3, toMs: 9 });
  const chain = new ChainPart({ agent: 'eu-1', hasChain } as Voter, doubts);
  for (const digest of logged.split(' ')) {
    const seq = Number.parseInt(digest);
    const prev = seq === 1 ? null : `${seq - 1}${digest.charAt(1)}`;
    chain.add({ seq, prev, digest, sealedAtMs: seq, hashes: Buffer.alloc(0) });
  }
  await chain.finish({ payload: () => Promise.resolve(null) });
  expect(doubts.list().map(({ code, fromMs, toMs }) => `${code} ${fromMs} ${toMs}`)).toEqual(
    expected,
  );
});
