/** Writes summed minutes on sheets, and queues their hours and days. */
import { randomBytes } from 'node:crypto';
import { makeUuid7, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { hourOf, insertDueHours } from '../rounds/index.ts';
import { insertDue, selectSheets } from './queue-table.ts';
import { buildVerdictRow } from './rollup-rows.ts';
import { deleteParts, selectParts } from './rollups-table.ts';
import { upsertSheets, type SummedMinute } from './sheets-table.ts';

/** About 3 kB a row. */
const MONITORS_ON_SHEET = 25;

/** The monitors must be locked. */
export async function storeMinutes(tx: Queryable, all: readonly SummedMinute[]): Promise<void> {
  for (const [hourMs, minutes] of Map.groupBy(all, ({ at }) => hourOf(at.getTime()).getTime())) {
    const hour = new Date(hourMs);
    const monitors = [...new Set(minutes.map(({ monitor }) => monitor))];
    const sheets = await selectSheets(tx, hour, monitors);
    const added = monitors.filter((monitor) => !sheets.has(monitor));
    const opened = await insertDue(tx, hour, assignSheets(added, hourMs));
    for (const { monitor, sheet } of opened) sheets.set(monitor, sheet);
    // Their rollups stay as they are, but the journal keeps only what is queued.
    const outlived = added.flatMap((monitor) => (sheets.has(monitor) ? [] : { monitor, hour }));
    if (outlived.length > 0) await insertDueHours(tx, outlived);
    const reopened = opened.flatMap(({ monitor, hasMinutes }) => (hasMinutes ? monitor : []));
    await upsertSheets(tx, [...(await takeMinutes(tx, hour, reopened)), ...minutes], sheets);
  }
}

/** An hour's minutes are all in one form, so those that it has move to its new sheet. */
async function takeMinutes(
  tx: Queryable,
  hour: Date,
  monitors: readonly string[],
): Promise<SummedMinute[]> {
  const hours = await selectParts(
    tx,
    'hour',
    monitors.map((monitor) => ({ monitor, at: hour })),
  );
  await deleteParts(tx, 'hour', hours);
  return hours.flatMap(({ monitor, regions, verdicts }) =>
    [...new Set([...verdicts, ...regions].map(({ atMs }) => atMs))].map((atMs) => ({
      monitor,
      at: new Date(atMs),
      verdicts: verdicts.find((row) => row.atMs === atMs) ?? buildVerdictRow(atMs, () => 0),
      regions: regions.filter((row) => row.atMs === atMs),
    })),
  );
}

/** Neighbours come together again in the next minutes, so that each row is written once. */
function assignSheets(monitors: readonly string[], hourMs: number): Map<string, Uuid7> {
  const sheets = new Map<string, Uuid7>();
  for (let at = 0; at < monitors.length; at += MONITORS_ON_SHEET) {
    const sheet = makeUuid7(hourMs, randomBytes(10));
    for (const monitor of monitors.slice(at, at + MONITORS_ON_SHEET)) sheets.set(monitor, sheet);
  }
  return sheets;
}
