/** Regional outages in scripted time: what is stored, measured and notified. With `quorum: all`, two of three regions are partial. */
import { DAY_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { measure as measureSlos } from '../../../src/alerting/slo/measurement.ts';
import { loadObjectives } from '../../../src/alerting/slo/objectives.ts';
import { readTimelines } from '../../../src/history/timeline/timelines.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';
import { scheduledMonitor, T0 } from '../../support/scheduled.ts';
import { ScriptedFleet } from '../../support/scripted-fleet.ts';

const { database } = await testStore();
const END_MS = T0 + 300_000;

/** By region, in seconds: when it begins to fail, and when it recovers or is lost. */
type Script = Record<string, readonly [from: number, to: number, then?: 'lost']>;

async function play(id: string, settings: object, script: Script, turnMs = 10_000) {
  const scheduled = scheduledMonitor(id, {
    interval: '10s',
    mode: 'all',
    quorum: 'all',
    ...settings,
  });
  await insertMonitor(database, id, { ...settings });
  await database.query('update monitor set shard = 0');
  let nowMs = T0;
  const fleet = new ScriptedFleet(
    database,
    () => nowMs,
    [scheduled],
    (_, region, atMs) => {
      const [from = 0, to = 0, then] = script[region] ?? [];
      if (atMs >= T0 + to * 1_000) return then === 'lost' ? null : 'up';
      return atMs >= T0 + from * 1_000 ? 'down' : 'up';
    },
  );
  for (nowMs += turnMs; nowMs <= END_MS; nowMs += turnMs) await fleet.catchUp();
}

async function listSpans(id: string) {
  const { rows } = await database.query<{ span: unknown }>(
    'select json_build_array((at_ms - $2) / 1000, state, regions) as span from timeline where monitor = $1 order by at_ms',
    [id, T0],
  );
  return rows.map(({ span }) => span);
}

async function listAlerts(id: string) {
  const { rows } = await database.query<Record<'at' | 'step' | 'severity' | 'summary', string>>(
    `select message ->> 'at' as at, step, facts ->> 'severity' as severity, message ->> 'summary' as summary
       from alert_event where message #>> '{monitor,id}' = $1 order by id`,
    [id],
  );
  return rows.map(
    (row) =>
      `${Math.floor((Date.parse(row.at) - T0) / 1_000)} ${row.step} ${row.severity}: ${row.summary}`,
  );
}

/** Seconds down, and seconds measured. */
async function measureIn(id: string, regions?: string[], period = { fromMs: T0, toMs: END_MS }) {
  const { measure } = await readTimelines(database, [id], period, period.toMs, { byRegion: [id] });
  const { downMs, measuredMs } = measure(id, period, regions);
  return [downMs / 1_000, measuredMs / 1_000];
}

const TWO: Script = { eu: [30, 200], us: [30, 200] };

test.each([5_000, 300_000])(
  'a region is down from its first failed check to its first good one, in turns of %i ms',
  async (turnMs) => {
    const id = `spreads-${turnMs}`;
    await play(
      id,
      { slo: { target: 99, regions: ['us'] } },
      { eu: [30, 150], us: [60, 200] },
      turnMs,
    );
    expect(await listSpans(id)).toEqual([
      [0, 'up', null],
      [30, 'partial', { eu: 'down' }],
      [60, 'partial', { eu: 'down', us: 'down' }],
      [150, 'partial', { us: 'down' }],
      [200, 'up', null],
    ]);
    expect(await measureIn(id)).toEqual([0, 300]);
    expect(await measureIn(id, ['ap'])).toEqual([0, 300]);
    expect(await measureIn(id, ['eu'])).toEqual([120, 300]);
    expect(await measureIn(id, ['eu', 'us'])).toEqual([170, 300]);
    expect(await measureIn(id, ['eu'], { fromMs: T0 + 100_000, toMs: T0 + 160_000 })).toEqual([
      50, 60,
    ]);

    const objective = (await loadObjectives(database, { monitor: id }))[0]!;
    const slos = await measureSlos(database, [{ objective, slis: ['availability'] }], {
      nowMs: END_MS,
      withBudgets: true,
    });
    expect(slos.measured(objective, 'availability')(30 * DAY_MS)).toMatchObject({
      bad: 140_000,
      good: 160_000,
    });
  },
);

test('only regions that differ from the verdict are stored', async () => {
  await play('world', {}, { ...TWO, ap: [30, 200] });
  expect(await listSpans('world')).toEqual([
    [0, 'up', null],
    [30, 'down', null],
    [200, 'up', null],
    [205, 'up', null],
  ]);
  await play('most', { quorum: 'majority' }, TWO);
  expect(await listSpans('most')).toEqual([
    [0, 'up', null],
    [30, 'down', { ap: 'up' }],
    [200, 'up', null],
    [205, 'up', null],
  ]);
  expect([await measureIn('most', ['ap']), await measureIn('most', ['eu'])]).toEqual([
    [0, 300],
    [170, 300],
  ]);
});

test('an outage ends with its last verdict when checks stop', async () => {
  await play('crash', {}, { eu: [30, 999] });
  expect(await measureIn('crash', ['eu'], { fromMs: T0, toMs: T0 + DAY_MS })).toEqual([280, 310]);
});

test('two groups warn at once, and are routed like an outage after a minute', async () => {
  await play('shop', {}, TWO);
  expect(await listAlerts('shop')).toEqual([
    '35 opened warning: The shop fails from eu and us',
    '90 updated critical: The shop is down from eu and us',
    '205 resolved critical: Resolved: The shop is down from eu and us (the problem has ended)',
  ]);
});

test.each([
  ['stored', { strict: { regionalOutage: false } }, ['35 opened warning', '205 resolved warning']],
  ['quiet', { warnings: 'off' }, ['90 opened critical', '205 resolved critical']],
  ['patient', { warnings: { region: '1h' } }, ['90 opened critical', '205 resolved critical']],
  [
    'signed',
    { partial: 'incident' },
    ['35 opened error', '90 updated critical', '205 resolved warning'],
  ],
])('only the judgement decides whether they page: %s', async (id, settings, steps) => {
  await play(id, settings, TWO);
  expect((await listAlerts(id)).map((line) => line.split(':')[0])).toEqual(steps);
});

test.each([
  ['show', 'No longer observed from eu, where it may still fail: The show fails from eu'],
  ['incident', 'The incident is no longer observed from eu, where it may still fail'],
])('an outage whose witness is gone is not up again: %s', async (partial, words) => {
  await play(partial, { partial, quorum: 'majority' }, { eu: [30, 100, 'lost'] });
  expect((await listAlerts(partial)).slice(1)).toEqual([`105 resolved warning: ${words}`]);
  expect(await measureIn(partial, ['eu'])).toEqual([70, 100]);
});
