/** The small form: its writer, its reader, and which files have it. */
import { nodeVerifier } from '@trustmonitor/evidence/node';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  PAYLOAD_TYPES,
  type Bundle,
  type Envelope,
  type SignedRing,
  BUNDLE_MEDIA_TYPES,
} from '@trustmonitor/protocol';
import {
  RingReader,
  canonicalBytes,
  canonicalText,
  encodeBase64,
  encodeUtf8,
  findKey,
  mediaTypeIn,
  openRings,
  readNewestRing,
  rootFingerprint,
  shrinkRings,
  readProof,
  decodeUtf8,
} from '@trustmonitor/evidence';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { writeEvidenceFile } from '../../src/bundle/write.ts';
import { toEnvelope } from '../../src/keyring/expand.ts';
import { readRing } from '../../src/keyring/read.ts';
import { DIFFERENCE_CASES, whole, withEdits, world } from '../fixture/differences.ts';
import { failedCheck, verifyAny } from '../fixture/failed.ts';
import { parsed } from '../fixture/history.ts';
import { T0, at } from '../fixture/network.ts';
import { makeGap } from '../fixture/variants.ts';

const RUNS = { numRuns: isLongRun ? 10_000 : 60 };
const { signatures } = world.ring;
const wrap = (text: string): Envelope => ({
  payloadType: PAYLOAD_TYPES.keyring,
  payload: encodeBase64(encodeUtf8(text)),
  signatures,
});

const expandRings = (rings: readonly SignedRing[]) => openRings(rings).map(toEnvelope);

describe('differences', () => {
  it('give back any texts', async () => {
    const text = fc.string({
      unit: fc.constantFrom('{', ',', ' ', '\\', 'a', 'b', 'é', '😀'),
      size: 'medium',
    });
    const holds = fc.property(fc.array(text, { maxLength: 4 }), (texts) => {
      expect([...expandRings(shrinkRings(texts.map(wrap)))]).toEqual(texts.map(wrap));
    });
    await fc.assert(holds, RUNS);
  });

  it('hold only what was added, moved or changed', () => {
    const [, small] = shrinkRings(['{a{b{c{d,1,2{z', '{z{a{c{d,1,3{e'].map(wrap));
    expect(small).toEqual({ edits: ['{z', 2, -2, 6, -4, ',3{e'], signatures });
  });

  it.each(DIFFERENCE_CASES)('%s', (_, change, code, detail = '') => {
    const failed = verifyAny(withEdits(change).bytes, world.root).checks.find(({ ok }) => !ok);
    expect(failed?.code ?? 'ok').toBe(code);
    expect(failed?.detail ?? '').toContain(detail);
  });

  it('that are damaged in any way pass only if they give the signed bytes', async () => {
    const edit = fc.oneof(fc.integer({ min: -9, max: 9 }), fc.maxSafeInteger(), fc.string());
    const holds = fc.property(
      fc.nat(),
      fc.nat(2),
      fc.array(edit, { maxLength: 3 }),
      (from, count, added) => {
        const { bytes } = withEdits((edits) =>
          edits.toSpliced(from % edits.length, count, ...added),
        );
        const code = failedCheck(bytes, world.root);
        if (code === null)
          expect([...expandRings(parsed(bytes).keyrings)]).toEqual(world.envelopes);
        else expect(code).toBe('keyring.chain');
      },
    );
    await fc.assert(holds, RUNS);
  });

  it('that expand too far are refused before the first is rebuilt', () => {
    const first = { edits: [' '.repeat(2 ** 20)], signatures };
    const open = (length: number) =>
      openRings([
        first,
        ...Array.from({ length }, () => ({ edits: [2 ** 20], signatures })),
      ]).next();
    expect(open(2_047).done).toBe(false);
    expect(() => open(2_048)).toThrow('the key rings expand to 2148532224 bytes');
  });

  it('of any JSON escape no bound, also in the search for a fingerprint', async () => {
    const hidden = [
      { edits: ['x'], signatures },
      { edits: [{} as never], signatures },
    ];
    expect(() => openRings(hidden).next()).toThrow('the key rings expand');
    const trust = { known: '0'.repeat(32), offered: [] };
    const holds = fc.property(fc.jsonValue({ maxDepth: 2 }), (edit) => {
      const { bytes } = withEdits((edits) => [...edits, edit as never]);
      const { report } = readProof(bytes, trust, { verifier: nodeVerifier });
      expect(report.checks.at(-1)).toMatchObject({
        ok: false,
        detail: expect.not.stringContaining('could not be made'),
      });
    });
    await fc.assert(holds, { numRuns: RUNS.numRuns / 4 });
  });

  it('give the root of a fingerprint that pins any version', () => {
    for (const { version, digest } of world.ring.versions) {
      const root = { ...world.root, keyring: { version, digest } };
      const trust = { known: rootFingerprint(root), offered: [] };
      expect(findKey(withEdits((edits) => edits).bytes, trust)).toMatchObject({
        state: 'known',
        root,
      });
    }
  });
});

describe('the reader that shares entries', () => {
  const { document } = world.ring;
  const ring = {
    ...document,
    gaps: [makeGap(1, 2), makeGap(3, 4)],
    covers: [1, 2].map((version) => ({ version, until: at(T0) })),
    setAside: document.keys.slice(-2).map(({ kid }) => ({ kid, logSize: 1 })),
  };
  const text = canonicalText(ring);
  const attempt = (read: () => unknown): unknown => {
    try {
      return read();
    } catch (error) {
      return String(error);
    }
  };

  it('gives two versions the same objects', () => {
    const reader = new RingReader();
    const entries = [1, 2].flatMap((version) => {
      const { keys, gaps, covers, setAside, delegation } = reader.read(
        canonicalBytes({ ...ring, version }),
      );
      return [keys, gaps, covers, setAside, delegation?.regions].flat();
    });
    expect(new Set(entries).size).toBe(entries.length / 2);
  });

  it('leaves an empty list as it is', () => {
    const empty = { ...ring, delegation: { ...ring.delegation, regions: [] } };
    expect(new RingReader().read(canonicalBytes(empty))).toEqual(empty);
  });

  it('agrees with the plain one on damaged key rings', async () => {
    const reader = new RingReader();
    const joint = fc.constantFrom(
      ...[...text.matchAll(/[[\]{}]|,"\w+":\[/g)].map(({ index }) => index),
    );
    const piece = fc.oneof(
      fc.constantFrom('', ' ', '},{', '}]', ',"keys":[{', '"'),
      fc.tuple(joint, joint).map((ends) => text.slice(...ends)),
    );
    const holds = fc.property(
      fc.oneof(joint, fc.nat(text.length)),
      fc.nat(2),
      piece,
      (from, count, added) => {
        const payload = encodeUtf8(text.slice(0, from) + added + text.slice(from + count));
        expect(attempt(() => reader.read(payload))).toEqual(attempt(() => readRing(payload)));
      },
    );
    await fc.assert(holds, RUNS);
  });

  it('keeps the limits of a list and of the payload', () => {
    const read = (length: number, records: string[] = []) =>
      new RingReader().read(
        Buffer.from(
          text.replace(
            canonicalText(ring.gaps),
            `[${Array.from({ length })
              .fill(canonicalText({ ...makeGap(1, 2), records }))
              .join()}]`,
          ),
        ),
      );
    expect(read(1_000).gaps).toHaveLength(1_000);
    expect(() => read(1_001)).toThrow('/gaps');
    expect(() =>
      read(
        1_000,
        Array.from({ length: 130 }, () => world.ring.digest),
      ),
    ).toThrow('the limit is 8388608');
    expect(() => readNewestRing([])).toThrow('there is no key ring');
  });
});

describe('a file', () => {
  const file = parsed(whole) as Bundle;
  const write = (change: Partial<Bundle>) =>
    writeEvidenceFile(BUNDLE_MEDIA_TYPES, { ...file, ...change });
  const many = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);

  it('is of format 6 if a key ring is a difference', () => {
    expect(decodeUtf8(write({}))).toBe(decodeUtf8(whole));
    const small = write({ keyrings: shrinkRings(file.keyrings) });
    expect(parsed(small)).toEqual(parsed(withEdits((edits) => edits).bytes));
    expect(failedCheck(withEdits((edits) => edits, 5).bytes, world.root)).toBe('bundle.format');
  });

  it.each<[number, string, (count: number) => Partial<Bundle>]>([
    [256, 'key rings', (count) => ({ keyrings: many(count, file.keyrings[0]!) })],
    [64, 'checkpoints', (count) => ({ seenNotes: many(count, '') })],
    [
      8_192,
      'older statements',
      (count) => ({ older: { tlogProof: '', places: many(count, { index: 0, path: [] }) } }),
    ],
  ])('is of format 5 up to %i %s', (most, _, change) => {
    expect([most, most + 1].map((count) => mediaTypeIn(write(change(count))))).toEqual(
      BUNDLE_MEDIA_TYPES.slice(4, 6),
    );
  });
});
