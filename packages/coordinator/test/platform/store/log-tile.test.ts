/** A tile of the log gives back its leaves and batches, in the current form and in that of earlier releases. */
import { createHash } from 'node:crypto';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import {
  packBatches,
  packLeaves,
  unpackBatches,
  unpackLeaves,
} from '../../../src/platform/store/blocks/log-tile.ts';

const digest = (text: string, name = 'sha256'): Buffer => createHash(name).update(text).digest();

const batches = Array.from({ length: 256 }, (_, place) => {
  const payload = JSON.stringify({ seq: place });
  const sig = digest(payload, 'sha512').toString('base64');
  return {
    place,
    agent: `agent-${place % 3}`,
    seq: place,
    receivedAtMs: 1_800_000_000_000 + place,
    leafHashes: Array.from({ length: place % 60 }, (_, i) =>
      digest(`${place} ${i}`).toString('hex'),
    ),
    digest: digest(payload).toString('hex'),
    envelope: JSON.stringify({ payload: btoa(payload), signatures: [{ sig }] }),
    sig,
  };
});
const bodies = batches.map(({ digest: hex, sig }) => {
  const payloadHash = { digest: Buffer.from(hex, 'hex').toString('base64') };
  return JSON.stringify({ spec: { dsseV002: { payloadHash, signatures: [{ content: sig }] } } });
});
const stored = batches.map(({ sig: _sig, ...batch }) => batch);

test.each([false, true])('a tile comes back as it was (legacy: %s)', async (isLegacy) => {
  expect(await unpackLeaves(await packLeaves(bodies, isLegacy))).toEqual(bodies);
  expect(await unpackBatches(bodies, await packBatches(bodies, stored, isLegacy))).toEqual(stored);
});

test('earlier releases get compressed text alone', async () => {
  const text = (packed: Buffer): string => brotliDecompressSync(packed).toString();
  expect(text(await packLeaves(bodies, true))).toContain(batches[9]?.sig);
  expect(text(await packBatches(bodies, stored, true))).toContain(batches[9]?.leafHashes[8]);
});

test('a leaf takes little more than its digest and signature', async () => {
  expect((await packLeaves(bodies, false)).length / bodies.length).toBeLessThan(97);
});
