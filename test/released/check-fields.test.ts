/** Released agents and verifiers refuse a field of a check that they do not know. */
// @module-tag scenario
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as today from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { mediaTypeFor, type FileContent } from '../../packages/evidence/src/bundle/media-type.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

interface Example {
  /** A monitor without the field, and what sets it. */
  readonly monitor: object;
  readonly change: object;
}

const SITE = { url: 'https://shop.example/' };
const SERVER = { host: 'shop.example', port: 465 };
const PLAIN = { tls: { plainHello: true } };
const OAUTH2 = {
  tokenUrl: 'https://id.example/',
  clientId: 'shop',
  clientSecret: { secret: 'word' },
};

const inStep = (settings: object): Example => ({
  monitor: { type: 'journey', steps: [{ name: 'Open', request: SITE }] },
  change: { steps: [{ name: 'Open', request: { ...SITE, ...settings } }] },
});

/** The fields that the previous release lacks, by the check's type and their place in it, such as `http: http.idempotent`. */
const EXAMPLES: Readonly<Record<string, Example>> = {
  'http: http.onlyHttp1': { monitor: SITE, change: { http: { version: '1.1' } } },
  'http: http.tls.plainHello': { monitor: SITE, change: { http: PLAIN } },
  'http: http.auth.oauth2.tls.plainHello': {
    monitor: SITE,
    change: { http: { auth: { oauth2: { ...OAUTH2, ...PLAIN } } } },
  },
  'journey: journey.steps.http.onlyHttp1': inStep({ version: '1.1' }),
  'journey: journey.steps.http.tls.plainHello': inStep(PLAIN),
  'journey: journey.steps.http.auth.oauth2.tls.plainHello': inStep({
    auth: { oauth2: { ...OAUTH2, ...PLAIN } },
  }),
  'tls: tls.plainHello': { monitor: { type: 'tls', host: 'shop.example' }, change: PLAIN },
  'tcp: tcp.tls.plainHello': {
    monitor: { type: 'tcp', ...SERVER },
    change: { tcp: { implicitTls: true, ...PLAIN } },
  },
  'smtp: smtp.tls.plainHello': { monitor: { type: 'smtp', ...SERVER }, change: { smtp: PLAIN } },
  'grpc: grpc.tls.plainHello': { monitor: { type: 'grpc', ...SERVER }, change: { grpc: PLAIN } },
  'websocket: websocket.tls.plainHello': {
    monitor: { type: 'websocket', url: 'wss://shop.example/' },
    change: { websocket: PLAIN },
  },
};

const released = releasedProgram();
const older =
  released &&
  ((await import(
    pathToFileURL(join(released.folder, 'packages/protocol/dist/index.js')).href
  )) as typeof today);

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

test('each field that the previous release lacks has an example', ({ skip }) => {
  const known = listFields(older ?? skip(NOT_BUILT));
  const added = listFields(today).filter((one) => !known.includes(one) && !(one in EXAMPLES));
  expect(added, 'see packages/protocol/src/check-definitions/README.md').toEqual([]);
});

describe.each(Object.entries(EXAMPLES))('%s', (field, { monitor, change }) => {
  test('is in a definition only if it is set', ({ skip }) => {
    if (older === null) return skip(NOT_BUILT);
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
    if (older === null) return skip(NOT_BUILT);
    const needed = today.abilitiesFor(complete({ ...monitor, ...change }).check);
    expect(today.AGENT_ABILITIES).toEqual(expect.arrayContaining(needed));
    const known: readonly string[] = older.AGENT_ABILITIES;
    expect(needed.filter((one) => !known.includes(one))).not.toEqual([]);
  });

  test('gives its evidence a format for which older verifiers ask to be updated', ({ skip }) => {
    if (older === null) return skip(NOT_BUILT);
    const definitions = [complete({ ...monitor, ...change }).check];
    const file = { definitions, keyrings: [], seenNotes: [] } as unknown as FileContent;
    expect(older.BUNDLE_MEDIA_TYPES).not.toContain(mediaTypeFor(today.BUNDLE_MEDIA_TYPES, file));
  });
});
