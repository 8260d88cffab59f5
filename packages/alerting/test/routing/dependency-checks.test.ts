/** When a page waits for the check of a dependency. */
import { describe, expect, test } from 'vitest';
import { listDependencyQuestions } from '../../src/routing/index.ts';
import { MINUTE, T0 } from './bench.ts';
import {
  configure,
  given,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  QUIET,
  set,
  start,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const failing = (monitor: string, regions: string[] | null) =>
  set({ answers: new Map([['db', { checkedAtMs: Infinity, failing: [{ monitor, regions }] }]]) });
const IN_EU = { ...PARTIAL, regionsDown: ['eu'] };
const ON_HOSTS = { dependsOn: [{ monitors: ['host*'] }] };
const UNHEARD = set({ answers: new Map() });

describe('the check of a dependency', () => {
  test.each<Scenario>([
    [
      'is awaited if it fails in the same regions',
      failing('db', ['eu']),
      open('a', ON_DB, IN_EU),
      wait(),
      'sms opened a after 60 s',
    ],
    [
      'is not awaited if it fails elsewhere',
      failing('db', ['us']),
      open('a', ON_DB, IN_EU),
      'sms opened a',
    ],
    [
      'is not awaited by a full outage if it fails in regions',
      failing('db', ['eu', 'us']),
      open('a', ON_DB),
      'sms opened a',
    ],
    [
      'is not awaited by a warning without regions',
      failing('db', ['eu']),
      open('a', ON_DB, WARNING),
      'sms opened a',
    ],
    [
      'is not awaited if its alert is known and covers nothing',
      failing('db', ['eu']),
      open('db', IN_EU, { alerts: [] }),
      open('a', ON_DB, IN_EU),
      'sms opened a',
    ],
    [
      'is repeated when the outage becomes a full one',
      given(open('a', ON_DB, { verdict: 'partial' }), wait(), UNHEARD),
      update('a', { verdict: 'down' }),
      wait(),
      'sms updated a after 10 s',
    ],
    [
      'is not repeated for an outage that is no worse',
      given(open('a', ON_DB), open('b', ON_DB, IN_EU), wait(), UNHEARD),
      update('a b'),
      'sms updated a',
      'sms updated b',
    ],
    [
      'is repeated when the alert becomes more severe',
      given(open('a', ON_DB, IN_EU), wait(), UNHEARD),
      update('a', { severity: 'critical' }),
      wait(),
      'sms updated a after 10 s',
    ],
    [
      "is not awaited for the monitor's own unconfirmed outage",
      failing('a', null),
      open('a', ON_DB, IN_EU),
      'sms opened a',
    ],
    [
      'is not awaited for a change before the dependency was added',
      given(open('a', IN_EU), wait(), update('a', { verdict: 'down' })),
      UNHEARD,
      configure('a', ON_DB),
      update('a'),
      'sms updated a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test('a dependency is asked for a minute, and only for open alerts', () => {
  const bench = start(open('a', ON_DB), notify('sms', QUIET));
  const ask = (ms: number) => listDependencyQuestions(bench.state, bench.config, T0 + ms);
  expect([ask(MINUTE - 1), ask(MINUTE)]).toMatchObject([[{ key: 'db' }], []]);
  bench.resolve('a');
  expect(ask(0)).toEqual([]);
});

test('dependents with the same selector share a question', () => {
  const { state, config } = start(open('a b', ON_HOSTS));
  expect(listDependencyQuestions(state, config, T0)).toHaveLength(1);
});
