/** What the root signs with a gap, from what the server proposes. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import { HOUR_MS, formatTimestamp, type LogGap } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { declaring } from '../../../src/commands/evidence/log/declare-gap.ts';

const NOW_MS = Date.now();
const hour = (offset: number) => formatTimestamp(NOW_MS + offset * HOUR_MS);
const GAP = { kept: { size: 100 }, from: hour(-24), until: hour(0) } as LogGap;

const ringsOf = (...versions: readonly object[]) =>
  ({
    ring: { keys: [], version: versions.length, ...versions.at(-1) },
    at: (version: number) => ({ ring: versions[version - 1] }),
  }) as unknown as TrustedKeyRing;

test.each([
  ['in the lost part of the log moves to its new place', 150, 120, 120],
  ['at the end of the backup moves too', 100, 120, 120],
  ['that was dated back to before the backup stays', 40, 120, 40],
  ['is not moved into the backup', 150, 40, 150],
  ['is not made up', null, 120, null],
  ['moves up to 10,000 entries after the backup', 150, 10_100, 10_100],
  ['moves no further', 150, 10_101, 150],
  ['may always move to an earlier place', 90_000, 50_000, 50_000],
])('a revocation %s', (_what, revokedAtLogSize, logSize, expected) => {
  const rings = ringsOf({ keys: [{ kid: 'stolen', revokedAtLogSize }] });
  const change = declaring(GAP, rings, { revocations: [{ kid: 'stolen', logSize }] });
  expect(change.ring.keys).toEqual([{ kid: 'stolen', revokedAtLogSize: expected }]);
  expect(change.leftOut).toHaveLength(expected === logSize ? 0 : 1);
});

test('the revocation of a witness stays', () => {
  const keys = [{ kid: 'w', role: 'agent-witness', revokedAtLogSize: 150 }];
  const revocations = [{ kid: 'w', logSize: 160 }];
  expect(declaring(GAP, ringsOf({ keys }), { revocations }).ring.keys).toEqual(keys);
});

test.each([
  ['a version that was replaced before the gap', 1, 1, false],
  ['one whose successor was signed before the gap, to be published in it', 2, 1, true],
  ['one that was replaced in the gap', 3, 1, true],
  ['that one for longer than the grace', 3, 2, false],
  ['the newest version', 4, 1, false],
])('a cover of %s', (_what, version, untilHour, isSigned) => {
  const rings = ringsOf(
    { issuedAt: hour(-900) },
    { issuedAt: hour(-800) },
    { issuedAt: hour(-48), covers: [{ version: 2, until: hour(120) }] },
    { issuedAt: hour(-5) },
  );
  const covers = [{ version, until: hour(untilHour) }];
  const change = declaring(GAP, rings, { covers });
  expect(change.covers).toEqual(isSigned ? covers : []);
  expect(change.leftOut).toHaveLength(isSigned ? 0 : 1);
});

test('a gap that ends in the future is refused', () => {
  expect(() => declaring({ ...GAP, until: hour(2) }, ringsOf({}))).toThrow('still to come');
});
