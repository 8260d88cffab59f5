/** Holds for every field of every resource, including those that are added later. */
import { branchesOf, type SchemaNode } from '@trustmonitor/import/monitors-file';
import { mapValues } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { pack, unpack } from '../../src/terraform/cty.ts';
import { listResourceTypes, type Field } from '../../src/terraform/schema.ts';
import { toInput, toWire } from '../../src/terraform/values.ts';

const SCALARS: Record<string, unknown> = { string: 'a', number: 99.9, integer: 3, boolean: false };

/** Fills every field, and takes the `n`th member of each union. */
function fill(schema: SchemaNode, n: number): unknown {
  const forms = branchesOf(schema).filter(({ type }) => type !== 'null');
  const {
    type = '',
    items,
    properties,
    patternProperties,
    enum: values,
  } = forms[n % forms.length]!;
  if (items) return [fill(items, n), fill(items, n + 1)];
  if (properties) return mapValues(properties, (member) => fill(member, n));
  if (patternProperties) return { ownKey_1: fill(Object.values(patternProperties)[0]!, n) };
  return values?.[0] ?? SCALARS[type] ?? { freeForm: [null] };
}

const listBlocks = (fields: readonly Field[]): (readonly Field[])[] => [
  fields,
  ...fields.flatMap(({ block }) => (block === null ? [] : listBlocks(block))),
];

describe.each(listResourceTypes())('$name', ({ fields }) => {
  test('has distinct names that Terraform accepts', () => {
    for (const block of listBlocks(fields)) {
      const names = block.map(({ name }) => name);
      expect([...new Set(names)].filter((name) => /^[a-z][a-z\d_]*$/.test(name))).toEqual(names);
    }
  });

  test('hides credentials', () => {
    const shown = listBlocks(fields).flatMap((block) => block.filter((one) => !one.isSensitive));
    const credential = /(?:password|token|secrets?|key|headers|ping_url|^ical)$/;
    expect(shown.map(({ name }) => name).filter((name) => credential.test(name))).toEqual([]);
  });

  test('gets back every value that it gives to Terraform', () => {
    const inputs = fields.filter(({ use }) => use !== 'output');
    for (let n = 0; n < 25; n++) {
      const input = Object.fromEntries(inputs.map(({ key, schema }) => [key, fill(schema, n)]));
      expect(toInput(fields, unpack(pack(toWire(fields, input)))!)).toEqual(input);
    }
  });
});
