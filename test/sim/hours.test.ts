/** The judge of pages on nights in which a route's hours begin and end, and the clocks change in between. */
import * as router from '@trustmonitor/alerting';
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { judge } from './holds/judge.ts';
import { playMix } from './holds/mix.ts';
import { MINUTE } from './holds/people.ts';
import type { Day } from './holds/setup.ts';
import { World } from './holds/world.ts';

/** Berlin's clocks change at 01:00 UTC. The times in UTC are worked out by hand. */
const write = (
  date: string,
  [from, to]: [string, string],
  [fromUtc, untilUtc]: [string, string],
): Day => ({
  rule: { hours: [{ days: ['sun'], from, to }], timezone: 'Europe/Berlin' },
  startMs: Date.parse(`${date}T00:40Z`),
  fromMs: Date.parse(`${date}T${fromUtc}Z`),
  untilMs: Date.parse(`${date}T${untilUtc}Z`),
});
const DAYS = {
  'in winter': write('2026-01-11', ['01:50', '02:10'], ['00:50', '01:10']),
  'that last through the skipped hour': write('2026-03-29', ['01:50', '03:10'], ['00:50', '01:10']),
  'that end in the skipped hour': write('2026-03-29', ['01:00', '02:05'], ['00:00', '01:05']),
  'that begin in the repeated hour': write('2026-10-25', ['02:50', '03:05'], ['00:50', '02:05']),
  'that end in the repeated hour': write('2026-10-25', ['02:00', '02:50'], ['00:00', '00:50']),
};

/** One outage that outlasts the hours. */
function playLong(day: Day) {
  const world = new World(router, { day });
  world.edit('shop', { route: 'rings' });
  world.fail('shop');
  world.wait(150 * MINUTE);
  return world.end();
}

test.for(Object.entries(DAYS))('hours %s', ([, day]) => {
  const night = playLong(day);
  expect(judge(night)).toEqual([]);
  const heard = night.moments.flatMap(({ messages }) => messages);
  const read = (inbox: string) => heard.flatMap((one) => (one.inbox === inbox ? one.says : []));
  expect([read('chat'), read('ada-text'), read('ada-call')]).toEqual([
    ['down', 'up'],
    ['down', 'up'],
    ['down', 'up'],
  ]);

  const seeds = listSeeds(isLongRun ? 1_000 : 30);
  const breaches = seeds.flatMap((seed) =>
    judge(playMix(seed, new World(router, { day }))).map((one) => `${one} with seed ${seed}`),
  );
  expect(breaches).toEqual([]);
});

test.for([
  ['nobody woken', 'that end in the skipped hour', { hours: [{}] }],
  ['woken by day', 'that end in the repeated hour', { timezone: 'Etc/GMT-1' }],
  ['woken by day', 'that end in the skipped hour', { timezone: 'Etc/GMT-2' }],
  ['not told by day', 'in winter', { hours: [{ days: ['mon'] }] }],
] as [string, keyof typeof DAYS, Day['rule']][])(
  'the judge says "%s" if hours %s are read as %j',
  ([breach, name, wrong]) => {
    const day = DAYS[name];
    expect(judge(playLong({ ...day, rule: { ...day.rule, ...wrong } })).join()).toContain(breach);
  },
);
