/** How long signed results are kept, which is how long a report can be audited. */
import { DAY_MS, SLA_RESULT_DAYS, type SlaRetention } from '@trustmonitor/protocol';
import type { Retention } from '../../platform/retention-periods.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { PARTITIONED, selectExpired } from '../../platform/store/partitions.ts';
import { firstKeptMs } from './drop-expired.ts';

type Setting = Pick<Retention, 'rawDays'>;

/** Packed, from `npm run bench -- storage`. A result is between that of a constant page and of a changing one. */
const BYTES = { result: 110, batch: 380, checkpoint: 1_300 };
/** A small network has a batch from each agent every five seconds, and a checkpoint every ten. */
const MOST_A_DAY = { batchesOfAgent: DAY_MS / 5_000, checkpoints: DAY_MS / 10_000 };

/** The setting, or more if an SLA asks for it. A batch mixes monitors, so one SLA keeps the results of all. */
export async function selectResultDays(db: Queryable, { rawDays }: Setting): Promise<number> {
  // A deleted monitor's last report can still be audited.
  const { rows } = await db.query(
    `select from sla left join monitor m on m.id = sla.monitor
      where keeps_results and (m.deleted_at is null or m.deleted_at > $settled - $1 * interval '1 day') limit 1`,
    [SLA_RESULT_DAYS],
  );
  return rows.length === 0 ? rawDays : Math.max(rawDays, SLA_RESULT_DAYS);
}

/** Since when all results are there. A longer retention does not bring back the days that were dropped. */
export async function selectKeptFromMs(
  db: Queryable,
  days: number,
  nowMs: number,
): Promise<number> {
  let fromMs = firstKeptMs(nowMs, days);
  for (const { table } of PARTITIONED.filter(({ holds }) => holds === 'raw')) {
    const [oldestDay = 0] = await selectExpired(db, table, Infinity);
    fromMs = Math.max(fromMs, oldestDay * DAY_MS);
  }
  return fromMs;
}

/** What `keepResults` adds to the setting, at today's rate of checks. */
export async function estimateSlaRetention(
  db: Queryable,
  { rawDays }: Setting,
  network: { readonly agents: number; readonly regions: number },
): Promise<SlaRetention> {
  const { rows } = await db.query<{ results: number | null }>(
    `select sum($1::float8 / (r.definition ->> 'intervalMs')::float8
                * case when r.definition ->> 'mode' = 'all' then $2::int else 1 end) as results
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and (r.definition ->> 'enabled')::boolean`,
    [DAY_MS, network.regions],
  );
  const results = rows[0]?.results ?? 0;
  const bytesADay =
    results * BYTES.result +
    Math.min(results, network.agents * MOST_A_DAY.batchesOfAgent) * BYTES.batch +
    Math.min(results, MOST_A_DAY.checkpoints) * BYTES.checkpoint;
  const keptDays = Math.max(rawDays, SLA_RESULT_DAYS);
  return {
    defaultDays: rawDays,
    keptDays,
    extraBytes: Math.ceil(bytesADay * (keptDays - rawDays)),
  };
}
