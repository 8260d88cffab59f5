/** Finds each monitor's last good results. */
import {
  resultParser,
  uuid7Time,
  type Result,
  type Uuid7,
  type Verdict,
} from '@trustmonitor/protocol';
import { packedHours, selectPacked } from './blocks/blocks-table.ts';
import type { Queryable } from './database.ts';

/** A steady round uses one region, so this many rounds cover all regions of most monitors. */
const ROUNDS_BACK = 32;

const GOOD = new Set<Verdict>(['up', 'degraded']);
const TWO_DAYS_MS = 2 * 86_400_000;

export interface Before {
  readonly monitor: string;
  readonly round: Uuid7;
}

/**
 * Each monitor's newest counted `up` result per region, from its last good rounds before `round`
 * and at most two days old. Uses the monitor index on rounds and the primary key of results. Reads
 * only one result per region, because a total outage runs this for every monitor at once.
 */
export async function selectLastGood(
  db: Queryable,
  before: readonly Before[],
): Promise<Map<string, readonly Result[]>> {
  if (before.length === 0) return new Map();
  const { rows } = await db.query<{ monitor: string; leaf: string }>(
    `select b.monitor, good.leaf
       from unnest($1::text[], $2::uuid[]) as b (monitor, round)
      cross join lateral (
        select distinct on (r.region) r.leaf
          from (select id from round
                 where monitor = b.monitor and id < b.round and verdict in ('up', 'degraded')
                   and id >= uuid7_floor(uuid7_time(b.round) - interval '2 days')
                 order by id desc limit $3) as known
          join result r on r.round = known.id
         where r.counted and r.outcome = 'up'
         order by r.region, r.round desc, r.agent desc, r.attempt desc) as good`,
    [before.map(({ monitor }) => monitor), before.map(({ round }) => round), ROUNDS_BACK],
  );
  const found = new Map<string, Result[]>();
  for (const { monitor, leaf } of rows) {
    const result = resultParser.parseJson(leaf, 'stored result');
    const others = found.get(monitor);
    if (others === undefined) found.set(monitor, [result]);
    else others.push(result);
  }
  for (const one of before) {
    if (found.has(one.monitor)) continue;
    const packed = await lastGoodPacked(db, one);
    if (packed.length > 0) found.set(one.monitor, packed);
  }
  return found;
}

/** Fallback for a monitor whose good rounds have all been packed. */
async function lastGoodPacked(db: Queryable, { monitor, round }: Before): Promise<Result[]> {
  const range = { fromMs: uuid7Time(round) - TWO_DAYS_MS, beforeMs: uuid7Time(round) };
  for await (const { rounds } of packedHours(db, monitor, range)) {
    const good = (await rounds())
      .filter(({ id, verdict }) => id < round && GOOD.has(verdict))
      .slice(-ROUNDS_BACK);
    if (good.length === 0) continue;
    const { results } = await selectPacked(
      db,
      good.map(({ id }) => id),
    );
    const newest = new Map<string, Result>();
    for (const { leaf, counted } of results) {
      const result = resultParser.parseJson(leaf, 'stored result');
      if (counted && result.outcome === 'up') newest.set(result.region, result);
    }
    return [...newest.values()];
  }
  return [];
}
