/** A witness that cosigns with ML-DSA-44. The key and the signature in the fixture were made by OpenSSL. */
import {
  cosignatureTime,
  formatVkey,
  otherWitnessesOf,
  parseNote,
  parsePolicy,
  parseVkey,
  statedCosignatures,
  vouchedRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { network } from '../fixture/network.ts';
import { firstRing } from '../fixture/world.ts';

const { vkey, note, timeS } = JSON.parse(
  readFileSync(new URL('../fixture/ml-dsa.json', import.meta.url), 'utf8'),
) as { vkey: string; note: string; timeS: number };
const key = parseVkey(vkey);
const signed = parseNote(note);

it('verifies its cosignature', () => {
  expect(formatVkey(key)).toBe(vkey);
  expect(cosignatureTime(signed, key, nodeVerifier)).toBe(timeS);
  expect(statedCosignatures(signed)).toEqual([{ witness: key.name, timeS }]);
});

it('refuses it with another origin, size, time or signature', () => {
  const line = signed.signatures[0]!;
  const { body } = line;
  const bodies = [
    body.with(7, body[7]! ^ 1),
    body.with(99, body[99]! ^ 1),
    body.slice().fill(255, 8),
    body.subarray(0, 72),
  ];
  for (const changed of [
    { ...signed, text: `x${signed.text}` },
    { ...signed, text: signed.text.replace('\n', '\n1') },
    ...bodies.map((other) => ({ ...signed, signatures: [{ ...line, body: other }] })),
  ]) {
    expect(() => cosignatureTime(changed, key, nodeVerifier)).toThrow('does not verify');
  }
});

it('lets a key ring name it as a witness, and not as a log', () => {
  const { ring } = network(vouchedRing(firstRing(), { others: [{ name: key.name, key }] }));
  expect(otherWitnessesOf(ring.document)).toMatchObject([{ key }]);
  expect(() => parsePolicy(`log ${vkey}\nquorum none\n`)).toThrow('another use');
});
