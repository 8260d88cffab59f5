/** What a probe reads as values from real responses, and what a monitor may ask for. */
import {
  completeMonitor,
  listValueProblems,
  listValues,
  readFields,
  readJobValues,
  readTextValues,
  testRunOf,
  writeJobValues,
  writtenMonitor,
  type Result,
} from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { validateMonitor } from '../../src/validate/monitor.ts';
import { probeAt, using, type Monitored } from '../support/probing.ts';

const watched = (from: string) => ({ from, changes: 'warn' as const });

async function serve(body: string, headers: Record<string, string> = {}, status = 200) {
  const target = await using(
    startHttpTarget((_request, response) => response.writeHead(status, headers).end(body)),
  );
  return target.url;
}

async function read(monitored: Monitored) {
  const monitor = completeMonitor({ name: 'test', ...monitored });
  const values = readJobValues(writeJobValues(monitor));
  const attempt = await probeAt(monitored, { values, listsFields: values === undefined });
  const result = { v: 2, ...attempt.values } as Result;
  const found = readTextValues(result);
  return {
    attempt,
    problems: listValues(monitor).flatMap((one) => listValueProblems(result, one)),
    fields: readFields(result),
    digests: found.map(({ digest }) => digest),
    texts: Object.fromEntries(found.map(({ name, text }) => [name, text])),
    numbers: attempt.values?.measurements.map(({ name, value, unit }) => `${name} ${value}${unit}`),
  };
}

test('numbers become measurements and texts findings, and the vote has neither', async () => {
  const body =
    '{"depth": 12.5, "tiny": 1e-7, "build": "1.10", "flags": {"b": 1, "a": 2}, "no": null}';
  const { attempt, texts, numbers } = await read({
    url: await serve(body, { age: '30' }),
    values: {
      age: 'header(Age)',
      build: watched('json($.build)'),
      depth: 'json($.depth)',
      flags: watched('json($.flags)'),
      lacking: watched('json($.lacking)'),
      no: watched('json($.no)'),
      size: 'size',
      tiny: 'json($.tiny)',
    },
  });
  expect(numbers).toEqual(['age 30', 'depth 12.5', `size ${body.length}B`, 'tiny 0.0000001']);
  expect(texts).toEqual({ build: '1.10', flags: '{"a":2,"b":1}' });
  expect(JSON.stringify({ ...attempt, values: undefined })).not.toMatch(/depth|build/);
});

test('an integer that no double holds keeps its digits', async () => {
  const body =
    '{"said": "a \\" 9007199254740995", "id": 9007199254740993, "third": 0.3333333333333333}';
  const { texts, numbers } = await read({
    url: await serve(body),
    values: {
      count: 'json($.id)',
      id: watched('json($.id)'),
      said: watched('json($.said)'),
      third: 'json($.third)',
    },
  });
  expect(texts).toEqual({ id: '9007199254740993', said: 'a " 9007199254740995' });
  expect(numbers).toEqual(['count 9007199254740993', 'third 0.3333333333333333']);
});

test('a page gives elements, attributes, words and matches; an empty element is missing', async () => {
  const page = '<h1>Big\n sale</h1><p id="e"> </p><a href="/v/42">v4.2</a><script>x=1</script>';
  const { texts } = await read({
    url: await serve(page, { 'content-type': 'text/html' }),
    values: {
      empty: watched('css(#e)'),
      head: watched('css(h1)'),
      link: watched('css(a) attribute href'),
      version: watched('text matches "v([0-9.]+)"'),
    },
  });
  expect(texts).toEqual({ head: 'Big sale', link: '/v/42', version: '4.2' });
});

test('a long text is cut, and a change beyond the cut is still noticed', async () => {
  const readEnding = async (end: string) =>
    read({ url: await serve('😀'.repeat(5_000) + end), values: { all: watched('body') } });
  const [one, other] = [await readEnding('a'), await readEnding('b')];
  expect(one.texts).toEqual(other.texts);
  expect(one.texts['all']).toHaveLength(8_000);
  expect(one.digests).not.toEqual(other.digests);
});

test('secrets are removed, also those that the monitor does not know', async () => {
  const { texts } = await read({
    url: await serve('sent planted-secret to postgres://app:hunter2@db'),
    http: { auth: { bearer: 'planted-secret' } },
    values: { all: watched('body') },
  });
  expect(texts).toEqual({ all: 'sent [secret] to postgres://[secret]@db' });
});

test('a failed check gives only numbers, and a challenge or a cut body gives nothing', async () => {
  const body = `{"depth": 7, "build": "b"}`;
  const values = { build: watched('json($.build)'), depth: 'json($.depth)' };
  const failed = await read({ url: await serve(body), assertions: ['json($.depth) < 5'], values });
  expect([failed.attempt.outcome, failed.numbers, failed.texts]).toEqual(['down', ['depth 7'], {}]);
  const challenged = await read({
    url: await serve(body, { 'cf-mitigated': 'challenge' }),
    values,
  });
  expect([challenged.numbers ?? [], challenged.texts]).toEqual([[], {}]);
  const url = await serve('x'.repeat(200_000));
  const cut = await read({ url, http: { maxBodyBytes: 1_024 }, values: { all: watched('body') } });
  expect([cut.attempt.outcome, cut.texts]).toEqual(['up', {}]);
  expect(cut.problems).toEqual([expect.stringContaining('Raise http.maxBodyBytes')]);
});

test('the numbers of a page are read as their author says, and an ambiguous one is refused', async () => {
  const page =
    '<b class="us">$1,600.00</b> <b class="de" data-rate="1.015">1.015 €</b> <i>87 %</i>';
  const { numbers, problems } = await read({
    url: await serve(page, { 'content-type': 'text/html' }),
    values: {
      de: { ...watched('css(.de)'), decimal: ',', below: 1_000 },
      guessed: 'css(.de) matches "([0-9.,]+)"',
      rate: 'css(.de) attribute data-rate',
      typo: watched('css(.usde)'),
      us: 'css(.us)',
      used: 'css(i)',
      waited: { ...watched('css(.banner)'), optional: true },
      words: 'text',
    },
  });
  expect(numbers?.toSorted()).toEqual(['de 1015', 'rate 1.015', 'us 1600.00', 'used 87%']);
  expect(problems).toEqual([
    'expected de below 1000, but it was 1015',
    expect.stringMatching(/^"1.015" is one number .* Write decimal: "." or decimal: ","/),
    expect.stringContaining('css(.usde) finds nothing in "$1,600.00 1.015 € 87 %"'),
    expect.stringMatching(/^"\$1,600.00 1.015 € 87 %" is not a number/),
  ]);
});

test('a misspelt path is shown the names of the JSON but no values, and nothing of a private body', async () => {
  const url = await serve('{"queue": {"depth": "private"}, "token": "x"}');
  const values = { depth: 'json($.queue.dept)' };
  expect((await read({ url, values })).problems[0]).toContain('finds nothing in "$.queue.depth".');
  const hidden = await read({ url, values, evidence: { captureBody: 'none' } });
  expect(hidden.problems[0]).toContain('finds nothing. ');
});

test.each([
  ['json($.heap) < 85', '"14" (its quotes make it a text: use `values` with above or below)'],
  ['json($.heap) < "100"', '"14" (its quotes make it a text: use `values` with above or below)'],
  ['json($.heap) == 14', '"14" (its quotes make it a text: quote the expected one too)'],
  ['json($.cpu) < "100"', '5 (a number: remove the quotes from the assertion)'],
  ['json($.heap) > 85', '"14"'],
])('%s still fails, and says that it was %s', async (assertion, actual) => {
  const url = await serve('{"heap": "14", "cpu": 5}');
  const { attempt } = await read({ url, assertions: [assertion] });
  expect(attempt.response?.failedAssertions).toMatchObject([{ actual }]);
});

test('a journey reads its last step that decides', async () => {
  const step = async (name: string) => ({
    name,
    request: { url: await serve(`{"in": "${name}"}`) },
  });
  const { texts, numbers } = await read({
    type: 'journey',
    steps: [await step('first'), await step('last'), { ...(await step('tidy')), always: true }],
    values: { place: watched('json($.in)'), flaws: 'warnings' },
  });
  expect([texts, numbers]).toEqual([{ place: 'last' }, ['flaws 0']]);
});

test('the fields of a response are listed without those that are named like secrets', async () => {
  const body = '{"queue": {"depth": 3}, "a b": ["x"], "access_token": "t0ps3cret"}';
  const { fields } = await read({ url: await serve(body, { 'x-version': '7' }) });
  expect(fields).toEqual([
    { from: 'json($.queue.depth)', sample: '3' },
    { from: 'json($["a b"][0])', sample: 'x' },
    { from: 'header(x-version)', sample: '7' },
  ]);
});

const SHOP = { name: 'Shop', url: 'https://shop.example/' };

test('values are written back and tested as they were given, and leave the check as it is', () => {
  const price = {
    from: 'css(b)',
    above: 0.5,
    below: 9,
    unit: '€',
    decimal: ',' as const,
    optional: true,
  };
  const values = { build: watched('json($.build)'), depth: 'json($.queue.depth)', price };
  const monitor = completeMonitor({ ...SHOP, values });
  expect(writtenMonitor(monitor).values).toEqual(values);
  expect(testRunOf({ ...SHOP, values }).values).toEqual(values);
  // Agents of 0.10.0 refuse other fields in `values`.
  expect(writeJobValues(monitor).values).toEqual(monitor.values?.slice(0, 2));
  expect(monitor.values?.[2]).toEqual({ name: 'price', from: 'css(b)' });
  expect(monitor.check).toEqual(completeMonitor(SHOP).check);
  expect(completeMonitor({ ...SHOP, values: {} })).toEqual(completeMonitor(SHOP));
});

test.each([
  [{ a: 'jsn($.a)' }, 'column 1: expected one of status'],
  [{ a: 'json($.a) == 1' }, 'expected the end'],
  [{ a: 'json($[)' }, 'has no valid JSON path'],
  [{ a: 'css(a[)' }, 'has no valid CSS selector'],
  [{ a: 'body matches "("' }, 'is not a regular expression'],
  [{ a: 'header(set-cookie)' }, 'a header that holds no credentials'],
  [{ a: 'dns.answers' }, 'a monitor of type http has no dns.answers'],
  [{ a: { from: 'body', above: 90, below: 10 } }, 'write above: 10 and below: 90'],
  [{ '1 a': 'body' }, 'needs a name such as queue_depth'],
])('%j is refused', (values, words) => {
  expect(() => validateMonitor({ ...SHOP, values }, {})).toThrow(words);
});
