/**
 * Stores summed minutes, and queues their hours and days. An hour's first minute decides the form of all: a sheet, or
 * rows if the hour has been rolled up before or an earlier release may read it.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { grouped } from '../../platform/runtime/grouped.ts';
import { hourOf } from '../../platform/store/blocks/blocks-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { SummedMinute } from './minutes.ts';
import { insertDueHours } from './packing-table.ts';
import { insertDue, selectSheets } from './queue-table.ts';
import { selectDueBlocks, unpackParts } from './rollup-blocks-table.ts';
import { upsertMinutes } from './rollups-table.ts';
import { upsertSheets } from './sheets-table.ts';

/** About 3 kB a row. */
const MONITORS_ON_SHEET = 25;

/** The monitors must be locked. */
export async function storeMinutes(tx: Queryable, all: readonly SummedMinute[]): Promise<void> {
  const reopened = new Set<string>();
  for (const [hourMs, minutes] of grouped(all, ({ at }) => hourOf(at.getTime()).getTime())) {
    const hour = new Date(hourMs);
    const monitors = [...new Set(minutes.map(({ monitor }) => monitor))];
    const known = await selectSheets(tx, hour, monitors);
    const added = monitors.filter((monitor) => !known.has(monitor));
    const opened = await insertDue(tx, hour, assignSheets(added, hourMs));
    const sheets = new Map([...known, ...opened]);
    // Their rollups stay as they are, but the journal keeps only what is queued.
    const outlived = added.flatMap((monitor) => (opened.has(monitor) ? [] : { monitor, hour }));
    if (outlived.length > 0) await insertDueHours(tx, outlived);
    const placed = minutes
      .filter(({ monitor }) => sheets.has(monitor))
      .map((minute) => ({ minute, sheet: sheets.get(minute.monitor) }));
    await upsertSheets(
      tx,
      placed.flatMap(({ minute, sheet }) => (sheet ? { minute, sheet } : [])),
    );
    await upsertMinutes(
      tx,
      placed.flatMap(({ minute, sheet }) => (sheet ? [] : minute)),
    );
    for (const monitor of monitors) if (!known.get(monitor)) reopened.add(monitor);
  }
  if (reopened.size > 0) await unpackParts(tx, await selectDueBlocks(tx, [...reopened]));
}

/** Neighbours come together again in the next minutes, so that each row is written once. */
function assignSheets(monitors: readonly string[], hourMs: number): Map<string, Uuid7> {
  const sheets = new Map<string, Uuid7>();
  for (let at = 0; at < monitors.length; at += MONITORS_ON_SHEET) {
    const sheet = newRoundId(hourMs);
    for (const monitor of monitors.slice(at, at + MONITORS_ON_SHEET)) sheets.set(monitor, sheet);
  }
  return sheets;
}
