/** Monitors that are down, slow or warn add no statement to their turn, and nothing to the rounds of healthy ones. */
import { randomUUID } from 'node:crypto';
import type { Result } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { IncidentAnnouncer } from '../../../src/alerting/incidents/announcer.ts';
import { Cohorts } from '../../../src/core/loop/cohorts.ts';
import { commitTurn } from '../../../src/core/loop/commit.ts';
import { Decisions } from '../../../src/core/rounds/decisions.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import type { Database, Queryable } from '../../../src/platform/store/database.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { interruptTimelines } from '../../../src/platform/store/timeline.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor, newId, resultOf } from '../../support/rows.ts';
import { MEMBERS, scheduledMonitor } from '../../support/scheduled.ts';

const { database } = await testStore();
const links = { apiUrl: 'https://tm.example' };
const START_MS = Date.now() + 60_000;

const TARGETS = ['up', 'down', 'slow', 'warns', 'down in eu', 'unobserved'] as const;
type Target = (typeof TARGETS)[number];
const WARNING = { code: 'address_silent', detail: '192.0.2.1 does not answer' };
let made = 0;

class Fleet {
  readonly monitors: ScheduledMonitor[] = [];
  nowMs = START_MS;
  /** Statements that the database has refused. */
  failed = 0;
  readonly #memory: { cohorts?: Cohorts };

  constructor(remembers = true) {
    this.#memory = remembers ? { cohorts: new Cohorts(() => 1) } : {};
  }

  get ids(): string[] {
    return this.monitors.map(({ definition }) => definition.id);
  }

  /** One turn with a round of each monitor. Returns the number of its statements, with BEGIN and COMMIT. */
  async check(targets: readonly Target[], afterMs = 30_000): Promise<number> {
    this.nowMs += afterMs;
    const decisions = new Decisions();
    for (const [i, target] of targets.entries())
      decideRound(decisions, (this.monitors[i] ??= await createMonitor()), target, this.nowMs);
    const statements = await this.#commit(decisions);
    for (const [i, one] of this.monitors.entries())
      this.monitors[i] = { ...one, ...decisions.read(one) };
    return statements;
  }

  async #commit(decisions: Decisions): Promise<number> {
    let statements = 0;
    const count = (db: Queryable): Queryable => ({
      query: async (...statement) => {
        statements += 1;
        try {
          return await db.query(...statement);
        } catch (error) {
          this.failed += 1;
          throw error;
        }
      },
    });
    const counted: Database = {
      ...database,
      ...count(database),
      transaction: (work) => ((statements += 2), database.transaction((tx) => work(count(tx)))),
    };
    const clock = () => this.nowMs;
    await commitTurn(
      { turn: 1, decisions, epochs: new Map() },
      {
        ...this.#memory,
        database: counted,
        clock,
        announcer: new IncidentAnnouncer(clock, links),
        owner: randomUUID(),
        network: 'test',
        signer: null,
        ring: { version: 1, digest: '' },
        isLogged: true,
        isDateDoubtful: false,
      },
    );
    return statements;
  }

  async readHistory() {
    const { rows } = await database.query(
      `select array(select concat_ws(' ', at_ms, state, regions) from timeline
                     where monitor = $1 and at_ms > $2 order by at_ms) as timeline`,
      [this.ids[0], START_MS],
    );
    return rows;
  }
}

async function createMonitor(): Promise<ScheduledMonitor> {
  const [id, settings] = [`m${++made}`, { interval: '30s', timeout: '10s', mode: 'all' }];
  await insertMonitor(database, id, settings);
  return { ...scheduledMonitor(id, settings), shard: (await selectMonitor(database, id))!.shard };
}

function decideRound(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  target: Target,
  at: number,
) {
  const [monitor, round] = [scheduled.definition.id, newId(at)];
  decisions.apply(scheduled, { type: 'round.due', at, round, members: MEMBERS });
  for (const { region } of MEMBERS) {
    const isDown = target === 'down' || target === `down in ${region}`;
    const seen = isDown ? 'down' : 'up';
    const [agent, vote] = [`${region}-1`, target === 'unobserved' ? 'abstain' : seen] as const;
    const effects = decisions.apply(scheduled, {
      type: 'vote',
      at: at + 10,
      round,
      agent,
      region,
      vote,
      slow: target === 'slow',
    });
    const result = {
      ...resultOf({ monitor, round, ...(!isDown && { outcome: 'up', failure: null }) }),
      ...(target === 'warns' && { v: 2, timeoutMs: 10_000, warnings: [WARNING] }),
      agent,
      region,
    } as Result;
    const counted = effects.some(({ type }) => type === 'vote.counted');
    decisions.results.push({
      result,
      leaf: JSON.stringify(result),
      batch: '00',
      index: 0,
      counted,
    });
  }
}

test('a turn is one statement while monitors stay down, slow or warn, and writes no row for a healthy one', async () => {
  const fleet = new Fleet();
  for (let i = 0; i < 2; i += 1) await fleet.check(TARGETS.map(() => 'up'));
  for (let i = 0; i < 12; i += 1) await fleet.check(TARGETS);
  expect(fleet.monitors.map(({ state }) => state.verdict)).toEqual([
    'up',
    'down',
    'degraded',
    'up',
    'partial',
    'unknown',
  ]);
  const readWritten = async () => {
    const { rows } = await database.query<{ rounds: number }>(
      `select xmin::text, (select count(*)::int from round where monitor = s.monitor) as rounds
         from monitor_state s where monitor = any ($1) order by array_position($1, monitor)`,
      [fleet.ids],
    );
    return rows;
  };
  const before = await readWritten();
  for (let i = 0; i < 4; i += 1) expect(await fleet.check(TARGETS)).toBe(1);
  const after = await readWritten();
  expect(after[0]).toEqual(before[0]);
  expect(after.map(({ rounds }, i) => rounds - before[i]!.rounds)).toEqual([0, 4, 4, 4, 4, 4]);
  expect(fleet.failed).toBe(0);
});

test('so is a turn in which a monitor is slow or warns just once', async () => {
  const fleet = new Fleet();
  await fleet.check(['up']);
  for (const target of ['up', 'up', 'up', 'warns', 'up', 'up', 'up', 'slow', 'up'] as const)
    expect(await fleet.check([target]), target).toBe(1);
});

test('a timeline that another writer has changed is read again', async () => {
  const [fleet, twin] = [new Fleet(), new Fleet(false)];
  for (const one of [fleet, twin]) {
    await one.check(['slow']);
    await interruptTimelines(database, one.ids, { atMs: one.nowMs + 99, state: 'unwatched' });
    await one.check(['slow']);
  }
  expect(fleet.failed).toBe(1);
  expect(await fleet.readHistory()).toEqual(await twin.readHistory());
});

test('drawn histories are stored as by a commit that reads each timeline, and none is committed twice', async () => {
  const phase = fc.record({
    target: fc.constantFrom(...TARGETS),
    pausesMs: fc.array(fc.constantFrom(6_000, 30_000, 30_000, 45_000, 70_000), {
      minLength: 1,
      maxLength: 5,
    }),
  });
  const property = fc.property(
    fc.array(phase, { minLength: 10, maxLength: 10 }),
    async (phases) => {
      const [fleet, twin] = [new Fleet(), new Fleet(false)];
      for (const { target, pausesMs } of phases) {
        for (const ms of pausesMs)
          await Promise.all([fleet, twin].map((one) => one.check([target], ms)));
      }
      expect(await fleet.readHistory()).toEqual(await twin.readHistory());
      expect(fleet.failed).toBe(0);
    },
  );
  await fc.assert(property, { numRuns: isLongRun ? 100 : 5, endOnFailure: true });
});
