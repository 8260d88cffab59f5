import { createAccount, createOperator, createUser } from '@nats-io/nkeys';
import { expect, test } from 'vitest';
import { createNkeySeed, keyPairOf, publicNkey } from '../src/nkeys.ts';

test.each([
  ['a user', createUser],
  ['an account', createAccount],
  ['an operator', createOperator],
])('the keys and signatures of %s are those of the NATS library', (_kind, create) => {
  const theirs = create();
  const ours = keyPairOf(Buffer.from(theirs.getSeed()).toString());
  const nonce = Buffer.from('a nonce');
  expect(ours.getPublicKey()).toBe(theirs.getPublicKey());
  expect(ours.getPrivateKey()).toEqual(theirs.getPrivateKey());
  expect(ours.sign(nonce)).toEqual(theirs.sign(nonce));
});

test('a public key is refused as a seed', () => {
  expect(() => keyPairOf(publicNkey(createNkeySeed()))).toThrow('invalid seed');
});
