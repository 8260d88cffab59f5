/**
 * Sends the rollups of each minute once, in order, stamped with its end. The position is in the database, so
 * they catch up after a restart, a failover or an outage of the receiver.
 */
import { countOf, quantile } from '@trustmonitor/alerting';
import { MINUTE_MS } from '@trustmonitor/protocol';
import { byVerdict } from '../../../history/rollups/sums.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { countTimeouts } from '../../../platform/store/latency.ts';
import {
  isRolledUp,
  longestOf,
  readStored,
  type Rollups,
} from '../../../platform/store/rollups/index.ts';
import { byLabel, gauge, type Family, type Sample } from '../exposition.ts';
import type { Receiver } from './receiver.ts';
import { advanceCursor, openCursor, selectMonitorIds } from './rollups-table.ts';

/** A sample cannot be corrected, so slow checks get time to finish. */
const SETTLES_MS = 3 * MINUTE_MS;
const CATCH_UP_MS = 24 * 60 * MINUTE_MS;
const MONITORS_AT_ONCE = 1_000;
const US = 1e6;

export async function sendRollups(
  db: Queryable,
  receiver: Receiver,
  nowMs: number,
  signal: AbortSignal,
): Promise<void> {
  const lastMs = Math.floor((nowMs - SETTLES_MS) / MINUTE_MS - 1) * MINUTE_MS;
  let minute = await openCursor(db, new Date(lastMs), new Date(lastMs - CATCH_UP_MS));
  while (minute.getTime() <= lastMs && !signal.aborted && (await isRolledUp(db, minute))) {
    const end = new Date(minute.getTime() + MINUTE_MS);
    let monitors = await selectMonitorIds(db, '', MONITORS_AT_ONCE);
    while (monitors.length > 0) {
      const span = { level: 'minute' as const, fromMs: minute.getTime(), toMs: end.getTime() };
      const stretches = monitors.map((monitor) => ({ monitor, ...span }));
      const found = [];
      for await (const one of readStored(db, stretches)) found.push(one);
      await receiver.send(familiesOf(found), end.getTime(), signal);
      monitors = await selectMonitorIds(db, monitors.at(-1) ?? '', MONITORS_AT_ONCE);
    }
    await advanceCursor(db, end);
    minute = end;
  }
}

function familiesOf(found: readonly (Rollups & { readonly monitor: string })[]): Family[] {
  const regions = found.flatMap(({ monitor, regions: rows }) =>
    rows.map((row) => ({
      ...row,
      ...longestOf(row),
      monitor,
      timeouts: countTimeouts(row.failures),
    })),
  );
  const verdicts = found.flatMap(({ monitor, verdicts: rows }) =>
    rows.map((row) => ({ monitor, ...byVerdict((verdict) => row[verdict]) })),
  );
  const rollup = (name: string, samples: Sample[]) =>
    gauge(`trustmonitor_rollup_${name}`, '', samples);
  const answered = regions.filter(({ counts }) => counts.length > 0);
  return [
    rollup(
      'checks',
      verdicts.flatMap(({ monitor, ...counts }) => byLabel('verdict', counts, { monitor })),
    ),
    rollup(
      'probes',
      regions.flatMap(({ monitor, region, up, down, abstain }) =>
        byLabel('outcome', { up, down, abstain }, { monitor, region }),
      ),
    ),
    rollup(
      'answers',
      answered.map(({ monitor, region, ...histogram }) => ({
        labels: { monitor, region },
        value: countOf(histogram),
      })),
    ),
    rollup(
      'timeouts',
      regions
        .filter(({ timeouts }) => timeouts > 0)
        .map(({ monitor, region, timeouts }) => ({ labels: { monitor, region }, value: timeouts })),
    ),
    rollup(
      'duration_sum_seconds',
      answered.map(({ monitor, region, totalUs }) => ({
        labels: { monitor, region },
        value: totalUs / US,
      })),
    ),
    rollup(
      'duration_max_seconds',
      answered.map(({ monitor, region, ...histogram }) => ({
        labels: { monitor, region },
        value: (quantile(histogram, 1) ?? 0) / US,
      })),
    ),
  ];
}
