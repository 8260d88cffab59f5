/** Every limit of the API, at, below and above it. */
// @module-tag alone
import type { ApplyEvent, PlanResult } from '@trustmonitor/protocol';
import { ONE_OFF } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import {
  DEFAULT_LIMITS,
  LIMITS,
  readLimits,
  type LimitName,
} from '../../../src/api/http/rate-and-size-limits.ts';
import { quick, type Answer, type ApiClient } from '../../support/api-client.ts';
import { Listener } from '../../support/listener.ts';
import { testNetwork } from '../../support/network.ts';
import { addSource, firing } from '../../support/sources.ts';

const CLOSED_PORT = await closedPort();

const SMALL =
  'body-bytes=2000,apply-bytes=3000,apply-monitors=3,apply-channels=2,apply-slos=2,' +
  'apply-maintenance=2,apply-status-pages=2,apply-rotations=2,apply-personal-channels=2,' +
  'apply-clients=2,apply-slas=2,apply-sources=2,source-bytes=2500,source-alerts=2,source-requests=2,' +
  'body-values=150,body-characters=500,public-bytes=900,public-values=50,join-bytes=950,' +
  'form-bytes=980,apply-values=170,source-values=170,' +
  'event-streams=2,checks=3,checks-per-token=2,check-seconds=2,requests=60';

const network = await testNetwork();
// Each caller in the rate limit tests has a separate address.
const trustedProxies = ['127.0.0.0/8'];
await network.start({ apiLimits: readLimits(SMALL), trustedProxies });
const rated = network.api;
// Or the other tests together would meet the limit of requests.
const { requests } = DEFAULT_LIMITS;
await network.start({ apiLimits: { ...readLimits(SMALL), requests }, trustedProxies });
const limited = network.api;
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const token = async (at = limited) => {
  const body = { name: 'limited', scopes: ['admin'] };
  return at.as((await api.call<{ token: string }>('POST', '/v1/tokens', { body })).body.token);
};
const paused = (i: number) => ({ ...quick(`m${i}`), enabled: false, url: 'https://a.example/' });
const channel = (i: number) => ({
  id: `c${i}`,
  type: 'webhook',
  url: `http://127.0.0.1:${CLOSED_PORT}/`,
});
const slo = (i: number) => ({ id: `s${i}`, name: `S${i}`, selector: {}, target: 99 });
const time = { from: '2999-01-01T00:00:00Z', until: '2999-01-01T01:00:00Z', reason: 'r' };
const window = (i: number) => ({ id: `w${i}`, selector: {}, ...time });
const many = <T>(count: number, of: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => of(i));

const SENDER = { 'x-forwarded-for': '2001:db8::5' };

type Use = (count: number) => Promise<Answer<unknown> | number>;
const plan = (body: object) =>
  limited.call<unknown>('POST', '/v1/plan', { body: { monitors: [], ...body } });
const raw = (path: string, bytes: number) =>
  limited.call<unknown>('POST', path, { raw: '{"x":1}'.padEnd(bytes) });
/** A body of so many values, most of them in small items of `list`. */
const values = (path: string, count: number, list = 'x') => {
  const items = many(Math.floor((count - 2) / 50), () => many(49, () => 0));
  const body = { [list]: items, ...Object.fromEntries(many((count - 2) % 50, (i) => [i, 0])) };
  return limited.call<unknown>('POST', path, { body, headers: SENDER });
};

/** Uses `count` units of each limit, and returns the last response. */
const USES: Readonly<Record<Exclude<LimitName, 'waiting-requests'>, Use>> = {
  'body-bytes': (bytes) => raw('/v1/monitors', bytes),
  'body-values': (count) => values('/v1/monitors', count),
  'body-characters': (count) => plan({ owner: 'x'.repeat(count) }),
  'public-bytes': (bytes) => raw('/v1/session/link', bytes),
  'public-values': (count) => values('/v1/session/link', count),
  'join-bytes': (bytes) => raw('/v1/agents/join', bytes),
  'form-bytes': (bytes) => raw('/answers/twilio/secret', bytes),
  'apply-values': (count) => values('/v1/plan', count, 'monitors'),
  'apply-bytes': (bytes) => raw('/v1/apply', bytes),
  'apply-monitors': (count) => plan({ monitors: many(count, paused) }),
  'apply-channels': (count) => plan({ channels: many(count, channel) }),
  'apply-slos': (count) => plan({ slos: many(count, slo) }),
  'apply-clients': (count) => plan({ clients: many(count, (i) => ({ name: `C${i}` })) }),
  'apply-slas': (count) => plan({ slas: many(count, (i) => ({ name: `S${i}`, selector: {} })) }),
  'apply-maintenance': (count) => plan({ maintenance: many(count, window) }),
  'apply-status-pages': (count) =>
    plan({
      statusPages: many(count, (i) => ({
        id: `p${i}`,
        title: 'Shop',
        groups: [{ name: 'All', select: {} }],
      })),
    }),
  'apply-rotations': (count) =>
    plan({
      rotations: many(count, (i) => ({ id: `r${i}`, timezone: 'UTC', ical: channel(i).url })),
    }),
  'apply-personal-channels': async (count) => {
    const person = 'ada@example.com';
    await api.call('POST', '/v1/users', { body: { email: person, roles: [{ role: 'viewer' }] } });
    const own = (i: number) => ({ id: `c${i}`, person, by: 'channel', channel: channel(i) });
    return plan({ personalChannels: many(count, own) });
  },
  'apply-sources': (count) =>
    plan({ sources: many(count, (i) => ({ id: `s${i}`, type: 'grafana' })) }),
  'source-bytes': async (bytes) => raw((await addSource(api, 'large')).path, bytes),
  'source-values': async (count) => values((await addSource(api, 'full')).path, count, 'alerts'),
  'source-alerts': async (count) => {
    const { path } = await addSource(api, 'many');
    return limited.call('POST', path, {
      body: { alerts: [firing(`Alert${count}`)] },
      headers: SENDER,
    });
  },
  'source-requests': async (count) => {
    const { path } = await addSource(api, 'busy');
    const release = await sql.hold('select from source for update');
    const sent = many(count, () =>
      limited.call('POST', path, { body: { alerts: [] }, headers: SENDER }),
    );
    if (count > readLimits(SMALL)['source-requests']) await Promise.race(sent);
    await release();
    return lastOf(sent);
  },
  'event-streams': async (count) => {
    const headers = { authorization: `Bearer ${await network.token()}` };
    const open = many(count - 1, () => Listener.open(`${limited.url}/v1/events`, headers));
    const listeners = await Promise.all(open);
    onTestFinished(() => listeners.forEach((listener) => listener.close()));
    const response = await fetch(`${limited.url}/v1/events`, { headers });
    const text = response.ok ? '' : await response.text();
    await response.body?.cancel().catch(() => undefined);
    listeners.forEach((listener) => listener.close());
    return { status: response.status, text } as Answer<unknown>;
  },
  checks: async (count) => {
    const callers = await Promise.all(many(count, () => token()));
    return checkTogether(callers, 'checks');
  },
  'checks-per-token': async (count) => {
    const caller = await token();
    return checkTogether(Array<ApiClient>(count).fill(caller), 'checks-per-token');
  },
  'check-seconds': (seconds) => check(limited, `${seconds}s`),
  requests: async (count) => {
    // Counts reset when a new window starts, so repeat until all requests fall into one.
    for (let attempt = 1; ; attempt += 1) {
      const caller = await token(rated);
      const headers = { 'x-forwarded-for': `2001:db8:${count}:${attempt}::1` };
      const startedIn = rateWindow();
      const last = await lastOf(many(count, () => caller.call('GET', '/v1/session', { headers })));
      if (rateWindow() === startedIn) return last;
    }
  },
};

const check = (caller: ApiClient, timeout = '300ms') =>
  caller.call<unknown>('POST', '/v1/checks', { body: { url: 'https://once.example/', timeout } });

const rateWindow = () => Math.floor(Date.now() / 10_000);

/** A check keeps its slot while it waits to be audited, so none ends before the excess one starts. */
async function checkTogether(callers: readonly ApiClient[], limit: LimitName) {
  const release = await sql.hold('lock table audit in share mode');
  const checks = callers.map((caller) => check(caller));
  if (callers.length > readLimits(SMALL)[limit]) await Promise.race(checks);
  await release();
  return lastOf(checks);
}

/** The rejected response, or else the last one. */
async function lastOf(asked: readonly Promise<Answer<unknown>>[]): Promise<Answer<unknown>> {
  const answers = await Promise.all(asked);
  return answers.find(({ status }) => status >= 429) ?? answers.at(-1)!;
}

/** The queue of requests has its own file, `admission.test.ts`. */
const NAMES = (Object.keys(LIMITS) as LimitName[]).filter((name) => name !== 'waiting-requests');

test.each(NAMES)('%s', async (name) => {
  network.vote(ONE_OFF, name === 'check-seconds' ? { ap: 'up', eu: 'up', us: 'up' } : {});
  const most = readLimits(SMALL)[name];
  const named = new RegExp(`limit ${name}\\).*TM_API_LIMITS=${name}=`);
  for (const count of [most - 1, most]) {
    const { text } = (await USES[name](count)) as Answer<unknown>;
    expect([name, count, text.slice(0, 300)]).toEqual([
      name,
      count,
      expect.not.stringMatching(named),
    ]);
  }
  const { status, text } = (await USES[name](most + 1)) as Answer<unknown>;
  expect([status, text]).toEqual([
    name.startsWith('source-') ? 503 : expect.toBeOneOf([413, 422, 429]),
    expect.stringMatching(named),
  ]);
});

test('a setting changes the limits that it names', () => {
  expect(() => readLimits('nonsense=1')).toThrow('TM_API_LIMITS has "nonsense=1"');
  expect(readLimits('checks=7')).toEqual({ ...DEFAULT_LIMITS, checks: 7 });
});

test('many monitors are applied as NDJSON, atomically and with progress', async () => {
  // More than there are locks by id; 50,000 is what the docs promise.
  const count = isLongRun ? 50_000 : 2_000;
  const apply = (lines: readonly unknown[]) =>
    api.call('POST', '/v1/apply', {
      raw: lines.map((line) => JSON.stringify(line)).join('\n'),
      headers: { 'content-type': 'application/x-ndjson', accept: 'application/x-ndjson' },
    });
  const events = ({ text }: Answer<unknown>) =>
    text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as ApplyEvent);
  const monitors = many(count, (i) => ({ ...paused(i), id: `many-${i}` }));
  const head = { owner: 'many' };

  const broken = events(await apply([head, ...monitors, { name: 'Broken', url: 'nonsense' }]));
  expect(broken.at(-1)).toMatchObject({
    type: 'apply.failed',
    problem: { code: 'input.invalid', errors: [{ pointer: `/monitors/${count}/url` }] },
  });
  expect(await sql.count('monitor', "id like 'many-%'")).toBe(0);

  const done = events(await apply([head, ...monitors]));
  expect(done.at(-1)).toEqual({ type: 'apply.done', owner: 'many' });
  const steps = done.filter((event) => event.type === 'apply.progress');
  expect(steps.at(-1)).toEqual({ type: 'apply.progress', step: 'written', done: count });
  const changes = done.flatMap((event) => (event.type === 'apply.changes' ? event.changes : []));
  expect(changes).toHaveLength(count);
  expect(await sql.count('monitor', "id like 'many-%' and owner = 'many'")).toBe(count);
  expect(await sql.count('audit', "subject = 'many-7'")).toBe(2);

  const again = await api.call<PlanResult>('POST', '/v1/apply', { body: { ...head, monitors } });
  expect(new Set(again.body.changes.map(({ action }) => action))).toEqual(new Set(['unchanged']));
  const pruned = { ...head, prune: true, monitors: [] };
  expect((await api.call('POST', '/v1/apply', { body: pruned })).status).toBe(200);
  expect(await sql.count('monitor', "id like 'many-%' and deleted_at is null")).toBe(0);
  await until(
    'the coordinator to be ready',
    async () => (await api.call('GET', '/readyz')).status === 200,
  );
});
