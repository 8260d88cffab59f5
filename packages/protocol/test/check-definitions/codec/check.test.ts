import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COMPARISONS } from '../../../src/assertions/assertion.ts';
import {
  CHECK_KINDS,
  CheckDefinition,
  completeMonitor,
  decodeCheck,
  decodeType,
  describeSubject,
  encodeCheck,
  listSpellings,
  parserOf,
  SPELLINGS,
  subjectNameOf,
  type Check,
  type CheckAssertion,
} from '../../../src/index.ts';
import { SPELLED_MONITORS } from '../../support/spelled-monitors.ts';

const url = 'https://shop.example/';
const complete = (input: object) => completeMonitor({ name: 'Shop', ...input }).check;
const definitionParser = parserOf(CheckDefinition);
const DEFINITIONS = Object.values(SPELLED_MONITORS).flat().map(complete);

/** The check that a monitor gets by default, for the properties to vary. */
function plain<T extends Check['type']>(type: T, input: object) {
  return decodeCheck(complete({ type, ...input })) as Check & { type: T };
}

const record = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }, required?: (keyof T)[]) =>
  fc.record<T>(model, {
    noNullPrototype: true,
    requiredKeys: required ?? (Object.keys(model) as (keyof T)[]),
  }) as fc.Arbitrary<T>;
const some = <T>(item: fc.Arbitrary<T>, minLength = 0) =>
  fc.array(item, { minLength, maxLength: 4 });
const word = fc.stringMatching(/^[a-z][a-z0-9]{0,8}$/);
/** With the characters that the signed form must escape. */
const text = fc.string({
  unit: fc.constantFrom('a', ' ', '"', ',', '\\', 'u0041', '\n', '\u0001', '\u007f', '🙂'),
});

const assertions = some<CheckAssertion>(
  fc.oneof(
    record({
      subject: fc.constantFrom('url', 'text', 'body'),
      op: fc.constantFrom('==', 'contains', 'not matches'),
      value: text,
    }),
    record({
      subject: fc.constant('number' as const),
      name: word,
      op: fc.constantFrom(...COMPARISONS),
      digits: fc.stringMatching(/^-?\d{1,5}(\.\d{1,3})?$/),
    }),
    record({
      subject: fc.constant('header' as const),
      name: word,
      op: fc.constant('==' as const),
      value: text,
    }),
  ),
);

const HTTP = plain('http', { url });
const JOURNEY = plain('journey', { steps: [{ name: 'Home', request: { url } }] });
const BROWSER = plain('browser', { url });
const COMMON = { timeoutMs: 10_000, degradedAfterMs: null, retries: HTTP.retries, assertions: [] };

const request = record({
  assertions,
  http: record(
    {
      maxRedirects: fc.constantFrom(null, 0, 5, 6, 20),
      headers: fc.dictionary(word, word, { maxKeys: 2, noNullPrototype: true }),
      cache: fc.constant('bypass' as const),
    },
    ['maxRedirects', 'headers'],
  ).map((own) => ({ ...HTTP.http, ...own })),
});

/** Beside a limit of 5, a limit of 20 has the bytes of the default. */
const steps = some(request, 1).filter(
  (all) => ![5, 20].every((limit) => all.some(({ http }) => http.maxRedirects === limit)),
);

const browserStep = record(
  {
    click: record({ text: word }),
    optional: fc.constant(true),
    popup: fc.constant(true),
    waitMs: fc.integer({ min: 500, max: 9_000 }),
  },
  ['click'],
);

const service = record(
  {
    url: word.map((host) => `redis://${host}`),
    query: fc.oneof(
      text,
      text.map((one) => one.padStart(4_000, '\\').repeat(2)),
    ),
    password: record({ secretRef: word }),
    retained: fc.boolean(),
    tls: record({ verify: fc.boolean(), serverName: word }),
  },
  ['url'],
);

const CHECKS: Readonly<Record<string, fc.Arbitrary<Check>>> = {
  http: request.map((own) => ({ ...HTTP, ...own })),
  journey: steps.map((all) => ({
    ...JOURNEY,
    journey: {
      budgetMs: 50,
      steps: all.map((own) => ({ name: 'Home', timeoutMs: 50, url, ...own })),
    },
  })),
  browser: record(
    {
      mask: some(word),
      steps: fc.array(browserStep, { maxLength: 12, size: 'max' }),
      block: some(word, 1),
      device: fc.constant('phone' as const),
    },
    ['mask', 'steps'],
  ).map((own) => ({ ...BROWSER, browser: { ...BROWSER.browser, ...own } })),
  composite: record({
    members: fc.oneof(
      fc.uniqueArray(word, { minLength: 1 }),
      record({
        groups: some(fc.stringMatching(/^[a-z*"\\]{1,5}$/), 1),
        labels: record({ tier: word }),
      }),
    ),
    downWhen: fc.constantFrom('all', 'any', '50%', 1),
  }).map((rule) => ({ ...COMMON, type: 'composite', rule })),
  vendor: record({
    url: fc.constant(url),
    components: fc.array(word, { maxLength: 30, size: 'max' }),
    regions: some(word),
  }).map((vendor) => ({ ...COMMON, type: 'vendor', vendor })),
  service: fc
    .tuple(fc.constantFrom('postgres', 'redis', 'mqtt'), service, fc.boolean())
    .map(([type, settings, isLater]) => {
      const { retained: _later, ...earlier } = { ...settings, url: 'redis://0' };
      return { ...COMMON, type, service: settings, ...(isLater && { fallback: earlier }) };
    }),
};

describe.each(Object.entries(CHECKS))('any %s check', (_type, checks) => {
  test('is signed as a valid definition, and comes back as it was', async () => {
    await fc.assert(
      fc.property(checks, (check) => {
        const definition = definitionParser.parseJson(JSON.stringify(encodeCheck(check)));
        expect(decodeCheck(definition)).toEqual(check);
        expect(decodeType(definition)).toBe(check.type);
        expect(encodeCheck(decodeCheck(definition))).toEqual(definition);
      }),
    );
  });
});

describe('the examples', () => {
  test('have every type and every spelling', () => {
    expect(new Set(DEFINITIONS.map((one) => decodeType(one)))).toEqual(
      new Set(CHECK_KINDS.map(({ type }) => type)),
    );
    const found = DEFINITIONS.flatMap(listSpellings);
    const unused = SPELLINGS.filter(
      ({ means: [name, value] }) =>
        !found.some((one) => one.name === name && [one.value, '…'].includes(value)),
    );
    expect(unused).toEqual([]);
  });

  test('have no spelling left once they are decoded', () => {
    expect(DEFINITIONS.map((one) => JSON.stringify(decodeCheck(one))).join()).not.toMatch(
      /trustmonitor-|"@|"periodMs":0|too_many_redirects|later_/,
    );
  });

  test('mean what they say where the table lists nothing', () => {
    const literal = DEFINITIONS.filter(
      (one) =>
        listSpellings(one).length === 0 && !one.retries.classes.includes('too_many_redirects'),
    );
    expect(literal.length).toBeGreaterThan(10);
    expect(literal.map((one) => decodeCheck(one))).toEqual(literal);
  });
});

test('a made-up definition is decoded without an error', () => {
  const composite = complete({ type: 'composite', members: ['web'] });
  for (const value of ['', '{"members":7}']) {
    const assertions = [{ subject: 'body', op: '==', value } as const];
    expect(decodeCheck({ ...composite, assertions })).toMatchObject({
      type: 'composite',
      rule: null,
    });
  }
  const redis = complete({ url: 'redis://cache.example' });
  const decode = (name: string) => decodeCheck({ ...redis, plugin: { name, arguments: {} } });
  expect(decode('trustmonitor-redis')).toMatchObject({ type: 'redis', service: { url: '' } });
  expect(decode('trustmonitor-vendor')).toMatchObject({ type: 'vendor', vendor: { url: '' } });
  expect(decode('trustmonitor-other').type).toBe('plugin');
});

test('the signed subject of a composite is shown as one', () => {
  const show = (input: object) => describeSubject(subjectNameOf(complete(input)));
  expect(show({ type: 'composite', members: ['web'] })).toBe('a composite of other monitors');
  expect(show({ type: 'heartbeat', heartbeat: { period: '1m' } })).toBe('heartbeat every 60s');
});
