/** Released agents and verifiers refuse a field of a check that they do not know. CONTRIBUTING.md has the steps for a new one. */
// @module-tag scenario
import * as today from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { mediaTypeFor, type FileContent } from '../../packages/evidence/src/bundle/media-type.ts';
import { loadProtocol, NOT_IN_CLONE, PREVIOUS, type Version } from './program.ts';

interface Example {
  /** The last release that lacks the field. */
  readonly after: Version;
  /** A monitor without the field, and what sets it. */
  readonly monitor: object;
  readonly change: object;
}

const PORT = { type: 'tcp', host: 'db.example', port: 5_432 };

/** By the check's type and the field's place in its definition. */
const EXAMPLES: Readonly<Record<string, Example>> = {
  'http: http.idempotent': {
    after: '0.2.0',
    monitor: { url: 'https://shop.example/', http: { method: 'POST' } },
    change: { http: { method: 'POST', idempotent: true } },
  },
  'tcp: tcp.script.sendHex': {
    after: '0.2.0',
    monitor: PORT,
    change: { tcp: { script: [{ sendHex: '00' }] } },
  },
};

interface Schema {
  readonly const?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

const listPlaces = ({
  properties = {},
  patternProperties = {},
  items,
  anyOf = [],
}: Schema): string[] => [
  ...Object.entries(properties).flatMap(([name, field]) => [
    name,
    ...listPlaces(field).map((place) => `${name}.${place}`),
  ]),
  ...[...anyOf, ...Object.values(patternProperties), ...(items ? [items] : [])].flatMap(listPlaces),
];

const listFields = ({ CheckDefinition }: typeof today): string[] =>
  ((CheckDefinition as Schema).anyOf ?? []).flatMap((one) =>
    listPlaces(one).map((place) => `${one.properties?.['type']?.const}: ${place}`),
  );

const complete = (input: object) =>
  today.completeMonitor(today.monitorInputParser.parse({ name: 'Shop', ...input }), {});

test('each field that the previous release lacks has an example', async ({ skip }) => {
  const known = listFields((await loadProtocol(PREVIOUS)) ?? skip(NOT_IN_CLONE));
  const added = listFields(today).filter((one) => !known.includes(one) && !(one in EXAMPLES));
  expect(added, 'see "A new field of a check" in CONTRIBUTING.md').toEqual([]);
});

describe.each(Object.entries(EXAMPLES))('%s', async (field, { after, monitor, change }) => {
  const older = await loadProtocol(after);

  test('is in a definition only if it is set', ({ skip }) => {
    if (older === null) return skip(NOT_IN_CLONE);
    expect(listFields(today)).toContain(field);
    expect(listFields(older)).not.toContain(field);
    const parser = older.parserOf(older.CheckDefinition);
    expect(() => parser.parse(complete(monitor).check)).not.toThrow();
    expect(() => parser.parse(complete({ ...monitor, ...change }).check)).toThrow();
  });

  test('is kept by an export', () => {
    const stored = complete({ ...monitor, ...change });
    expect(complete(today.writtenMonitor(stored)).check).toEqual(stored.check);
  });

  test('needs an ability that only newer agents announce', ({ skip }) => {
    if (older === null) return skip(NOT_IN_CLONE);
    const needed = today.abilitiesFor(complete({ ...monitor, ...change }).check);
    expect(today.AGENT_ABILITIES).toEqual(expect.arrayContaining(needed));
    // The first releases have no abilities.
    const { AGENT_ABILITIES: known = [] } = older as Partial<typeof today>;
    expect(needed.filter((one) => !known.includes(one))).not.toEqual([]);
  });

  test('gives its evidence a format for which older verifiers ask to be updated', ({ skip }) => {
    if (older === null) return skip(NOT_IN_CLONE);
    const definitions = [complete({ ...monitor, ...change }).check];
    const file = { definitions, keyrings: [], seenNotes: [] } as unknown as FileContent;
    expect(older.BUNDLE_MEDIA_TYPES).not.toContain(mediaTypeFor(today.BUNDLE_MEDIA_TYPES, file));
  });
});
