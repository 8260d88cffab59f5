/** Whom the names in a route stand for. */
import type { Routing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { channelsFor, defaultChannels } from '../../src/routing/receivers/callees.ts';
import { findReceivers } from '../../src/routing/index.ts';
import type { ChannelFacts, RoutingConfig } from '../../src/routing/model/config.ts';
import type { AlertFacts } from '../../src/routing/model/facts.ts';

const PAY = [{ labels: { team: 'pay' } }];
const alertOf = (team: string) =>
  ({ monitor: { id: 'm', group: null, labels: { team } } }) as unknown as AlertFacts;
const person = (...ids: string[]) => ({
  sees: null,
  channels: ids.map((channel, i) => ({ channel, afterMs: i * 60 })),
});

function configOf(
  shared: Record<string, Partial<ChannelFacts>>,
  failing: string[] = [],
): RoutingConfig {
  const personal = ['push', 'sms', 'call', 'boss'].map(
    (id) => [id, { isPersonal: true, isFailing: failing.includes(id) }] as const,
  );
  return {
    channels: new Map<string, Partial<ChannelFacts>>([...Object.entries(shared), ...personal]),
    callees: new Map([
      ['person:a', { onCall: [person('push', 'sms', 'call')], fallback: [], members: [] }],
    ]),
    admins: [person('boss')],
    subjects: new Map(),
  } as unknown as RoutingConfig;
}

const words = (calls: readonly { channel: string; afterMs: number }[]) =>
  [...new Set(calls.map(({ channel, afterMs }) => `${channel}+${afterMs}`))].join(' ');

test.each([
  [[], 'push+0 sms+60 call+120'],
  [['push'], 'push+0 sms+0 call+60'],
  [['sms'], 'push+0 sms+60 call+120'],
  [['push', 'sms', 'call'], 'push+0 sms+0 call+0 ops+0'],
])('a person whose channels %j fail gets %s', (failing, expected) => {
  const config = configOf({ ops: {}, pay: { teams: PAY } }, failing);
  expect(words(channelsFor('person:a', [], alertOf('web'), config))).toBe(expected);
});

test("a team's channel is no default for another's monitor, unless nobody else is left", () => {
  const pay = { teams: PAY };
  expect(words(defaultChannels(alertOf('pay'), configOf({ ops: {}, pay })))).toBe('ops+0 pay+0');
  expect(words(defaultChannels(alertOf('web'), configOf({ ops: {}, pay })))).toBe('ops+0');
  expect(words(defaultChannels(alertOf('web'), configOf({ pay })))).toBe('boss+0');
  expect(words(defaultChannels(alertOf('web'), configOf({ pay }, ['boss'])))).toBe('boss+0 pay+0');
});

test("a team's channel that is named for another's monitor gets a stand-in, unless one is named beside it", () => {
  const config = configOf({ ops: {}, chat: {}, pay: { teams: PAY } });
  expect(words(channelsFor('pay', ['pay'], alertOf('web'), config))).toBe('pay+0 ops+0 chat+0');
  expect(words(channelsFor('pay', ['pay', 'ops'], alertOf('web'), config))).toBe('pay+0');
  expect(words(channelsFor('pay', ['pay'], alertOf('pay'), config))).toBe('pay+0');
});

test.each([
  [['person:a'], [], ''],
  [['person:a'], ['chat'], ''],
  [['ops'], [], ''],
  [['ops'], ['chat'], 'chat+0'],
  [[], ['chat'], 'chat+0'],
  [[], [], 'ops+0 chat+0'],
])(
  'a rotation in its off hours, beside %j and with the fallback %j, calls "%s"',
  (beside, fallback, expected) => {
    const config = configOf({ ops: {}, chat: {} });
    const off = { onCall: [], fallback, members: [person('boss')], isOffHours: true as const };
    const callees = new Map(config.callees).set('rotation:r', off);
    const calls = channelsFor('rotation:r', ['rotation:r', ...beside], alertOf('web'), {
      ...config,
      callees,
    });
    expect(words(calls)).toBe(expected);
  },
);

const factsOf = (team: string, more: Partial<AlertFacts> = {}): AlertFacts => ({
  ...alertOf(team),
  alerts: null,
  ...more,
});
const routed = (facts: AlertFacts, config: RoutingConfig, tree: Routing = {}) =>
  words(findReceivers(facts, { ...config, tree }));

test.each<Routing>([{}, { notify: ['pager'] }, { notify: ['pay'] }, { notify: ['pager', 'pay'] }])(
  'a pager that a warning may not use is not counted as reached under %j',
  (tree) => {
    const warning = factsOf('web', { kind: 'warning', pagesBy: 'warning-route' });
    const config = configOf({ pager: { isPaging: true }, pay: { teams: PAY } });
    expect(routed(warning, config, tree)).toMatch(/^(?:pay\+0 )?boss\+0$/);
    expect(routed(warning, { ...config, admins: [] }, tree)).toBe('pay+0');
  },
);

test('an SLO is judged by all of its monitors, and not by the one that stands for them', () => {
  const subjects = new Map(['a', 'b', 'c'].map((id) => [id, { monitor: { id, labels: {} } }]));
  const team = { teams: [{ monitors: ['a', 'b'] }] };
  const config = { ...configOf({ ops: {}, team }), subjects } as unknown as RoutingConfig;
  const slo = (...covers: string[]) => factsOf('none', { kind: 'slo', about: ['a'], covers });
  expect(routed(slo('a', 'b'), config, { notify: ['team'] })).toBe('team+0');
  expect(routed(slo('a', 'c'), config, { notify: ['team'] })).toBe('team+0 ops+0');
});

test("an escalation to another team's pager needs no stand-in after a step that got the details", () => {
  const config = configOf({ ops: {}, chat: {}, pay: { teams: PAY } });
  const escalate = [{ afterMs: 60, notify: ['pay'] }];
  expect(routed(factsOf('web'), config, { notify: ['ops'], escalate })).toBe('ops+0 pay+60');
  expect(routed(factsOf('web'), config, { notify: [], escalate })).toBe('pay+60 ops+60 chat+60');
});

test.each([0, 60])('a stand-in keeps what its own route after %i ms asks for', (afterMs) => {
  const alerts = [
    { notify: 'person:a', afterMs: 0, remindEveryMs: null, onResolve: false },
    { notify: 'ops', afterMs, remindEveryMs: 600, onResolve: true },
  ];
  const config = { ...configOf({ ops: {} }, ['push', 'sms', 'call']), tree: {} };
  expect(
    findReceivers(factsOf('web', { alerts }), config).filter(({ channel }) => channel === 'ops'),
  ).toMatchObject([{ afterMs: 0, remindEveryMs: 600, onResolve: true }]);
});
