/** Past latencies as rollups, from which baselines are learned. */
import { histogramOf } from '@trustmonitor/alerting';
import type { Database } from '../../src/platform/store/database.ts';
import { THREE } from './network.ts';
import { packMinutes } from './minutes.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const REGIONS = THREE.map(({ region }) => region);
/** Mid-hour and in the past, so that no real round interferes. */
export const NOW = Math.floor((Date.now() - 3 * HOUR) / HOUR) * HOUR + 30 * MINUTE;

/** Inserts a minute or hour rollup with these latencies for every region. */
export async function rolledUp(
  database: Database,
  level: 'minute' | 'hour',
  monitor: string,
  at: number,
  latenciesUs: readonly number[],
): Promise<void> {
  const { buckets, counts } = histogramOf(latenciesUs);
  const totalUs = latenciesUs.reduce((sum, us) => sum + us, 0);
  await database.query(
    `insert into rollup_${level} (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
     select $1, region, $3, $4, 0, 0, 0, $5, $6, $7 from unnest($2::text[]) as region`,
    [monitor, REGIONS, new Date(at), latenciesUs.length, totalUs, buckets, counts],
  );
  if (level === 'minute') await packMinutes(database);
}

/** Half an hour around 100 ms. */
export async function quietHalfHour(database: Database, monitor: string): Promise<void> {
  for (let i = 31; i > 0; i -= 1) {
    await rolledUp(database, 'minute', monitor, Math.floor(NOW / MINUTE) * MINUTE - i * MINUTE, [
      95_000 + ((i * 7) % 11) * 1_000,
    ]);
  }
}
