/** Scrapes in the text formats: the specification's examples, and what real services answer. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { countOutcomes } from '@trustmonitor/alerting';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { MetricsReader } from '../../src/traffic/metrics-source.ts';
import { readSample } from '../../src/traffic/metrics/sample-line.ts';
import type { Labels } from '../../src/traffic/metrics/series.ts';
import { readText } from '../../src/traffic/metrics/text-format.ts';
import { parseSources } from '../../src/traffic/settings.ts';
import { Sums } from '../../src/traffic/sums.ts';

const { examples } = JSON.parse(
  readFileSync(new URL('openmetrics-examples.json', import.meta.url), 'utf8'),
) as { examples: { text: string; samples: [string, Labels, number | string][] }[] };

test.each(examples)(
  'example %# of the specification reads as in the reference parser',
  ({ text, samples }) => {
    const unread: string[] = [];
    const found = readText(text, (name) => unread.push(name)).flatMap(
      ({ name, labels, value, buckets }) => {
        if (buckets.length === 0) return [[name, labels, value]];
        let below = 0;
        return buckets.map(({ upper, count }) => [
          `${name}_bucket`,
          { ...labels, le: upper },
          (below += count),
        ]);
      },
    );
    const expected = samples.map(([name, { le, ...labels }, value]) => [
      name,
      le === undefined ? labels : { ...labels, le: Number(le.replace('Inf', 'Infinity')) },
      Number(value),
    ]);
    expect(unread).toEqual([]);
    expect(found).toHaveLength(expected.length);
    expect(found).toEqual(expect.arrayContaining(expected));
  },
);

test.each([
  ['a{b="/cart/{id} # {c=\\"d\\"} 2"} 7 # {e="}"} 1 5', { b: '/cart/{id} # {c="d"} 2' }],
  [' a { b = "\\d" , "c.d"="", } 7 1700000000000\r', { b: '\\d', 'c.d': '' }],
  ['{"a",b="c"} 70e-1', { b: 'c' }],
])('%j is a sample', (line, labels) => {
  expect(readSample(line)).toEqual({ name: 'a', labels, value: 7 });
});

test.each(['a', 'a{b="c" 7', 'a{b=c} 7', 'a{b="c" d="e"} 7', 'a 7x', 'a 7 8 9', 'a-1', '{} 7'])(
  '%j is none',
  (line) => {
    expect(readSample(line)).toBeNull();
  },
);

async function scrapeTwice(answer: (scrape: number) => RequestListener) {
  let scrape = 0;
  const server = createServer((request, response) => answer(scrape)(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
  const [source] = parseSources(`- { service: shop, metrics: '${url}' }`, 'f').metrics;
  const sums = new Sums();
  const reader = new MetricsReader({ source: source!, sums, log: pino({ level: 'silent' }) });
  for (scrape = 1; scrape <= 2; scrape += 1) await reader.read(0);
  const [sum] = sums.take();
  const { failure, notes } = reader;
  return { failure, notes, outcomes: sum && countOutcomes({ ...sum, ...sum.details }) };
}

const serve =
  (text: string, type = 'text/plain'): RequestListener =>
  (_request, response) =>
    void response.writeHead(200, { 'content-type': type }).end(text);

const OPENMETRICS = 'application/openmetrics-text; version=1.0.0';
const withExemplars = (n: number): string =>
  `http_requests_total{code="200"} ${998 * n} # {traceId="a${n}"} 1 1798937570.751\n` +
  `http_requests_total{code="500"} ${2 * n} # {traceId="b${n}"} 1 1798937567.814\n`;

test('exemplars change no figure, and an incomplete scrape is not counted', async () => {
  const whole = await scrapeTwice((n) => serve(`${withExemplars(n)}a{b} 1\n# EOF\n`, OPENMETRICS));
  expect(whole.outcomes).toMatchObject({ served: 998, failed: 2 });
  expect(whole.notes).toContain(
    'lines that are not valid samples are skipped, the first of them at a',
  );
  expect((await scrapeTwice((n) => serve(withExemplars(n), OPENMETRICS))).failure).toContain(
    '# EOF',
  );
});

test.each([
  [['200', 'UNKNOWN'], { served: 30, refused: 30, unknown: 0 }],
  [['UNKNOWN'], { refused: 0, unknown: 30 }],
])('the statuses %j of Spring WebFlux count as %j', async (statuses, expected) => {
  const { outcomes } = await scrapeTwice((n) =>
    serve(
      statuses
        .map((one) => `http_server_requests_seconds_count{status="${one}"} ${30 * n}\n`)
        .join(''),
    ),
  );
  expect(outcomes).toMatchObject(expected);
});

test('a redirect is followed within the server only', async () => {
  const redirect = (scheme: string) =>
    scrapeTwice((n) => (request, response) => {
      if (request.url === '/metrics/') serve(withExemplars(n))(request, response);
      else
        response.writeHead(307, { location: `${scheme}://${request.headers.host}/metrics/` }).end();
    });
  expect((await redirect('http')).outcomes).toMatchObject({ served: 998 });
  expect((await redirect('https')).failure).toContain('it redirects to https://127.0.0.1');
});
