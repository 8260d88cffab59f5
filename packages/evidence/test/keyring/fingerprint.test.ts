import type { RootFile } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { isFingerprint, isFingerprintOf, rootFingerprint } from '../../src/index.ts';
import { incidentFixture } from '../fixture/incident.ts';

const { root } = incidentFixture().net;
const fingerprint = rootFingerprint(root);

test('a fingerprint ignores formatting, and differs between roots', () => {
  expect(fingerprint).toMatch(/^(?:[0-9A-HJKMNP-TV-Z]{4}-){7}[0-9A-HJKMNP-TV-Z]{4}$/);
  const spoken = fingerprint.toLowerCase().replaceAll('0', 'o').replaceAll('1', 'l');
  expect(isFingerprintOf(` ${spoken.replaceAll('-', ' ')} `, root)).toBe(true);
  expect(isFingerprint(fingerprint.slice(1))).toBe(false);

  const [first] = root.keys;
  const others: RootFile[] = [
    { ...root, network: 'other' },
    { ...root, threshold: root.threshold + 1 },
    { ...root, keys: [...root.keys, { ...first!, kid: 'A'.repeat(43) }] },
  ];
  for (const other of others) expect(isFingerprintOf(fingerprint, other)).toBe(false);
});

test('the order of the keys does not matter, and a pinned key ring does', () => {
  const two = [...root.keys, { ...root.keys[0]!, kid: 'A'.repeat(43) }];
  const pinned = { version: 3, digest: 'ab'.repeat(32) };
  expect(rootFingerprint({ ...root, keys: two.toReversed() })).toBe(
    rootFingerprint({ ...root, keys: two }),
  );
  expect(rootFingerprint({ ...root, keyring: pinned })).not.toBe(rootFingerprint(root));
});
