/**
 * A generated past, so that a run of minutes has the costs of a network that is hours old: full anomaly
 * baselines, and as many rounds to roll up by hour and pack as the run itself makes.
 */
import { until } from '@trustmonitor/testkit/until';
import { newRoundId } from '../../packages/coordinator/src/core/rounds/round-id.ts';
import { storeMinutes } from '../../packages/coordinator/src/platform/store/rollups/index.ts';
import {
  appendToJournal,
  phaseMs,
  type StoredRound,
  type WholeRound,
} from '../../packages/coordinator/src/platform/store/rounds/index.ts';
import { ROUND_COLUMNS } from '../../packages/coordinator/src/platform/store/rounds/rounds.ts';
import type { UnpackedResult } from '../../packages/coordinator/src/platform/store/rounds/stored-round.ts';
import { RESULT_COLUMNS } from '../../packages/coordinator/src/platform/store/rounds/whole-rounds.ts';
import type { Sql } from '../../packages/coordinator/test/support/database.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** A baseline needs twelve answers, also of monitors that are loaded last. */
const ANSWERS_PER_REGION = 15;
/** About as many rounds as share a commit. */
const PER_COMMIT = 250;
const MONITORS_AT_ONCE = 500;

export class Past {
  readonly #sql: Sql;
  readonly #regions: readonly string[];
  readonly #intervalMs: number;
  readonly #hour = new Date((Math.floor(Date.now() / HOUR_MS) - 3) * HOUR_MS);
  #monitors: readonly string[] = [];

  constructor(sql: Sql, regions: readonly string[], intervalMs: number) {
    this.#sql = sql;
    this.#regions = regions;
    this.#intervalMs = intervalMs;
  }

  /** Before the monitors are created: the rollups that their baselines are restored from. */
  async addLatencies(monitors: readonly string[]): Promise<void> {
    const rounds = ANSWERS_PER_REGION * this.#regions.length;
    await this.#addMinutes(
      monitors,
      Date.now() - rounds * this.#intervalMs,
      Date.now() - MINUTE_MS,
    );
    await this.#sql.rows(
      `alter table monitor_revision alter created_at set default now() - interval '1 day'`,
    );
    await this.#sql.rows('vacuum analyze minute_sheet, rollup_due');
  }

  /** Repeats each monitor's first round, with one result, through an hour that is long over. */
  async addHour(monitors: readonly string[]): Promise<void> {
    this.#monitors = monitors.map((id) => `past-${id}`);
    // As deleted monitors, which are not checked. Their shards decide who packs them.
    await this.#sql.rows(
      `insert into monitor (id, shard, revision, deleted_at)
       select 'past-' || id, shard, 1, now() from monitor where id = any ($1::text[])`,
      [monitors],
    );
    const rounds = Math.floor(HOUR_MS / this.#intervalMs);
    await this.#addRounds(monitors, rounds);
  }

  async #addRounds(monitors: readonly string[], rounds: number): Promise<void> {
    const models = await this.#sql.rows<Model>(
      `select 'past-' || m.id as monitor, to_json(r) as round, to_json(s) as result
         from unnest($1::text[]) as m (id),
         lateral (select ${ROUND_COLUMNS} from round where monitor = m.id and verdict = 'up' order by id limit 1) as r,
         lateral (select ${RESULT_COLUMNS} from result where round = r.id limit 1) as s`,
      [monitors],
    );
    models.sort((a, b) => phaseMs(a.monitor) - phaseMs(b.monitor));
    // The journal keeps an hour only while work on it is queued.
    await this.#sql.rows("insert into block_due values ('', $1, 'infinity')", [this.#hour]);
    for (let n = 0; n < rounds; n += 1) {
      const atMs = this.#hour.getTime() + n * this.#intervalMs;
      const repeated = models.map((one) =>
        repeat(one, atMs + (phaseMs(one.monitor) % this.#intervalMs)),
      );
      await this.#sql.inSnapshot(async (tx) => {
        while (repeated.length > 0) await appendToJournal(tx, repeated.splice(0, PER_COMMIT));
        await tx.query("delete from rollup_dirty where monitors[1] like 'past-%'");
      });
    }
  }

  /** Hands the hour to the coordinator. */
  async closeHour(): Promise<void> {
    await this.#addMinutes(this.#monitors, this.#hour.getTime(), this.#hour.getTime() + HOUR_MS);
    await this.#sql.rows("delete from block_due where monitor = ''");
  }

  /** Reports how long the coordinator took. */
  async untilPacked(): Promise<string> {
    const sql = this.#sql;
    const startedAt = performance.now();
    const end = new Date(this.#hour.getTime() + HOUR_MS);
    const isPacked = async () =>
      (await sql.count('journal', 'id < uuid7_floor($1)', [end])) === 0 || null;
    await until('the hour to be packed', isPacked, HOUR_MS, 1_000);
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    const [packed] = await sql.rows<{ n: string }>(
      'select sum(cardinality(marks)) as n from round_block',
    );
    return `${packed?.n} older rounds rolled up and packed after ${seconds} s`;
  }

  async #addMinutes(monitors: readonly string[], fromMs: number, toMs: number): Promise<void> {
    const left = monitors.toSorted((a, b) => phaseMs(a) - phaseMs(b));
    const first = Math.floor(fromMs / MINUTE_MS);
    const length = Math.ceil(toMs / MINUTE_MS) - first;
    const minutes = Array.from({ length }, (_, i) => this.#inventMinute((first + i) * MINUTE_MS));
    await this.#sql.inSnapshot(async (tx) => {
      while (left.length > 0) {
        const some = left.splice(0, MONITORS_AT_ONCE);
        await storeMinutes(
          tx,
          minutes.flatMap((minute) => some.map((monitor) => ({ monitor, ...minute }))),
        );
      }
    });
  }

  /** Regions take turns, and answer in about a second, so that no real answer is an anomaly. */
  #inventMinute(atMs: number) {
    const up = Math.ceil(MINUTE_MS / this.#intervalMs);
    const turn = Math.floor(atMs / this.#intervalMs);
    const answer = {
      up: 1,
      down: 0,
      abstain: 0,
      slow: 0,
      failures: null,
      totalUs: 1_250_000,
      counts: [1],
    };
    return {
      at: new Date(atMs),
      verdicts: { up, degraded: 0, partial: 0, down: 0, unknown: 0 },
      regions: this.#regions
        .filter((_, i) => (turn + i) % this.#regions.length < up)
        .map((region) => ({ region, ...answer, buckets: [346 + Math.floor(Math.random() * 10)] })),
    };
  }
}

interface Model {
  readonly monitor: string;
  readonly round: StoredRound;
  readonly result: UnpackedResult;
}

function repeat({ monitor, round, result }: Model, openedAtMs: number): WholeRound {
  const id = newRoundId(openedAtMs);
  const closedAtMs = openedAtMs + Math.floor(Math.random() * 1_000);
  const leaf = result.leaf.replace(round.id, id);
  return {
    round: { ...round, id, monitor, openedAtMs, closedAtMs, votes: round.votes.slice(0, 1) },
    results: [{ ...result, round: id, leaf, counted: true, receivedAtMs: closedAtMs }],
  };
}
