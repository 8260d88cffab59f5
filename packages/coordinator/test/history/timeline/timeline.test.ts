/** Drawn histories go through the quorum engine, the commit and PostgreSQL, and are measured as the oracle does. */
import { measureOutage, type Uuid7, type Vote } from '@trustmonitor/protocol';
import type { ClosedRound } from '@trustmonitor/quorum';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Closings } from '../../../src/alerting/incidents/close-incidents.ts';
import { commitTurn } from '../../../src/core/loop/commit.ts';
import type { Announcer } from '../../../src/core/signing/record-incident.ts';
import { Decisions } from '../../../src/core/rounds/decisions.ts';
import { buildEngineConfig } from '../../../src/core/rounds/engine-config.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { convertTimelines } from '../../../src/history/timeline/convert.ts';
import { addOutages } from '../../../src/history/timeline/outages.ts';
import { readSpans, readTimelines } from '../../../src/history/timeline/timelines.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { interruptTimelines } from '../../../src/platform/store/timeline.ts';
import { testStore } from '../../support/database.ts';
import { incidentRow, insertMaintenance, newId, roundRow } from '../../support/rows.ts';
import { MEMBERS, T0, scheduledMonitor } from '../../support/scheduled.ts';
import { countTime, type Past } from './oracle.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';

const { database } = await testStore();
const OWNER = newId();
await database.query("insert into coordinator (id, name, expires_at) values ($1, 'test', now())", [
  OWNER,
]);
const UNSIGNED = {
  signer: null,
  ring: { version: 1, digest: '' },
  isLogged: false,
  isDateDoubtful: false,
};
const announcer: Announcer = {
  completeIncidents: () => Promise.resolve(),
  summarise: (_tx, steps) =>
    Promise.resolve(steps.map(({ step }) => ({ ...step, summary: incidentRow().summary }))),
  queueAlerts: () => Promise.resolve(),
};

/** What the three regions vote. Borrowed places see `refuted` as up. */
const VOTES = {
  up: ['up', 'up', 'up'],
  degraded: ['up', 'up', 'up'],
  partial: ['up', 'up', 'down'],
  down: ['down', 'down', 'down'],
  refuted: ['down', 'down', 'down'],
  unknown: ['abstain', 'abstain', 'abstain'],
} as const satisfies Record<string, readonly Vote[]>;
type Seen = keyof typeof VOTES;

const RELAYED = ['a', 'b', 'c', 'd'].map((name) => ({
  region: name,
  group: name,
  vote: 'up',
  detail: '',
}));

let turn = 0;

/** One monitor, and what the oracle is told of it. */
class Life {
  readonly id = `m${++turn}`;
  readonly past: Past = { checks: [], stops: [], outages: [], windows: [] };
  nowMs = T0;
  /** For the pacer, by each further round. */
  waitedMs = 0;
  #scheduled: ScheduledMonitor = { ...scheduledMonitor(this.id), revision: 0 };

  async edit(seconds: number): Promise<this> {
    const settings = {
      interval: `${seconds}s`,
      timeout: '5s',
      mode: 'all',
      confirm: { rounds: 2, after: '0s' },
    };
    const next = { ...scheduledMonitor(this.id, settings), revision: this.#scheduled.revision + 1 };
    await insertRevisions(database, [{ ...next, sealedSecrets: {} }]);
    const { shard, state } = (await selectMonitor(database, this.id))!;
    const stored = { ...next, shard, state: state ?? next.state };
    const decisions = new Decisions();
    decisions.apply(stored, {
      type: 'revised',
      at: this.nowMs,
      revision: next.revision,
      config: buildEngineConfig(next.definition),
    });
    this.#scheduled = { ...stored, ...decisions.read(stored) };
    return this;
  }

  restartAt(atMs: number): void {
    this.nowMs = atMs;
    this.#scheduled = { ...this.#scheduled, state: { ...this.#scheduled.state, clock: atMs } };
  }

  /** Several rounds in one commit. Their results take `lateMs` to arrive. */
  async check(all: readonly Seen[], lateMs = 10, gapMs = 1): Promise<void> {
    const decisions = new Decisions();
    for (const seen of all) {
      this.#decide(decisions, seen, lateMs);
      this.nowMs += gapMs;
    }
    const deps = {
      ...UNSIGNED,
      database,
      owner: OWNER,
      network: 'test',
      announcer,
      clock: () => this.nowMs,
    };
    await commitTurn({ turn: ++turn, decisions, epochs: new Map() }, deps);
    this.#scheduled = { ...this.#scheduled, ...decisions.read(this.#scheduled) };
  }

  async stop(by: 'paused' | 'hand'): Promise<void> {
    const { incident } = this.#scheduled.state;
    if (incident !== null) {
      await database.transaction(async (tx) => {
        const closings = new Closings(tx, SYSTEM, {
          ...UNSIGNED,
          clock: () => this.nowMs,
          apiUrl: 'https://tm.example',
        });
        await closings.add(incident.id, by === 'hand' ? { by, reason: 'a test' } : { by });
        await closings.write();
      });
    } else if (by === 'hand') return;
    else await interruptTimelines(database, [this.id], { atMs: this.nowMs, state: by });
    this.past.stops.push(this.nowMs);
    this.#endOutage([]);
    await this.edit(this.#scheduled.definition.intervalMs / 1_000);
  }

  async readOutage() {
    const { rows } = await database.query<{ id: Uuid7 }>(
      'select id from incident where monitor = $1',
      [this.id],
    );
    return (await addOutages(database, rows, this.nowMs))[0]!;
  }

  async measure(fromMs = T0) {
    const period = { fromMs, toMs: this.nowMs };
    const { timeMs, excludedMs, unmeasuredMs } = (
      await readTimelines(database, [this.id], period, this.nowMs)
    ).measure(this.id);
    return { ...timeMs, excluded: excludedMs, unmeasured: unmeasuredMs - timeMs.unknown };
  }

  #decide(decisions: Decisions, seen: Seen, lateMs: number): void {
    const scheduled = this.#scheduled;
    const { streak, incident } = decisions.read(scheduled).state;
    const [round, openedAt, at] = [newId(this.nowMs), this.nowMs, this.nowMs + lateMs];
    const borrowed = seen === 'refuted' ? { members: [], relays: true, waitMs: 1_000 } : undefined;
    const votes = MEMBERS.map(({ region }, i) => ({
      region,
      agent: region,
      vote: VOTES[seen][i]!,
      slow: seen === 'degraded',
    }));
    this.nowMs = at;
    for (const effect of [
      ...decisions.apply(scheduled, {
        type: 'round.due',
        at: openedAt,
        round,
        members: MEMBERS,
        borrowed,
        waitedMs: this.waitedMs,
      }),
      ...decisions.apply(scheduled, { type: 'votes', at, round, votes }),
      ...decisions.apply(scheduled, {
        type: 'opinion',
        at,
        round,
        relayed: RELAYED as never,
        why: '',
      }),
    ]) {
      if (effect.type === 'round.closed') {
        const { verdict, second } = effect.round;
        this.past.checks.push({
          at: openedAt,
          closedAt: at,
          verdict,
          wasDown: verdict === 'down',
          intervalMs: scheduled.definition.intervalMs,
        });
        const refuted = second?.outcome === 'overruled' ? this.#find(streak?.rounds ?? []) : [];
        for (const check of refuted) check.verdict = 'partial';
      } else if (effect.type === 'incident' && effect.verdict !== 'down')
        this.#endOutage(effect.rounds);
      else if (effect.type === 'incident' && incident?.kind !== 'down') {
        this.past.outages.push({ from: at, to: Infinity, recovery: [] });
      }
    }
  }

  #endOutage(rounds: readonly ClosedRound[]): void {
    const open = this.past.outages.find(({ to }) => to === Infinity);
    Object.assign(open ?? {}, { to: this.nowMs, recovery: this.#find(rounds) });
  }

  #find(rounds: readonly ClosedRound[]) {
    return this.past.checks.filter(({ at }) => rounds.some(({ openedAt }) => openedAt === at));
  }
}

const event = fc.record({
  is: fc.constantFrom(
    ...(Object.keys(VOTES) as Seen[]),
    ...(['up', 'down', 'paused', 'hand', 'edit', 'restart'] as const),
  ),
  rounds: fc.integer({ min: 1, max: 3 }),
  lateMs: fc.integer({ min: 1, max: 5_000 }),
  gapMs: fc.integer({ min: 1, max: 40_000 }),
  seconds: fc.constantFrom(10, 30, 60),
});
const history = fc.record({
  events: fc.array(event, { minLength: 10, maxLength: 24, size: 'max' }),
  windows: fc.array(fc.tuple(fc.nat(900_000), fc.integer({ min: 1, max: 90_000 })), {
    maxLength: 3,
  }),
  lookBackMs: fc.integer({ min: 1, max: 600_000 }),
});

test('outages, pauses, windows, edits, restarts and late results are measured as the oracle does', async () => {
  const met = new Set<string>();
  const property = fc.property(history, async ({ events, windows, lookBackMs }) => {
    const life = await new Life().edit(30);
    for (const [startMs, lengthMs] of windows) {
      const [from, to] = [T0 + startMs, T0 + startMs + lengthMs];
      await insertMaintenance(database, { monitors: [life.id], fromMs: from, toMs: to });
      life.past.windows.push({ from, to });
    }
    for (const { is, rounds, lateMs, gapMs, seconds } of events) {
      if (is === 'restart') life.nowMs += 5 * gapMs;
      else if (is === 'edit') await life.edit(seconds);
      else if (is === 'paused' || is === 'hand') await life.stop(is);
      else
        await life.check(
          Array.from({ length: rounds }, () => is),
          lateMs,
          gapMs,
        );
      life.nowMs += lateMs;
      const fromMs = life.nowMs - lookBackMs;
      expect(await life.measure(fromMs)).toEqual(countTime(life.past, fromMs, life.nowMs));
    }
    const whole = await life.measure();
    expect(whole).toEqual(countTime(life.past, T0, life.nowMs));
    for (const [state, ms] of Object.entries(whole)) if (ms > 0) met.add(state);
    if (life.past.outages.some(({ recovery }) => recovery.length > 0)) met.add('recovery');
  });
  await fc.assert(property, { numRuns: isLongRun ? 400 : 20 });
  expect(met.size, [...met].join()).toBe(8);
});

test('time that no check saw is no part of an outage, which says how much that was', async () => {
  const life = await new Life().edit(30);
  await life.check(['down', 'down'], 0, 30_000);
  // Four seconds late, and then undecided once.
  life.restartAt(life.nowMs + 34_000);
  await life.check(['down', 'unknown', 'down'], 0, 30_000);
  expect(await life.readOutage()).not.toHaveProperty('unobservedMs');

  life.restartAt(life.nowMs + 130_000);
  const stopped = await life.readOutage();
  expect([measureOutage(stopped, life.nowMs), stopped.unobservedMs]).toEqual([214_000, 100_000]);
  await life.check(['down', 'unknown', 'unknown', 'unknown'], 0, 30_000);
  const endedAtMs = life.nowMs;
  await life.check(['up', 'up'], 0, 50_000);
  const ended = await life.readOutage();
  expect(ended).toMatchObject({ endedAtMs, outageMs: 274_000, unobservedMs: 160_000 });
  expect(measureOutage(ended, life.nowMs)).toBe(274_000);
});

test.each([
  [45_000, undefined],
  [9_000, 15_000],
])(
  'an outage is checked every 75 s after a wait of %i ms for the pacer',
  async (waitedMs, gapMs) => {
    const life = await new Life().edit(30);
    await life.check(['down'], 0, 1_000);
    await life.check(['down'], 0, 75_000);
    life.waitedMs = waitedMs;
    await life.check(['down'], 0, 1_000);
    expect((await life.readOutage()).unobservedMs).toBe(gapMs);
  },
);

test('a gap before the confirmation is named too', async () => {
  const life = await new Life().edit(30);
  await life.check(['down'], 0, 100_000);
  await life.check(['down', 'up', 'up'], 0, 10_000);
  await database.query('update incident set summary = summary || $2 where monitor = $1', [
    life.id,
    { beganAtMs: T0 },
  ]);
  expect(await life.readOutage()).toMatchObject({ outageMs: 70_000, unobservedMs: 40_000 });
});

test('a gap within a recovery is neither up nor down', async () => {
  const life = await new Life().edit(30);
  await life.check(['down', 'down'], 0, 10_000);
  await life.check(['up'], 0, 200_000);
  await life.check(['up'], 0, 10_000);
  expect(await life.measure()).toMatchObject({ down: 20_000, up: 70_000, unmeasured: 140_000 });
});

test('steady rounds write nothing', async () => {
  const life = await new Life().edit(30);
  const read = async () =>
    (await database.query('select xmin, * from timeline where monitor = $1', [life.id])).rows;
  await life.check(['up']);
  const first = await read();
  for (let i = 0; i < 3; i += 1) await life.check(['up'], 10, 30_000);
  expect([first.length, await read()]).toEqual([1, first]);
});

test('a failure that a second opinion refutes costs no uptime', async () => {
  const life = await new Life().edit(30);
  await life.check(['up', 'refuted'], 0, 5_000);
  expect(await life.measure()).toMatchObject({ up: 5_000, down: 5_000 });
  await life.check(['refuted'], 0, 5_000);
  expect(await life.measure()).toMatchObject({ up: 5_000, down: 0, partial: 10_000 });
});

test('the rounds of an earlier release that held the monitor meanwhile are counted', async () => {
  const life = await new Life().edit(30);
  await life.check(['up'], 0, 30_000);
  await insertRounds(database, [
    roundRow({ id: newId(life.nowMs), monitor: life.id, verdict: 'down' }),
  ]);
  await database.query('update monitor_state set last_round_at = $2 where monitor = $1', [
    life.id,
    new Date(life.nowMs),
  ]);
  life.nowMs += 7_000;
  await convertTimelines(database, life.nowMs);
  expect(await life.measure()).toMatchObject({ up: 30_000, down: 7_000 });
  await life.check(['up'], 0, 1_000);
  await database.query('delete from round where monitor = $1', [life.id]);
  expect(await life.measure()).toMatchObject({ up: 31_000, down: 7_000, unmeasured: 0 });
});

test('a stop on a clock that was set back is not uptime', async () => {
  const life = await new Life().edit(30);
  for (const minute of [60, 0, 65]) {
    life.restartAt(T0 + minute * 60_000);
    await life.check(['up']);
  }
  const hour = { fromMs: T0, toMs: T0 + 3_600_000 };
  const { spans } = await readSpans(database, [{ monitor: life.id, ...hour }], life.nowMs);
  expect(spans(life.id).filter(({ verdict }) => verdict === 'up')).toEqual([
    { verdict: 'up', fromMs: T0, toMs: T0 + 60_000 },
  ]);
});
