/** Entering and leaving quarantine. */
import type { Result } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  AGREEING,
  afterAnswer,
  changedRecords,
  findReturns,
  planEntries,
  probationMs,
  type RegionRecord,
} from '../../../src/fleet/quarantine/plan.ts';
import { Probation } from '../../../src/fleet/quarantine/probation.ts';
import { CanaryWatch, candidatesOf } from '../../../src/fleet/quarantine/symptoms.ts';
import { unknownScore } from '../../../src/fleet/trust/score.ts';
import { MEMBERS, T0, scheduledMonitor } from '../../support/scheduled.ts';

const lost = (...regions: string[]) =>
  regions.map((region) => ({ region, reason: 'lost' as const }));
const recordsOf = (...records: readonly RegionRecord[]) =>
  new Map(records.map((record) => [record.region, record]));
const namesOf = (records: readonly RegionRecord[]) => records.map(({ region }) => region);

function enter(region: string, before = recordsOf(), nowMs = T0): RegionRecord {
  const [record] = planEntries(lost(region), before, MEMBERS, nowMs).enter;
  if (record === undefined) throw new Error(`${region} was not quarantined`);
  return record;
}

test('regions are quarantined only if the rest have a majority', () => {
  const [ap, eu] = [enter('ap'), lost('eu')];
  expect(namesOf(planEntries(eu, recordsOf(ap), MEMBERS, T0).withheld)).toEqual(['eu']);
  // Two at once point to a common cause.
  const both = planEntries(lost('ap', 'eu'), recordsOf(), MEMBERS, T0);
  expect([namesOf(both.enter), namesOf(both.withheld)]).toEqual([[], ['ap', 'eu']]);
  expect(both.withheld.map(({ sinceMs }) => sinceMs)).toEqual([null, null]);
  // A quarantined region does not enter again; a group's regions share one vote.
  expect(planEntries(lost('ap'), recordsOf(ap), MEMBERS, T0)).toEqual({ enter: [], withheld: [] });
  const grouped = ['a', 'b', 'c', 'd'].map((region) => ({
    region,
    group: region === 'b' ? 'a' : region,
  }));
  expect(namesOf(planEntries(lost('a', 'b'), recordsOf(), grouped, T0).enter)).toEqual(['a', 'b']);
  expect(planEntries(lost('a', 'c'), recordsOf(), grouped, T0).enter).toHaveLength(2);
  expect(planEntries(lost('c', 'd'), recordsOf(), grouped, T0).enter).toEqual([]);
});

test('a drained region is not evaluated, and does not count towards the majority', () => {
  const drained = new Set(['eu']);
  const plan = (...regions: string[]) => {
    const { enter: out, withheld } = planEntries(
      lost(...regions),
      recordsOf(),
      MEMBERS,
      T0,
      drained,
    );
    return [namesOf(out), namesOf(withheld)];
  };
  expect(plan('eu')).toEqual([[], []]);
  expect(plan('ap')).toEqual([[], ['ap']]);
  expect(plan('ap', 'eu')).toEqual([[], ['ap']]);
});

test('a region is released after its probation, which grows with each offence', () => {
  let record = enter('ap');
  const answer = (agrees: boolean, atMs: number): void => {
    record = afterAnswer(record, agrees, atMs);
  };
  for (let i = 0; i < AGREEING * 2; i++) answer(true, T0 + i);
  expect(record.sinceMs).toBe(T0);
  answer(false, T0 + 59_000);
  answer(true, T0 + 60_000);
  expect([record.agreeing, record.sinceMs]).toEqual([1, T0]);
  for (let i = 1; i < AGREEING; i++) answer(true, T0 + 60_000 + i * 15_000);
  expect([record.sinceMs, record.releasedAtMs]).toEqual([null, T0 + 120_000]);
  // A late result changes nothing.
  expect(afterAnswer(record, true, T0 + 130_000)).toBe(record);

  const again = enter('ap', recordsOf(record), T0 + 200_000);
  expect([again.offence, probationMs(again)]).toEqual([2, 120_000]);
  expect(probationMs({ offence: 50 })).toBe(3_600_000);
  const released = { ...again, sinceMs: null, releasedAtMs: T0 };
  expect(enter('ap', recordsOf(released), T0 + 86_400_000).offence).toBe(1);
});

test('a region that was only lost is released as soon as it is back', () => {
  const ap = [{ region: 'ap' }];
  const record = { ...enter('ap'), offence: 5 };
  const records = recordsOf(record);
  const changed = changedRecords([], findReturns(records, ap, []), records, MEMBERS, T0 + 1);
  expect(changed.get('ap')).toMatchObject({ sinceMs: null, releasedAtMs: T0 + 1 });
  expect(findReturns(records, [{ region: 'eu' }], [])).toEqual([]);
  expect(findReturns(records, ap, [{ region: 'ap', reason: 'flagged' }])).toEqual([]);
  expect(findReturns(recordsOf({ ...record, reason: 'canaries' }), ap, [])).toEqual([]);
});

test('two rounds of failing canaries count, unless another agent of the region is healthy', () => {
  const watch = new CanaryWatch();
  const note = (agent: string, round: string, failure: 'agent_offline' | 'server_error' | null) => {
    const outcome = failure === 'agent_offline' ? 'abstain' : failure === null ? 'up' : 'down';
    const result = { agent, region: agent.slice(0, 2), round, final: true, outcome };
    const results = [{ result: { ...result, failure: failure && { class: failure } } }];
    watch.note(results as unknown as Parameters<CanaryWatch['note']>[0], T0);
  };
  note('eu-1', 'r1', 'agent_offline');
  note('eu-1', 'r1', 'agent_offline');
  expect(watch.offline(T0)).toEqual([]);
  note('eu-1', 'r2', 'agent_offline');
  expect(watch.offline(T0)).toEqual(['eu']);
  note('eu-2', 'r3', 'server_error');
  expect(watch.offline(T0)).toEqual([]);
  note('eu-2', 'r4', 'agent_offline');
  expect(watch.offline(T0)).toEqual(['eu']);
  note('eu-1', 'r5', null);
  expect(watch.offline(T0)).toEqual([]);
  note('eu-1', 'r6', 'agent_offline');
  note('eu-1', 'r7', 'agent_offline');
  expect(watch.offline(T0 + 120_001)).toEqual([]);
});

test('flags count only if all of a region’s agents forge results', () => {
  const score = { ...unknownScore(T0), forged: 3, flaggedAtMs: T0 };
  const trust = (agent: string, changes = {}) =>
    [agent, { agent, toldAtMs: null, score: { ...score, ...changes } }] as const;
  const alive = ['ap-1', 'eu-1', 'eu-2', 'us-1'].map((agent) => {
    return { agent, region: agent.slice(0, 2) };
  });
  const signs = (...flagged: ReturnType<typeof trust>[]) =>
    candidatesOf({ offline: [], lost: [], alive, flagged: new Map(flagged) }, MEMBERS);
  expect(signs(trust('ap-1'), trust('eu-1'))).toEqual([{ region: 'ap', reason: 'flagged' }]);
  expect(signs(trust('eu-1'), trust('eu-2'))).toEqual([{ region: 'eu', reason: 'flagged' }]);
  // An agent that is always outvoted stays flagged, but its region votes.
  expect(signs(trust('ap-1', { forged: 0, agreed: 0, disagreed: 500 }))).toEqual([]);
  // Each region appears once, with its most fundamental reason.
  const all = { offline: ['ap'], lost: ['ap'], alive, flagged: new Map([trust('ap-1')]) };
  expect(candidatesOf(all, MEMBERS)).toEqual([{ region: 'ap', reason: 'lost' }]);
});

test('probation uses a few monitors at a time, and accepts any vote on what it asked', () => {
  const stable = ['a', 'b', 'c', 'd'].map((id) => {
    const scheduled = scheduledMonitor(id);
    return { ...scheduled, state: { ...scheduled.state, verdict: 'up' as const } };
  });
  const doubtful = scheduledMonitor('unjudged');
  const list = new Map([...stable, doubtful].map((one) => [one.definition.id, one]));
  const scheduler = { all: () => list.values() };
  const probation = new Probation();
  let made = 0;
  const ask = (nowMs: number) =>
    probation.ask(new Set(['eu']), scheduler, MEMBERS, nowMs, () => `round-${(made += 1)}`);
  const first = ask(T0);
  expect(first.map(({ scheduled, effect }) => [scheduled.definition.id, effect.regions])).toEqual(
    ['a', 'b', 'c'].map((id) => [id, ['eu']]),
  );
  // Least recently used first, and none again too soon.
  expect(ask(T0 + 10_000).map(({ scheduled }) => scheduled.definition.id)).toEqual(['d']);

  const answer = (i: number, changes: Partial<Result>) => {
    const { scheduled, effect } = first[i]!;
    const { round } = effect;
    const place = { agent: 'eu-1', region: 'eu', round, monitor: scheduled.definition.id };
    const result = {
      ...place,
      check: scheduled.checkDigest,
      final: true,
      outcome: 'up',
      ...changes,
    };
    return probation.take([{ result: result as Result }], T0 + 1).map(({ passes }) => passes);
  };
  expect(probation.has(first[0]!.effect.round)).toBe(true);
  expect(answer(0, { region: 'us' })).toEqual([]);
  expect(answer(0, {})).toEqual([true]);
  expect(answer(0, {})).toEqual([]);
  expect(answer(1, { outcome: 'down' })).toEqual([true]);
  expect(answer(2, { check: 'of another revision' })).toEqual([false]);
  const silent = probation.take([], T0 + 60_000);
  expect(silent).toEqual([{ region: 'eu', passes: false }]);
});

test.each([
  ['connect_unreachable', []],
  ['agent_route_failed', []],
  ['blocked_target', []],
  ['unsupported', []],
  ['rate_limited', []],
  ['agent_offline', [false]],
  ['agent_overloaded', [false]],
])('on probation, an abstention with %s counts as %j', (name, expected) => {
  const monitor = scheduledMonitor('v6');
  const all = () =>
    [{ ...monitor, state: { ...monitor.state, verdict: 'partial' as const } }].values();
  const probation = new Probation();
  expect(probation.ask(new Set(['eu']), { all }, MEMBERS, T0, () => 'round')).toHaveLength(1);
  const place = { region: 'eu', round: 'round', monitor: 'v6', check: monitor.checkDigest };
  const result = { ...place, final: true, outcome: 'abstain', failure: { class: name } } as Result;
  expect(probation.take([{ result }], T0 + 60_000).map(({ passes }) => passes)).toEqual(expected);
});
