import { createGuard, type Attempt } from '@trustmonitor/probes';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { Investigations } from '../../src/run/investigations.ts';
import { httpCheck, jobFor } from '../kit/network.ts';
import { someResult } from '../kit/results.ts';

const FINDING = { code: 'names', detail: 'NXDOMAIN', values: {} };
const failure = { class: 'dns_nxdomain', attribution: 'resolver', detail: 'no such name' } as const;
const vote = { ...someResult(), outcome: 'down', failure, response: null } as const;
const { durationMs, phases, outcome, response } = vote;
const attempt: Attempt = {
  durationMs,
  phases,
  outcome,
  response,
  failure,
  startedAtMs: 0,
  warnings: [],
  timeoutMs: 2_000,
};

const jobOf = (monitor: string, investigate = true) => ({
  ...jobFor(httpCheck(`http://shop.example/${monitor}`), Date.now()),
  monitor,
  investigate,
  resultFormat: 2,
  deadlineAt: 0,
});

function start() {
  const hosts: string[] = [];
  const reported: string[] = [];
  const investigations = new Investigations({
    guard: createGuard({ allow: [] }),
    reporter: { network: 'test-net', agent: 'eu-1', region: 'eu' },
    log: pino({ level: 'silent' }),
    onFound: ({ monitor }) => reported.push(monitor),
    find: ({ host }) => {
      hosts.push(host);
      return Promise.resolve([FINDING]);
    },
  });
  onTestFinished(() => investigations.close());
  return { investigations, hosts, reported };
}

test('monitors of one host share one investigation, during it and after it', async () => {
  const { investigations, hosts, reported } = start();
  for (const monitor of ['front', 'cart']) investigations.begin(jobOf(monitor), attempt, vote);
  await expect.poll(() => reported).toEqual(['front', 'cart']);
  investigations.begin(jobOf('login'), attempt, vote);
  await expect.poll(() => reported).toEqual(['front', 'cart', 'login']);
  expect(hosts).toEqual(['shop.example']);
});

test('the findings of one outage are not signed into the next', async () => {
  const { investigations } = start();
  investigations.begin(jobOf('front'), attempt, vote);
  await expect.poll(() => investigations.of(jobOf('front', false))).toEqual([FINDING]);
  expect(investigations.of(jobOf('front'))).toEqual([]);
  expect(investigations.of(jobOf('front', false))).toEqual([]);
});
