/** False and missed alarms in generated traffic. Real sites vary more. */
import { describe, expect, test } from 'vitest';
import {
  NO_BASELINE,
  clientName,
  deservesBan,
  judgeMinute,
  learnMinute,
  networkName,
  type ClientLoad,
  type FloodBaseline,
} from '../../src/index.ts';

const DAY = 24 * 60;
const MINUTE_MS = 60_000;

let seed = 7;
const chance = (): number => {
  seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
  return (seed + 0.5) / 2 ** 32;
};
const normal = (): number => Math.sqrt(-2 * Math.log(chance())) * Math.cos(2 * Math.PI * chance());
const NAMES = Array.from({ length: 1_000 }, (_, i) => `visitor ${i}`);

const some = (count: number, requests: number, errors = 0, network?: string): ClientLoad[] =>
  Array.from({ length: count }, (_, i) => ({
    name: `bot ${i}`,
    network: network ?? `net ${i}`,
    requests,
    errors,
  }));

/**
 * 10 visitors at night and 100 by day, with log-normal requests; one in ten shares a carrier's network. A crawler
 * comes every sixth hour, and a sale at noon brings six times the visitors within a minute.
 */
function ordinary(minute: number): ClientLoad[] {
  const hour = (minute % DAY) / 60;
  const people = 10 + 90 * Math.max(0, Math.sin(((hour - 6) / 16) * Math.PI)) ** 2;
  const mean = Math.floor(hour) === 12 ? 6 * people : people;
  const visitors = NAMES.slice(0, Math.max(0, mean + Math.sqrt(mean) * normal())).map(
    (name, i) => ({
      name,
      network: i % 10 === 0 ? 'carrier' : name,
      requests: Math.ceil(5 * Math.exp(0.7 * normal())),
      errors: Number(chance() < 0.1),
    }),
  );
  return hour % 6 < 1
    ? [...visitors, { name: 'crawler', network: 'crawler', requests: 60, errors: 3 }]
    : visitors;
}

function judge(clients: readonly ClientLoad[], baseline: FloodBaseline, minute: number) {
  const sum = (key: 'requests' | 'errors'): number =>
    clients.reduce((all, one) => all + one[key], 0);
  return judgeMinute(
    clients,
    { requests: sum('requests'), errors: sum('errors') },
    baseline,
    minute * MINUTE_MS,
  );
}

function live(minutes: number, extra: (minute: number) => ClientLoad[] = () => []) {
  seed = 7;
  let baseline = NO_BASELINE;
  const alarms: number[] = [];
  const samples = new Map<number, FloodBaseline>();
  let bans = 0;
  for (let minute = 0; minute < minutes; minute += 1) {
    const judged = judge([...ordinary(minute), ...extra(minute)], baseline, minute);
    if (judged.floods.length > 0) alarms.push(minute);
    bans += judged.floods.filter((flood) => deservesBan(flood, 600)).length;
    if (minute % 431 === 100) samples.set(minute, baseline);
    baseline = learnMinute(baseline, judged, minute * MINUTE_MS);
  }
  return { alarms, bans, samples, baseline };
}

describe('30 ordinary days', () => {
  const { alarms, bans, samples } = live(30 * DAY);

  test('cause no alarm and no ban', () => {
    expect({ alarms: alarms.length, bans }).toEqual({ alarms: 0, bans: 0 });
  });

  test.each([
    ['one address, 50 a second', 'address', some(1, 3_000), 100],
    ['one address, 10 a second', 'address', some(1, 600), 100],
    ['failed logins, 3 a second', 'address', some(1, 180, 175), 98],
    ['200 addresses of one network, 30 requests each', 'network', some(200, 30, 0, 'one'), 100],
    ['2,000 addresses, 30 requests each', 'all', some(2_000, 30), 100],
  ] as const)('%s', (_what, from, attack, expected) => {
    seed = 11;
    const found = [...samples].filter(
      ([minute, baseline]) =>
        judge([...ordinary(minute), ...attack], baseline, minute).floods[0]?.from === from,
    );
    expect([found.length, samples.size]).toEqual([expected, 100]);
    // Without a crowd to hide in, none is missed.
    const isNight = (minute: number): boolean => minute % DAY < 6 * 60;
    expect(found.map(([minute]) => minute).filter(isNight)).toEqual(
      [...samples.keys()].filter(isNight),
    );
  });
});

test('a nightly job is usual from its fourth night, and only at its hour', () => {
  const odd = 4 * DAY + 125;
  const { alarms } = live(odd + 100, (minute) =>
    minute % DAY === 185 || minute === odd ? some(1, 2_000) : [],
  );
  expect(alarms).toEqual([185, DAY + 185, 2 * DAY + 185, odd]);
});

test('hours of flooding from one address neither become usual nor hide another', () => {
  const { alarms, baseline } = live(200, (minute) => (minute >= 20 ? some(1, 50_000) : []));
  expect(alarms).toHaveLength(180);
  const second = { name: 'second', network: 'second', requests: 900, errors: 0 };
  const { floods } = judge([...ordinary(200), ...some(1, 50_000), second], baseline, 200);
  expect(floods.map(({ name }) => name)).toEqual(['bot 0', 'second']);
});

test('a new level from everywhere causes no bans, and is accepted after an hour', () => {
  const { alarms, bans } = live(200, (minute) => (minute >= 40 ? some(500, 50) : []));
  expect([alarms[0], bans]).toEqual([40, 0]);
  expect(alarms.at(-1)).toBeGreaterThanOrEqual(100);
  expect(alarms.at(-1)).toBeLessThan(110);
});

test('nothing is judged without a recent baseline', () => {
  expect(judge(some(1, 1e6), NO_BASELINE, 0).floods).toEqual([]);
  const { baseline } = live(30);
  expect([35, 300].map((minute) => judge(some(1, 1e6), baseline, minute).floods.length)).toEqual([
    1, 0,
  ]);
});

test('networks are /24 and /48, however the address is written', () => {
  expect(
    ['::ffff:192.0.2.7', '2001:DB8:1:2::7', '2001::3:4:5:6:7:8'].map(clientName).map(networkName),
  ).toEqual(['192.0.2.0/24', '2001:db8:1::/48', '2001:0:3::/48']);
});
