/** The readers of JSON and NDJSON bodies, held against `JSON.parse` however a body is damaged and cut into chunks. */
import { isObject, isTrustMonitorError } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { JsonReader } from '../../../src/api/http/body/json-reader.ts';
import { DEFAULT_LIMITS, type ApiLimits } from '../../../src/api/http/rate-and-size-limits.ts';
import { PLAN_BODY, PlanLinesReader } from '../../../src/api/routes/apply/read-plan.ts';

const runs = { numRuns: isLongRun ? 100_000 : 1_000 };

interface Reader {
  write(chunk: string): void;
  end(): unknown;
}

function read(reader: Reader, text: string, cuts: readonly number[] = []) {
  const ends = [...cuts.map((cut) => cut % (text.length + 1)), text.length].toSorted(
    (a, b) => a - b,
  );
  try {
    for (const [i, end] of ends.entries()) reader.write(text.slice(ends[i - 1] ?? 0, end));
    return { value: reader.end() };
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return { code: error.code, message: error.message };
  }
}

function parse(text: string) {
  try {
    return { value: JSON.parse(text) as unknown };
  } catch {
    return null;
  }
}

const value = fc.jsonValue({ maxDepth: 3, stringUnit: 'binary' });
const blank = fc.constantFrom('', '', ' ', '\t', '\r\n');
/** A plan's lists, also twice, with an escape in their name, or as something else. */
const member = fc
  .tuple(
    fc.constantFrom('monitors', '\\u006donitors', 'channels', 'routing', ''),
    blank,
    fc.oneof(fc.array(value, { maxLength: 4 }), value),
    fc.constantFrom(0, 1),
  )
  .map(([name, gap, one, indent]) => `"${name}"${gap}:${JSON.stringify(one, null, indent)}${gap}`);
const plan = fc.array(member, { maxLength: 4 }).map((members) => `{${members.join()}}`);

const damage = (text: fc.Arbitrary<string>) =>
  fc
    .tuple(
      text,
      fc.array(
        fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom('', ...'{}[]",:\\u01-+.eE\n\0 é'.split(''))),
        { maxLength: 2 },
      ),
    )
    .map(([whole, edits]) =>
      edits.reduce((edited, [place, removed, added]) => {
        const at = place % (edited.length + 1);
        return edited.slice(0, at) + added + edited.slice(at + removed);
      }, whole),
    )
    .filter((one) => !/__proto__|prototype/.test(one));
const cuts = fc.array(fc.nat(), { maxLength: 30 });

test('a JSON body is read as JSON.parse reads it', async () => {
  const texts = damage(fc.oneof(plan, plan, fc.json({ maxDepth: 3 })));
  await fc.assert(
    fc.property(texts, cuts, (text, at) => {
      const whole = read(new JsonReader(PLAN_BODY, DEFAULT_LIMITS), text);
      expect(whole).toEqual(
        parse(text) ?? { code: 'input.malformed', message: expect.stringMatching(/line \d+, col/) },
      );
      expect(read(new JsonReader(PLAN_BODY, DEFAULT_LIMITS), text, at)).toEqual(whole);
    }),
    runs,
  );
});

test('each line of NDJSON is read as JSON.parse reads it', async () => {
  const line = fc.oneof(
    plan.map((text) => text.replaceAll('\n', '')),
    blank,
  );
  const texts = damage(fc.array(line, { maxLength: 5 }).map((lines) => lines.join('\n')));
  await fc.assert(
    fc.property(texts, cuts, (text, at) => {
      const lines = text.split('\n').filter((one) => one.trim() !== '');
      const values = lines.map((one) => parse(one)?.value);
      const [head, ...monitors] = values;
      const whole = read(new PlanLinesReader(DEFAULT_LIMITS), text);
      expect(whole).toEqual(
        values.every(isObject)
          ? { value: { ...(head as object), monitors } }
          : { code: 'input.malformed', message: expect.stringMatching(/line \d+/) },
      );
      expect(read(new PlanLinesReader(DEFAULT_LIMITS), text, at)).toEqual(whole);
    }),
    runs,
  );
});

const countValues = (one: unknown): number =>
  typeof one === 'object' && one !== null
    ? Object.values(one).reduce<number>((sum, inner) => sum + countValues(inner), 1)
    : 1;

test('a body is refused if, and only if, it has more values than its limit', async () => {
  const texts = fc.json({ maxDepth: 3 }).filter((one) => !/__proto__|prototype/.test(one));
  await fc.assert(
    fc.property(texts, cuts, (text, at) => {
      const count = countValues(JSON.parse(text));
      const readWithin = (most: number) =>
        read(new JsonReader(PLAN_BODY, { ...DEFAULT_LIMITS, 'apply-values': most }), text, at);
      expect(readWithin(count)).toEqual(parse(text));
      expect(readWithin(count - 1).message).toContain('(limit apply-values)');
    }),
    runs,
  );
});

test.each<[Partial<ApiLimits>, string, string]>([
  [
    { 'body-values': 3 },
    '{"monitors":[[1,2],[1,2],{"a":[1,2]}]}',
    '/monitors/2/a: at most 3 values',
  ],
  [{ 'body-bytes': 20 }, `{"monitors":["a","${'b'.repeat(20)}"]}`, '/monitors/1: at most 20 bytes'],
  [
    { 'body-characters': 5 },
    '{"a/b":["\\n\\n\\n\\n\\n","123456"]}',
    '/a~1b/1: at most 5 characters',
  ],
  [{ 'body-characters': 5 }, '{"a":{"123456":1}}', '/a: at most 5 characters'],
  [{ 'apply-channels': 1 }, '{"channels":[{},{}', '/channels: at most 1 channels'],
  [{}, '{"a":{"__pro\\u0074o__":1}}', 'the forbidden name /a/__proto__'],
  [{}, '{"constructor":{"prototype":1}}', 'the forbidden name /constructor/prototype'],
])('with %j, %s is refused at its place', (limits, text, words) => {
  const reader = new JsonReader(PLAN_BODY, { ...DEFAULT_LIMITS, ...limits });
  expect(read(reader, text).message).toContain(words);
});

test('a refusal of NDJSON names the monitor and the line', () => {
  const readLines = (text: string) =>
    read(new PlanLinesReader({ ...DEFAULT_LIMITS, 'body-characters': 5 }), text).message;
  expect(readLines('{}\n\n{}\n{"name":"123456"}')).toContain('/monitors/1/name: at most 5');
  expect(readLines('{}\n\n{}\n{"name":}')).toContain('line 4, column 9');
});
