/** Holds for every field of every resource, including those that are added later. */
import { branchesOf, type SchemaNode } from '@trustmonitor/import/monitors-file';
import { mapValues } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { validate } from '../../src/terraform/plan.ts';
import { pack, unpack } from '../../src/terraform/cty.ts';
import { listResourceTypes } from '../../src/terraform/resource-types.ts';
import type { Field } from '../../src/terraform/schema.ts';
import { warnOfPrinted } from '../../src/terraform/secrets.ts';
import { listTokenTypes } from '../../src/terraform/token-resources.ts';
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

describe.each([...listResourceTypes(), ...listTokenTypes()])('$name', ({ kind, fields }) => {
  test('has distinct names that Terraform accepts', () => {
    for (const block of listBlocks(fields)) {
      const names = block.map(({ name }) => name);
      expect([...new Set(names)].filter((name) => /^[a-z][a-z\d_]*$/.test(name))).toEqual(names);
    }
  });

  test('hides credentials', () => {
    const shown = listBlocks(fields).flatMap((block) =>
      block.filter((one) => !one.isSensitive && !one.block),
    );
    const credential = /(?:password|token|secrets?|key|^headers|ping_url|invitation_url|^ical)$/;
    // A monitor's `redis.key` names a value.
    const harmless = kind.name === 'monitor' ? ['key'] : [];
    expect(shown.map(({ name }) => name).filter((name) => credential.test(name))).toEqual(harmless);
  });

  test('gets back every value that it gives to Terraform', () => {
    const inputs = fields.filter(({ use }) => use !== 'output');
    for (let n = 0; n < 25; n++) {
      const input = Object.fromEntries(inputs.map(({ key, schema }) => [key, fill(schema, n)]));
      expect(toInput(fields, unpack(pack(toWire(fields, input)))!)).toEqual(input);
    }
  });
});

describe('what a plan shows', () => {
  const monitor = listResourceTypes().find(({ kind }) => kind.name === 'monitor')!;
  const url = 'https://shop.example/';

  /** With only one of the twins `headers` and `plain_headers`. */
  function configure(input: object, unset = 'headers') {
    const wire = toWire(monitor.fields, input);
    return wire['http'] ? { ...wire, http: { ...wire['http'], [unset]: null } } : wire;
  }

  test.each([
    [{ url: 'https://ada:pw@shop.example/' }, 'url', 'http.auth'],
    [{ url: `${url}?api_key=abc123` }, 'url', 'http.query'],
    [{ url: 'postgres://ada:pw@db.example/shop' }, 'url', 'postgres.password'],
    [{ url, http: { headers: { 'x-api-key': 'abc123' } } }, 'http.plain_headers', 'headers'],
  ])('%j is warned of, without its line', (input, name, place) => {
    expect(warnOfPrinted(monitor.fields, configure(input))).toEqual([
      {
        severity: 2,
        summary: `${name} seems to hold a secret, and plans show it`,
        detail: expect.stringContaining(place),
      },
    ]);
  });

  test.each([
    [{ url: `${url}?page=2` }, 'headers'],
    [{ url: `${url}?api_key=abc123`, publicFields: ['api_key'] }, 'headers'],
    [{ url, http: { headers: { 'x-api-key': { secretRef: 'http.headers.x' } } } }, 'headers'],
    [{ url, http: { headers: { 'x-api-key': 'abc123' } } }, 'plain_headers'],
  ])('%j without %s is not', (input, unset) => {
    expect(warnOfPrinted(monitor.fields, configure(input, unset))).toEqual([]);
  });

  test('a marked secret is refused in a plain attribute, and so are both twins', () => {
    const input = { url, http: { headers: { 'x-key': { secret: 'abc' } } } };
    const details = (unset: string) =>
      validate(monitor, configure(input, unset)).map((one) => one.detail);
    expect(details('plain_headers')).toEqual([]);
    expect(details('headers')).toEqual([expect.stringContaining('with a secret, write headers')]);
    expect(details('query')).toEqual([expect.stringContaining('not both')]);
  });
});
