/** The default metrics of the usual libraries, as `libraries/record.mjs` recorded them, against their clients' count. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { latencyQuantile } from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import { freePort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { MetricsReader } from '../../packages/agent/src/traffic/metrics-source.ts';
import { parseSources } from '../../packages/agent/src/traffic/settings.ts';
import { Sums } from '../../packages/agent/src/traffic/sums.ts';
import { sumTraffic } from '../../packages/coordinator/src/alerting/traffic/figures.ts';
import { modelSpring, type RecordedStep } from './support/spring.ts';
import { describeUsers, rollOut, takeRows } from './support/verdicts.ts';

const port = await freePort();
let exposed = '';
const server = createServer((_request, response) => response.end(exposed));
await once(server.listen(port, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
// A scrape's time limit is real time. On a starved machine it would drop a recorded step.
const timeLimit = vi
  .spyOn(AbortSignal, 'timeout')
  .mockImplementation(() => new AbortController().signal);
afterAll(() => timeLimit.mockRestore());

/** A row for each text after the first. The source has no setting but its address. */
async function scrape(texts: readonly string[]) {
  const file = `- { service: shop, stage: canary, metrics: 'http://127.0.0.1:${port}/metrics' }`;
  const sums = new Sums();
  const reader = new MetricsReader({
    source: parseSources(file, 'f').metrics[0]!,
    sums,
    log: pino({ level: 'silent' }),
  });
  for (const [step, text] of texts.entries()) {
    exposed = text;
    await reader.read(step * TRAFFIC_STEP_MS);
  }
  return { rows: takeRows(sums), problems: reader.problems };
}

const load = (name: string) =>
  JSON.parse(
    gunzipSync(readFileSync(new URL(`libraries/${name}.json.gz`, import.meta.url))).toString(),
  ) as RecordedStep[];

/** The last two: what the library does not count at all, and the canaries that therefore look healthy. */
const LIBRARIES: [string, RecordedStep[], string[], string[]][] = [
  ['FastAPI', load('fastapi'), ['hang/2'], ['hang/2']],
  ['Express', load('express'), [], []],
  ['Go', load('go'), ['hang/2', 'crash/2'], ['hang/2', 'crash/2']],
  ['Spring', modelSpring(load('express')), ['hang/2'], []],
];

describe.each(LIBRARIES)('%s', async (_library, steps, uncounted, invisible) => {
  const { rows, problems } = await scrape(steps.map(({ text }) => text));
  const rowsOf = (phase: string) => rows.filter((_, i) => steps[i + 1]?.phase === phase);
  const [, usual = '', healthy = '', ...faults] = new Set(steps.map(({ phase }) => phase));
  const tell = (phase: string): string => {
    const sum = (key: 'sent' | 'served') =>
      steps.reduce((all, step) => all + (step.phase === phase ? step[key] : 0), 0);
    const count = {
      sent: sum(uncounted.includes(phase) ? 'served' : 'sent'),
      served: sum('served'),
    };
    return describeUsers(rowsOf(usual), rowsOf(phase), count);
  };
  const decide = async (phase: string) => {
    const { outcome } = await rollOut(6, (step) => {
      const canary = rowsOf(phase)[step]!;
      return [{ ...rowsOf(usual)[step]!, stage: 'stable', at: canary.at }, canary];
    });
    return outcome;
  };

  test('a healthy version is promoted', async () => {
    expect([await decide(healthy), ...problems]).toEqual(['allowed']);
    // It would look the same if a few requests hung.
    expect(tell(healthy)).toContain("Users' requests: 300 of 300 served");
  });

  test.each(faults)('%s is described truly', (phase) => {
    expect(tell(phase)).not.toContain('not affected');
  });

  test.each(faults.filter((phase) => !invisible.includes(phase)))(
    '%s is not promoted',
    async (phase) => {
      expect(await decide(phase)).not.toBe('allowed');
    },
  );
});

const histogram = (counts: Record<string, number>): string =>
  Object.entries(counts)
    .map(([le, count]) => `http_request_duration_seconds_bucket{le="${le}"} ${count}\n`)
    .join('');

test('without a status, errors are unknown', async () => {
  const { rows, problems } = await scrape([0, 90].map((n) => histogram({ 0.1: n, '+Inf': n })));
  expect(problems).toEqual([expect.stringContaining('the errors of shop are unknown')]);
  expect((await rollOut(1, () => rows)).reasons).toEqual([
    expect.stringContaining('90 of 90 requests have no status'),
  ]);
});

test('one request a step has the quantiles of histogram_quantile', async () => {
  const { rows } = await scrape(
    [0, 1, 2, 3].map((n) => histogram({ 1: 0, 2.5: Math.min(n, 2), '+Inf': n })),
  );
  expect(latencyQuantile(sumTraffic(rows.slice(0, 2)), 0.99)).toBe(2_485_000);
  expect(latencyQuantile(sumTraffic(rows), 0.99)).toBe(2_500_000);
});

test('a restarted process without series is read, and another page is not', async () => {
  const counter = (value: number) => `http_requests_total{code="500"} ${value}\n`;
  const { rows, problems } = await scrape([
    counter(3),
    '# TYPE up gauge\nup 1\n',
    counter(5),
    counter(NaN),
    'Sign in',
  ]);
  expect(rows.map(({ errors }) => errors)).toEqual([0, 5, 0]);
  expect(problems).toEqual([expect.stringContaining('it cannot be read')]);
});

test('a histogram without a request yet is read', async () => {
  const idle = '# TYPE http_request_duration_seconds histogram\n';
  expect(await scrape([idle, idle])).toMatchObject({ rows: [{ requests: 0 }], problems: [] });
});

test('a process that was dead or hung for a while is not fine once it is back', async () => {
  const served = (n: number) => histogram({ 0.1: n, '+Inf': n }).replaceAll('{', '{code="200",');
  const { rows } = await scrape(Array.from({ length: 20 }, (_, i) => served(50 * i)));
  const [before, back] = [rows.slice(0, 3), rows.slice(7)];
  const hung = rows.slice(3, 7).map((row) => ({ ...row, requests: 0, buckets: [], counts: [] }));
  const decide = async (all: typeof rows) =>
    (await rollOut(all.length, (step) => [all[step]!])).reasons[0];
  expect(await decide([...before, ...back])).toContain('could not be read for 40s');
  expect(await decide([...before, ...hung, ...back])).toContain('ended no request for 40s');
  expect(describeUsers(before, rows.slice(3))).not.toContain('could not be read');
  expect(describeUsers(before, [rows[3]!, ...back])).toContain('others could not be read');
  const dead = { ...rows[2]!, stage: 'small', requests: 1 };
  expect(describeUsers([...before, dead], rows.slice(3))).toContain('others could not be read');
});
