import { sealBatch, signerFromSeed, type openBatch } from '@trustmonitor/evidence';
import { TrustMonitorError, receiptParser, type Result } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { countVotes } from '../../../src/core/votes/count-votes.ts';
import { Decisions } from '../../../src/core/rounds/decisions.ts';
import { classifyRefusal } from '../../../src/core/rounds/past-rounds.ts';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';
import { committed, refused, refusedUnopened } from '../../../src/core/votes/receipts.ts';

const header = {
  network: 'test',
  agent: 'eu-1',
  seq: 7,
  prev: null,
  sealedAt: '2026-01-31T12:00:00.000Z',
  seen: null,
};
const signer = signerFromSeed(new Uint8Array(32).fill(7));
const sealed = sealBatch(header, [{ any: 'thing' } as unknown as Result], signer);
const opened = {
  digest: sealed.digest,
  batch: { agent: 'eu-1', seq: 7 },
  key: signer,
  leaves: [],
} as unknown as ReturnType<typeof openBatch>;
const why = new TrustMonitorError('signature.invalid', 'x'.repeat(500));

describe('a receipt', () => {
  test('identifies the batch and its status', () => {
    const name = { v: 1, agent: 'eu-1', seq: 7, batch: sealed.digest, compression: true };
    expect(committed(opened)).toEqual({ ...name, status: 'committed', reason: '' });
    expect(refused(opened, 'no')).toEqual({ ...name, status: 'refused', reason: 'no' });
  });

  test('always matches the schema', () => {
    const unopened = refusedUnopened('eu-1', sealed.message, why);
    for (const receipt of [committed(opened), refused(opened, 'x'.repeat(999)), unopened]) {
      expect(receiptParser.check(receipt)).toBe(true);
    }
  });
});

describe('a batch that could not be opened', () => {
  test('is identified from its header and refused to its sender with the error code', () => {
    expect(refusedUnopened('us-1', sealed.message, why)).toMatchObject({
      agent: 'us-1',
      seq: 7,
      batch: sealed.digest,
      status: 'refused',
      reason: expect.stringMatching(/^signature\.invalid: x+$/) as string,
    });
  });

  test('gets no receipt if it cannot be identified', () => {
    const texts = ['', '{}', 'no json', '{"payload":"!!"}', '[]', '\n', '\u0000'];
    for (const text of texts) {
      expect(refusedUnopened('eu-1', new TextEncoder().encode(text), why)).toBeNull();
    }
    expect(refusedUnopened('eu-1', Uint8Array.of(0xff, 0xfe, 0x0a), why)).toBeNull();
  });
});

test('a batch that was sent again before its receipt is logged once', () => {
  const exclusions = {
    regions: new Set<string>(),
    drained: new Set<string>(),
    isProbation: () => false,
  };
  const decisions = new Decisions();
  for (const arrivedAtMs of [0, 2_000]) {
    countVotes(decisions, { opened, shard: 0, arrivedAtMs }, { scheduler: new Map(), exclusions });
  }
  expect(decisions.batchHeads.map(({ digest }) => digest)).toEqual([sealed.digest]);
});

test('a vote for a round before the last is late, and one for an unknown later round is foreign', () => {
  const state = { pastRounds: [newRoundId(2_000)] };
  const refusal = (atMs: number) =>
    classifyRefusal({ reason: 'foreign', round: newRoundId(atMs) }, state);
  expect([refusal(1_000), refusal(3_000)]).toEqual(['late', 'foreign']);
});
