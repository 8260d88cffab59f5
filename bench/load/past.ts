/**
 * A generated past, so that a run of minutes has the costs of a network that is hours old: full anomaly
 * baselines, and as many rounds to roll up by hour and pack as the run itself makes.
 */
import { newRoundId } from '../../packages/coordinator/src/core/rounds/round-id.ts';
import {
  appendToJournal,
  phaseMs,
} from '../../packages/coordinator/src/platform/store/journal/journal-table.ts';
import { ROUND_COLUMNS } from '../../packages/coordinator/src/platform/store/rounds.ts';
import type {
  StoredRound,
  UnpackedResult,
  WholeRound,
} from '../../packages/coordinator/src/platform/store/stored-round.ts';
import { RESULT_COLUMNS } from '../../packages/coordinator/src/platform/store/whole-rounds.ts';
import type { Sql } from '../../packages/coordinator/test/support/database.ts';
import { until } from '../../test/support/until.ts';

const HOUR_MS = 3_600_000;
/** A baseline needs twelve answers, also of monitors that are loaded last. */
const ANSWERS_PER_REGION = 15;
/** About as many rounds as share a commit. */
const PER_COMMIT = 250;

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
    await this.#addMinutes(monitors, new Date(Date.now() - rounds * this.#intervalMs), rounds);
    await this.#sql.rows(
      `alter table monitor_revision alter created_at set default now() - interval '1 day'`,
    );
    await this.#sql.rows('vacuum analyze rollup_minute');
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
    await this.#addMinutes(this.#monitors, this.#hour, rounds);
    await this.#sql.rows(
      `insert into verdict_minute
       select monitor, $2::timestamptz + n * interval '1 minute', 2, 0, 0, 0, 0, 60000, 0, 0, 0, 0
         from generate_series(0, 59) as n, unnest($1::text[]) as monitor`,
      [this.#monitors, this.#hour],
    );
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

  /** Hands the hour to the coordinator, and reports how long it took. */
  async packHour(): Promise<string> {
    const sql = this.#sql;
    const startedAt = performance.now();
    await sql.rows(`insert into rollup_due select 'hour', unnest($1::text[]), $2`, [
      this.#monitors,
      this.#hour,
    ]);
    await sql.rows("delete from block_due where monitor = ''");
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

  /** Regions take turns, and answer in about a second, so that no real answer is an anomaly. */
  async #addMinutes(monitors: readonly string[], from: Date, rounds: number): Promise<void> {
    await this.#sql.rows(
      `insert into rollup_minute
       select monitor, region, at, 1, 0, 0, 0, null, 1250000, array[346 + random() * 10], '{1}'
         from (select distinct ($3::text[])[1 + n % cardinality($3)] as region,
                      date_trunc('minute', $2::timestamptz + n * $5::int * interval '1 ms') as at
                 from generate_series(0, $4::int - 1) as n) as minutes, unnest($1::text[]) as monitor`,
      [monitors, from, this.#regions, rounds, this.#intervalMs],
    );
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
