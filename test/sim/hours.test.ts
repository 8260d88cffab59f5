/** The judge of pages on nights in which a route's hours begin and end, and the clocks change in between. */
import * as router from '@trustmonitor/alerting/routing';
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { DAYS } from './holds/days.ts';
import { judge } from './holds/judge.ts';
import { playMix } from './holds/mix.ts';
import { MINUTE } from './holds/people.ts';
import type { Day } from './holds/setup.ts';
import { World } from './holds/world.ts';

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

  const seeds = listSeeds(
    isLongRun ? 1_000 : 30,
    [913_951_621, 913_951_656, 913_951_848, 913_952_055],
  );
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
