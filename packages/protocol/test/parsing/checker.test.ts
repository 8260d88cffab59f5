import Type from 'typebox';
import { Check } from 'typebox/schema';
import { expect, test } from 'vitest';
import { checkerOf } from '../../src/parsing/checker.ts';

test('a checker agrees with the interpreter before and after each branch is compiled', () => {
  const shape = Type.Union([
    Type.Object({ type: Type.Literal('a'), size: Type.Integer() }, { additionalProperties: false }),
    Type.Object({ type: Type.Optional(Type.Literal('b')), name: Type.String() }),
    Type.Null(),
  ]);
  const schema = Type.Object({ one: Type.Optional(shape), all: Type.Optional(Type.Array(shape)) });
  const objects = [{}, { type: 'a' }, { type: 'b' }, { type: 'c' }, { type: null }].flatMap(
    (type) =>
      [{}, { size: 1 }, { size: '1' }, { name: '' }, { size: 1, name: '' }].map((rest) => ({
        ...type,
        ...rest,
      })),
  );
  const values = [...objects, null, undefined, 'a', []].flatMap((one) => [{ one }, { all: [one] }]);
  const expected = values.map((value) => Check(schema, value));
  expect(new Set(expected).size).toBe(2);
  const fits = checkerOf(schema);
  for (let pass = 0; pass < 100; pass += 1) expect(values.map(fits)).toEqual(expected);
});
