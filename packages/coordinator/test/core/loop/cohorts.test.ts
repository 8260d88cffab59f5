/** Signs of life change what is written, and nothing that is read. Each test compares with a monitor that has none. */
import { randomUUID } from 'node:crypto';
import type { Vote } from '@trustmonitor/protocol';
import { suspend } from '@trustmonitor/quorum';
import * as fc from 'fast-check';
import pino from 'pino';
import { afterAll, afterEach, expect, test } from 'vitest';
import { IncidentAnnouncer } from '../../../src/alerting/incidents/announcer.ts';
import { countOverdue } from '../../../src/notifying/self-monitoring/notices/notices-table.ts';
import { CohortSettler } from '../../../src/core/loop/cohort-settler.ts';
import { Cohorts } from '../../../src/core/loop/cohorts.ts';
import { commitTurn } from '../../../src/core/loop/commit.ts';
import { StaleDecision } from '../../../src/core/loop/shard-ownership.ts';
import { Decisions } from '../../../src/core/rounds/decisions.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { repairFutureTimes } from '../../../src/fleet/clocks/repair.ts';
import { readTimelines } from '../../../src/history/timeline/timelines.ts';
import type { Epochs } from '../../../src/platform/leases/lease-table.ts';
import type { Database } from '../../../src/platform/store/database.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { interruptTimelines, selectOpenSpans } from '../../../src/platform/store/timeline.ts';
import { selectGateView } from '../../../src/publishing/deploy-gate/gate-table.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { settleAllCohorts } from '../../../src/platform/store/signs-of-life.ts';
import { Sql, testStore } from '../../support/database.ts';
import { batchOf, newId, resultOf } from '../../support/rows.ts';
import { MEMBERS, scheduledMonitor } from '../../support/scheduled.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());
afterEach(() => sql.rows('update monitor set deleted_at = now()'));

const log = pino({ level: 'silent' });
const links = { apiUrl: 'https://tm.example' };
const START_MS = Date.now() + 60_000;
let made = 0;

interface Check {
  readonly afterMs?: number;
  readonly tookMs?: number;
  readonly vote?: Vote;
  /** The monitors that get a round, by index. */
  readonly only?: readonly number[];
  readonly epochs?: Epochs;
  /** The commit succeeds, its answer is lost, and it is repeated. */
  readonly isRepeated?: boolean;
}

/** Monitors that are checked every 30 s. Each has a twin with the same rounds, which are written without cohorts. */
class Fleet {
  readonly ids: string[];
  nowMs = START_MS;
  readonly #scheduled = new Map<string, ScheduledMonitor>();
  #cohorts = new Cohorts(() => 1);

  constructor(count = 1) {
    this.ids = Array.from({ length: count }, () => `m${++made}`);
  }

  get #all(): string[] {
    return this.ids.flatMap((id) => [id, `${id}-twin`]);
  }

  async edit(interval = '30s'): Promise<this> {
    for (const id of this.#all) {
      const settings = { interval, timeout: '10s', mode: 'rotate', labels: { id } };
      const revision = (this.#scheduled.get(id)?.revision ?? 0) + 1;
      const next = { ...scheduledMonitor(id, settings), revision };
      await insertRevisions(database, [{ ...next, sealedSecrets: {} }]);
      this.#scheduled.set(id, next);
    }
    return this.#load();
  }

  /** Another process goes on with what the database has. */
  takeOver(): Promise<this> {
    this.#cohorts = new Cohorts(() => 1);
    return this.#load();
  }

  async pause(): Promise<void> {
    await interruptTimelines(database, this.#all, { atMs: this.nowMs, state: 'paused' });
    await this.edit();
  }

  /** Until its monitors are in a cohort, and their stored verdicts have expired. */
  async warmUp(): Promise<this> {
    await this.edit();
    for (let i = 0; i < 7; i += 1) await this.check();
    return this;
  }

  async check({ afterMs = 30_000, only, ...how }: Check = {}): Promise<void> {
    const ids = this.ids.filter((_, i) => only?.includes(i) ?? true);
    const [own, twins] = [new Decisions(), new Decisions()];
    const atMs = this.nowMs + afterMs;
    for (const id of ids) {
      this.#decide(own, id, atMs, how);
      this.#decide(twins, `${id}-twin`, atMs, how);
    }
    this.nowMs = atMs + (how.tookMs ?? 0);
    await this.#commit(own, how, { cohorts: this.#cohorts });
    await this.#commit(twins, how, {});
  }

  settle(): Promise<void> {
    return new CohortSettler({ database, log, clock: () => this.nowMs }).run();
  }

  async measure(id = this.ids[0]!) {
    const period = { fromMs: START_MS, toMs: this.nowMs };
    return (await readTimelines(database, [id], period, this.nowMs)).measure(id).timeMs;
  }

  async expectLikeTwins(): Promise<void> {
    for (const id of this.ids) expect(await this.#read(id)).toEqual(await this.#read(`${id}-twin`));
  }

  async #read(id: string) {
    const { state, lastRoundAt } = (await selectMonitor(database, id))!;
    const [span] = await selectOpenSpans(database, [id], this.nowMs);
    const { clock, rotation, pace, grey, verdict, pastRounds = [] } = state ?? {};
    return {
      lastRoundAt,
      // The start of a round's id is its time.
      state: { clock, rotation, pace, grey, verdict, last: pastRounds[0]?.slice(0, 13) },
      span: { ...span, monitor: null },
      timeline: await sql.rows('select at_ms, state from timeline where monitor = $1 order by 1', [
        id,
      ]),
      timeMs: await this.measure(id),
    };
  }

  async #load(): Promise<this> {
    for (const [id, before] of this.#scheduled) {
      const { definition, shard, state } = (await selectMonitor(database, id))!;
      const resumed = { ...suspend(state ?? before.state), revision: before.revision };
      this.#scheduled.set(id, { ...before, definition, shard, state: resumed });
    }
    return this;
  }

  #decide(decisions: Decisions, id: string, at: number, { vote = 'up', tookMs = 0 }: Check): void {
    const [scheduled, round] = [this.#scheduled.get(id)!, newId(at)];
    const due = { type: 'round.due', at, round, members: MEMBERS } as const;
    const effects = [...decisions.apply(scheduled, due)];
    for (const effect of effects) {
      for (const region of effect.type === 'ask' && effect.round === round ? effect.regions : []) {
        const cast = { agent: `${region}-1`, region, vote, slow: false };
        effects.push(
          ...decisions.apply(scheduled, { type: 'vote', at: at + tookMs, round, ...cast }),
        );
        const { rows } = batchOf(resultOf({ monitor: id, round, outcome: 'up', failure: null }));
        decisions.results.push(...rows);
      }
    }
  }

  async #commit(decisions: Decisions, how: Check, own: { cohorts?: Cohorts }): Promise<void> {
    const turn = { turn: 1, decisions, epochs: how.epochs ?? new Map() };
    const clock = () => this.nowMs;
    const deps = {
      ...own,
      database,
      clock,
      announcer: new IncidentAnnouncer(clock, links),
      owner: randomUUID(),
      network: 'test',
      signer: null,
      ring: { version: 1, digest: '' },
      isLogged: false,
      isDateDoubtful: false,
    };
    if (how.isRepeated === true)
      await expect(commitTurn(turn, { ...deps, database: MUTE })).rejects.toThrow('no answer');
    await commitTurn(turn, deps);
    for (const [id, progress] of decisions.states)
      this.#scheduled.set(id, { ...this.#scheduled.get(id)!, ...progress });
  }
}

const loseAnswer = (): never => {
  throw new Error('no answer');
};
const MUTE: Database = {
  ...database,
  query: (text, values) => database.query(text, values).then(loseAnswer),
  transaction: (work) => database.transaction(work).then(loseAnswer),
};

/** Without the signs of life. */
const selectStored = async (id: string) =>
  (
    await sql.rows<{ last_round_at: Date }>(
      `select last_round_at, traced_at, stands_until, uuid7_time(steady_round), rotation, state -> 'pace' as pace
         from monitor_state where monitor = $1`,
      [id],
    )
  )[0];

const countSigns = (id: string) =>
  sql.count('sign_of_life', 'cohort = (select cohort from monitor_state where monitor = $1)', [id]);

test('steady rounds append one row for their commit, and update no monitor', async () => {
  const fleet = await new Fleet(3).warmUp();
  const [id = ''] = fleet.ids;
  const versions = () =>
    sql.rows('select xmin from monitor_state where monitor = any($1) order by monitor', [
      fleet.ids,
    ]);
  const before = [await versions(), (await countSigns(id)) + 2];
  await fleet.check({ tookMs: 1_300 });
  await fleet.check({ tookMs: 1_400 });
  expect([await versions(), await countSigns(id)]).toEqual(before);
  const stored = await selectMonitor(database, id);
  expect(stored).toMatchObject({
    lastRoundAt: new Date(fleet.nowMs),
    state: { pace: { debt: 0 } },
  });
  await fleet.expectLikeTwins();

  const [gated] = (await selectGateView(database, 'id', id, 1)).monitors;
  expect(gated?.decidedMsAgo).toBeLessThanOrEqual(Date.now() - fleet.nowMs + 1_000);
  expect(await countOverdue(database, fleet.nowMs + 90_000)).toBe(0);
  expect(await countOverdue(database, fleet.nowMs + 90_001)).toBe(6);
});

test('a member whose interval was shortened is overdue by the new one', async () => {
  const fleet = await (await new Fleet().warmUp()).edit('15s');
  expect(await countOverdue(database, fleet.nowMs + 60_000)).toBe(0);
  expect(await countOverdue(database, fleet.nowMs + 60_001)).toBe(2);
});

test('after a crash the last verdict stands for two intervals, before and after the takeover', async () => {
  const fleet = await new Fleet().warmUp();
  const { up } = await fleet.measure();
  fleet.nowMs += 600_000;
  expect((await fleet.measure()).up).toBe(up + 60_000);
  await fleet.takeOver();
  await fleet.check({ afterMs: 0 });
  expect((await fleet.measure()).up).toBe(up + 60_000);
  await fleet.expectLikeTwins();
});

test('a takeover in time leaves no gap, and the former owner is fenced off', async () => {
  const fleet = await new Fleet().warmUp();
  const [id = ''] = fleet.ids;
  const [{ up }, signs] = [await fleet.measure(), await countSigns(id)];
  const lost = fleet.check({ afterMs: 10_000, epochs: new Map([[0, 1]]) });
  await expect(lost).rejects.toThrow(StaleDecision);
  expect(await countSigns(id)).toBe(signs);
  await fleet.takeOver();
  await fleet.check({ afterMs: 49_000 });
  expect((await fleet.measure()).up).toBe(up + 59_000);
  await fleet.expectLikeTwins();
});

test('a starved monitor is not measured while the others of its cohort are', async () => {
  const fleet = await new Fleet(2).warmUp();
  const [served = '', starved = ''] = fleet.ids;
  const [{ up }, lastRoundAt] = [await fleet.measure(), new Date(fleet.nowMs)];
  for (let i = 0; i < 6; i += 1) await fleet.check({ only: [0] });
  for (const step of [() => null, () => fleet.settle()]) {
    await step();
    expect((await fleet.measure(served)).up).toBe(up + 180_000);
    expect((await fleet.measure(starved)).up).toBe(up + 60_000);
    expect(await selectMonitor(database, starved)).toMatchObject({ lastRoundAt });
    expect(await countOverdue(database, fleet.nowMs)).toBe(2);
  }
  expect(await countSigns(served)).toBe(3);
  await fleet.check();
  expect((await fleet.measure(starved)).up).toBe(up + 60_000);
  await fleet.expectLikeTwins();
});

test('settling all cohorts stores every state, and new cohorts form', async () => {
  const fleet = await new Fleet().warmUp();
  const [id = ''] = fleet.ids;
  await fleet.check({ tookMs: 1_300 });
  expect(await selectStored(id)).not.toEqual(await selectStored(`${id}-twin`));
  await database.transaction(settleAllCohorts);
  expect(await selectStored(id)).toEqual(await selectStored(`${id}-twin`));
  expect(await sql.count('sign_of_life')).toBe(0);
  for (let i = 0; i < 4; i += 1) await fleet.check();
  expect(await countSigns(id)).toBeGreaterThan(0);
  await fleet.expectLikeTwins();
});

test('a commit that meets the settling of all cohorts waits for it', async () => {
  const fleet = await new Fleet().warmUp();
  const [id = ''] = fleet.ids;
  const [settled, done] = [newSignal(), newSignal()];
  const settling = database.transaction(async (tx) => {
    await settleAllCohorts(tx);
    settled.resolve();
    await done.promise;
  });
  await settled.promise;
  const checking = fleet.check();
  const isWaiting = "relation = 'monitor_state'::regclass";
  await expect.poll(() => sql.countBlocked(isWaiting)).toBeGreaterThan(0);
  done.resolve();
  await Promise.all([settling, checking]);
  expect(await selectStored(id)).toEqual(await selectStored(`${id}-twin`));
});

function newSignal() {
  let resolve!: () => void;
  const promise = new Promise<void>((done) => {
    resolve = done;
  });
  return { promise, resolve };
}

test('if the database loses the commit with which a monitor joined, its next round is written', async () => {
  const fleet = await new Fleet().edit();
  const [id = ''] = fleet.ids;
  while ((await countSigns(id)) === 0) await fleet.check();
  await sql.rows(
    `delete from sign_of_life where cohort = (select cohort from monitor_state where monitor = '${id}');
     update monitor_state set cohort = null, cohort_slot = null, cohort_round = null where monitor = '${id}'`,
  );
  await fleet.check();
  await fleet.expectLikeTwins();
});

test('times that a wrong clock left in signs of life are repaired', async () => {
  const fleet = await new Fleet().warmUp();
  const nowMs = fleet.nowMs - 45_000;
  await sql.rows('delete from monitor_state where monitor <> $1', fleet.ids);
  await repairFutureTimes(database, nowMs, log);
  expect((await selectMonitor(database, fleet.ids[0]!))?.lastRoundAt).toEqual(new Date(nowMs));
});

const EVENTS = [
  'abstain',
  'late',
  'starve',
  'repeat',
  'settle',
  'takeOver',
  'pause',
  'settleAll',
] as const;
const event = fc.record({
  is: fc.constantFrom(...EVENTS),
  steady: fc.integer({ min: 0, max: 5 }),
  afterMs: fc.integer({ min: 1, max: 90_000 }),
  tookMs: fc.constantFrom(0, 20, 1_300, 1_400),
});

test('drawn histories read the same as without cohorts', async () => {
  const property = fc.property(fc.array(event, { minLength: 8, maxLength: 8 }), async (all) => {
    const fleet = await new Fleet(2).warmUp();
    for (const { is, steady, afterMs, tookMs } of all) {
      const happen = {
        abstain: () => fleet.check({ vote: 'abstain', only: [0] }),
        late: () => fleet.check({ afterMs, tookMs }),
        starve: () => fleet.check({ only: [1] }),
        repeat: () => fleet.check({ isRepeated: true }),
        settle: () => ((fleet.nowMs += afterMs), fleet.settle()),
        takeOver: () => ((fleet.nowMs += afterMs), fleet.takeOver()),
        pause: () => ((fleet.nowMs += afterMs), fleet.pause()),
        settleAll: () => database.transaction(settleAllCohorts),
      };
      await happen[is]();
      await fleet.expectLikeTwins();
      for (let i = 0; i < steady; i += 1) await fleet.check({ afterMs: 25_000, tookMs });
    }
    await fleet.expectLikeTwins();
  });
  await fc.assert(property, { numRuns: isLongRun ? 100 : 3 });
});
