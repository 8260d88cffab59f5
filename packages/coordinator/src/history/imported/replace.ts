/** Replaces a monitor's imported history. */
import {
  formatTimestamp,
  TrustMonitorError,
  type ImportedHistoryInput,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import {
  deleteImportedHistory,
  selectImportedHistory,
  upsertImportedHistory,
} from './imported-table.ts';

interface Replacement extends ImportedHistoryInput {
  readonly monitor: string;
  readonly actor: Actor;
}

/** No days remove it. Throws `input.invalid`. */
export async function replaceImportedHistory(
  database: Database,
  { monitor, actor, source, days }: Replacement,
  nowMs: number,
): Promise<void> {
  const seen = new Set<string>();
  for (const [i, { day }] of days.entries()) {
    const fault = seen.has(day) ? 'is given twice' : faultIn(day, nowMs);
    if (fault !== null)
      throw new TrustMonitorError('input.invalid', `${day} ${fault}`, { where: `/days/${i}/day` });
    seen.add(day);
  }
  const sorted = days.toSorted((a, b) => a.day.localeCompare(b.day));
  await database.transaction(async (tx) => {
    const [stored] = await selectImportedHistory(tx, [monitor]);
    if (stored?.source === source && isDeepStrictEqual(stored.days, sorted)) return;
    if (days.length === 0) await deleteImportedHistory(tx, monitor);
    else await upsertImportedHistory(tx, monitor, { source, days: sorted });
    const detail = { source, days: days.length };
    await insertAudit(tx, { actor, action: 'monitor.history_imported', subject: monitor, detail });
  });
}

function faultIn(day: string, nowMs: number): string | null {
  const atMs = Date.parse(day);
  if (!(atMs >= 0) || !formatTimestamp(atMs).startsWith(day)) return 'is not a day since 1970';
  return atMs > nowMs ? 'is in the future' : null;
}
