/** Input is measured before it is cleaned or validated. */
import * as fc from 'fast-check';
import Type from 'typebox';
import { expect, test, vi } from 'vitest';
import { cleanedBy, inputParserOf } from '../../src/parsing/text.ts';
import { normalizeText } from '../../src/values/normalize.ts';

test('a text that is far too long is refused, and never cleaned', () => {
  const clean = vi.fn((text: string) => text.trim());
  const name = cleanedBy(Type.String({ maxLength: 10 }), clean);
  const parser = inputParserOf(Type.Object({ names: Type.Array(name, { maxItems: 2 }) }));
  expect(() => parser.parse({ names: ['a', 'a'.repeat(2_000)] })).toThrow(
    '/names/1 must not have more than 10 characters',
  );
  expect(() => parser.parse({ names: Array.from({ length: 2_000 }, () => 'a') })).toThrow(
    '/names must not have more than 2 items',
  );
  expect(clean).not.toHaveBeenCalled();
  expect(parser.parse({ names: [`a${' '.repeat(500)}`] })).toEqual({ names: ['a'] });
});

test('a union takes what any of its forms takes', () => {
  const form = (type: string, maxLength: number) =>
    Type.Object({ type: Type.Literal(type), text: Type.String({ maxLength }) });
  const parser = inputParserOf(Type.Union([form('short', 1), form('long', 5_000)]));
  const text = 'a'.repeat(5_000);
  expect(parser.parse({ type: 'long', text })).toEqual({ type: 'long', text });
  expect(() => parser.parse({ type: 'short', text })).toThrow('more than 1 characters');
});

test.each(['NFC', 'NFD', 'NFKC', 'NFKD'] as const)('real text has its usual %s', async (form) => {
  const unit = fc.constantFrom('a', 'é', '\u0301', '\u0316', '\uFF9E', 'ᄒ', 'ᅡ', '😀');
  const words = fc.array(fc.string({ unit, maxLength: 30 }), { maxLength: 5 });
  await fc.assert(
    fc.property(words, (all) => {
      expect(normalizeText(all.join(' '), form)).toBe(all.join(' ').normalize(form));
    }),
  );
});

test('a long run of marks keeps them all, and is sorted only 30 at a time', () => {
  const text = `x${'\u0301'.repeat(45)}${'\u0316'.repeat(45)}`;
  const pieces = ['x', '\u0301'.repeat(30), '\u0316'.repeat(15), '\u0301'.repeat(15)];
  expect(normalizeText(text)).toBe(pieces.join('') + '\u0316'.repeat(30));
});
