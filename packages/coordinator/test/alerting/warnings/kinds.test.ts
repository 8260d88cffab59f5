/** What each kind of warning makes of a monitor's rounds, in simulated time. */
import { DAY_MS, type MonitorInput } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';
import { REGIONS, T0, iso, watch, type Answer } from '../../support/warning-rounds.ts';

describe('dnssec', () => {
  const zone = { type: 'dnssec', host: 'shop.example', url: undefined } as unknown as MonitorInput;
  const signed = (lifeDays: number, leftDays: number, cachedS = 0): Answer => {
    const values = {
      zone: ['shop.example'],
      from: [iso(T0 + (leftDays - lifeDays) * DAY_MS)],
      until: [iso(T0 + leftDays * DAY_MS)],
      cached_seconds: [String(cachedS)],
    };
    return { findings: [{ code: 'dnssec_validity', detail: '', values }] };
  };

  test.each([
    [365, 8, 0, false],
    [365, 6, 0, true],
    [30, 7, 0, false],
    [30, 2.5, 0, true],
    // Signed for each query, and then kept in a resolver's cache.
    [2, 1, 0, false],
    [1.1, 0.05, 86_000, false],
  ])('of %s days with %s left, cached for %s s: %s', (life, left, cachedS, isWarned) => {
    const changes = watch('dnssec', zone).play(5, signed(life, left, cachedS));
    expect(changes).toHaveLength(Number(isWarned));
  });

  test("takes the monitor's limit, and ends when the zone is signed again", () => {
    const watched = watch('dnssec', { ...zone, warnings: { dnssec: '10d' } });
    expect([...watched.play(5, signed(30, 8.5)), ...watched.play(5, signed(30, 29))]).toEqual([
      'A DNSSEC signature of shop.example expires in 8 days',
      'resolved',
    ]);
  });
});

describe('intermittent', () => {
  const failure = { class: 'server_error', attribution: 'target', detail: '502' } as const;
  const DOWN: Answer = { outcome: 'down', failure };
  const minutely = { everyMs: 60_000 };

  /** The engine's score stays above 0 throughout, as it does for 46 votes. */
  function recover() {
    const shop = watch('intermittent');
    shop.setState({ intermittent: { score: 46, on: true, failing: [] } });
    expect([...shop.play(2, DOWN), ...shop.play(1, {})]).toEqual(['Shop fails intermittently']);
    shop.setState({ incident: { id: newRoundId(T0), kind: 'down', openedAt: T0 } });
    expect(shop.play(20, DOWN, { verdict: 'down' })).toEqual([]);
    shop.setState({ incident: null });
    return shop;
  }

  test.each([false, true])('ends before the hold of its incident does; restart: %s', (restarts) => {
    const shop = recover();
    if (restarts) shop.restart();
    expect(shop.play(7, {}, minutely)).toEqual(['resolved']);
    expect([...shop.play(1, DOWN), ...shop.play(30, {}, minutely)]).toEqual([]);
  });

  test('stays open if requests go on failing, with the figures since the incident', () => {
    const shop = recover();
    for (let i = 0; i < 8; i++)
      expect([...shop.play(1, DOWN, minutely), ...shop.play(1, {}, minutely)]).toEqual([]);
    expect(shop.reasons()?.join()).toMatch(/^8 of the last 16 requests failed/);
  });
});

describe('slow', () => {
  const degraded = { verdict: 'degraded' } as const;

  test.each([
    [{ resolveUs: 1_500_000, processingUs: 80_000 }, '; looking up the name takes 1500 ms'],
    [{ resolveUs: 900, tlsUs: 700_000, processingUs: 600_000 }, '; the TLS handshake takes 700 ms'],
    [{ connectUs: 900 }, ''],
  ])('names the phase that is slow: %j', (times, words) => {
    const shop = watch('slow', { degradedAfter: '1s' });
    const none = {
      resolveUs: null,
      connectUs: null,
      tlsUs: null,
      processingUs: null,
      transferUs: null,
    };
    shop.play(
      7,
      { durationMs: 1_600, phases: { ...none, ...times, totalUs: 1_600_000 } },
      degraded,
    );
    expect(shop.reasons()).toEqual([`Answers take longer than 1s: ${REGIONS[0]} 1600 ms${words}`]);
  });

  test('needs three minutes without a fast round', () => {
    const shop = watch('slow', { degradedAfter: '2s' });
    expect([
      ...shop.play(6, {}, degraded),
      ...shop.play(1, {}),
      ...shop.play(6, {}, degraded),
    ]).toEqual([]);
    expect(shop.play(1, {}, degraded)).toEqual(['Shop is slow']);
    expect([...shop.play(1, {}), ...shop.play(50, {}, degraded)]).toEqual([]);
    expect(shop.play(2, {})).toEqual(['resolved']);
  });

  test('stays open once it has opened three times in an hour', () => {
    const shop = watch('slow', { degradedAfter: '2s' });
    const changes = Array.from({ length: 40 }, () => [
      ...shop.play(8, {}, degraded),
      ...shop.play(4, {}),
    ]);
    expect(changes.flat()).toEqual([
      'Shop is slow',
      'resolved',
      'Shop is slow',
      'resolved',
      'Shop is slow',
    ]);
    expect(shop.play(50, {})).toEqual([]);
    expect(shop.play(10, {})).toEqual(['resolved']);
  });
});

test.each([
  ['a minute', 60_000, 2],
  ['a day', DAY_MS, 7],
  ['a clock that was set back', -DAY_MS, 7],
])('two minutes of slowness, then a restart and %s', (_name, afterMs, roundsLeft) => {
  const shop = watch('slow', { degradedAfter: '2s' });
  const play = (rounds: number) => shop.play(rounds, {}, { verdict: 'degraded' });
  expect(play(4)).toEqual([]);
  shop.restart(afterMs);
  expect([play(roundsLeft - 1), play(1)]).toEqual([[], ['Shop is slow']]);
  shop.restart();
  expect([play(3), shop.play(6, {})]).toEqual([[], ['resolved']]);
});

describe('moved', () => {
  const endsOn = (...redirects: string[]): Answer => ({
    response: { ...emptyObservation(), redirects },
  });

  test.each([
    [[], 'https://login.example/start', true],
    [[], 'https://sso.shop.example/', true],
    [[], 'https://www.shop.example/de/', false],
    [['https://store.example/'], 'https://store.example/other', false],
    [['https://store.example/'], 'https://shop.example/back', false],
    [['https://store.example/'], 'https://parked.example/', true],
    [['https://cdn1.files.example/'], 'https://cdn7.files.example/', false],
    [['http://192.0.2.1/'], 'http://192.0.2.2/', true],
  ])('from %s to %s: %s', (usual, now, isWarned) => {
    const shop = watch('moved');
    expect(shop.play(3, endsOn(...usual))).toEqual([]);
    expect(shop.play(100, endsOn(now))).toHaveLength(Number(isWarned));
    expect(shop.play(3, endsOn(...usual))).toEqual(isWarned ? ['resolved'] : []);
  });
});

test('a line of `warn` ignores one bad answer, and is one warning whatever its values', () => {
  const shop = watch('warn');
  let ms = 600;
  const slow = (): Answer => ({
    warnings: [
      { code: 'warn_failed', detail: `expected latency < 500ms, but the latency was ${ms++}ms` },
    ],
  });
  expect([...shop.play(1, slow), ...shop.play(3, {})]).toEqual([]);
  expect(shop.play(20, slow)).toEqual(['Shop has a warning: expected latency < 500ms']);
  expect(shop.play(2, {})).toEqual(['resolved']);
});

test('a line of `warn` about latency, which judges the least time, counts on a busy agent too', () => {
  const shop = watch('warn', { warn: ['latency < 500ms'] });
  const detail = 'expected latency < 500ms, but the latency was 600ms';
  const warnings = [{ code: 'warn_failed', detail }];
  const findings = [{ code: 'mistimed', detail: '', values: { us: ['400000'] } }];
  expect(shop.play(20, { warnings, findings })).toHaveLength(1);
});

test('a rate limit that lets some checks through is one warning', () => {
  const shop = watch('rateLimited');
  const failure = { class: 'rate_limited', attribution: 'network', detail: '429' } as const;
  const changes = Array.from({ length: 20 }, () => [
    ...shop.play(1, { outcome: 'abstain', failure }, { verdict: 'unknown' }),
    ...shop.play(3, {}),
  ]);
  expect(changes.flat()).toEqual(['Shop answers checks with 429, so they measure nothing']);
  expect(shop.play(1, {})).toEqual(['resolved']);
});

describe('loss', () => {
  const ping = { type: 'icmp', host: 'office.example', url: undefined as never } as const;
  const losing = (lost: number): Answer => ({
    response: {
      ...emptyObservation(),
      icmp: { sent: 3, received: 3 - lost, minUs: 1, meanUs: 1, maxUs: 1 },
    },
  });

  test('warns after minutes with its size, outlives a restart, and resolves', () => {
    const office = watch('loss', ping);
    expect(office.play(6, losing(1))).toEqual([]);
    expect(office.play(1, losing(1))).toEqual(['Shop loses 33% of its packets']);
    office.restart();
    expect(office.play(6, losing(0))).toEqual([]);
    expect(office.play(24, losing(0))).toEqual(['resolved']);
  });

  test('the other regions do not hide that of one', () => {
    expect(watch('loss', ping).play(60, (region) => losing(Number(region === 'eu')))).toEqual([
      'Shop loses 33% of its packets',
    ]);
  });

  test('single packets and a short burst stay silent', () => {
    const office = watch('loss', ping);
    let turn = 0;
    expect(office.play(300, () => losing(Number(turn++ % 10 === 0)))).toEqual([]);
    expect([...office.play(3, losing(2)), ...office.play(60, losing(0))]).toEqual([]);
  });
});

test.each([
  ['server', 'server_impaired', /does not work fully/],
  ['setup', 'text_differs', /another spelling/],
])('%s warns of %s while it lasts', (name, code, summary) => {
  const shop = watch(name);
  expect(shop.play(3, { warnings: [{ code, detail: 'seen' }] }).join()).toMatch(summary);
  expect(shop.play(2, {})).toEqual(['resolved']);
});

test('setup tells the owner of a port that is not checked', () => {
  const stored = {
    type: 'tls',
    host: 'a:993',
    url: undefined as never,
    port: 443,
  } as const;
  expect(watch('setup', stored).play(2, {})).toEqual([
    'Shop does not check the port that it names',
  ]);
});
