/**
 * Replaces the legacy spans of timelines: the time before an upgrade, and any in which an earlier release held the
 * monitor since. Each takes one transaction, so coordinators share the work and may stop at any time.
 */
import type { Span, VerdictSpan } from '@trustmonitor/evidence';
import { errorText } from '../../platform/runtime/errors.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database } from '../../platform/store/database.ts';
import { insertChanges, type Change } from '../../platform/store/timeline.ts';
import { lockMonitors } from '../rollups/share-table.ts';
import { FULL_SPEED, type Pace } from '../../platform/offload/task.ts';
import { deriveSpans } from './legacy.ts';
import { hasLegacyTime, lockLegacySpan } from './timeline-table.ts';

/** Returns whether nothing is left. Throws the error of the first monitor that failed, after converting the others. */
export async function convertTimelines(database: Database, pace: Pace): Promise<boolean> {
  const [failed] = await backfillTimelines(database, pace);
  if (failed === undefined) return !(await hasLegacyTime(database));
  throw new Error(`${failed[0]}: ${errorText(failed[1])}`, { cause: failed[1] });
}

/** Returns the errors by monitor: one whose history cannot be read does not hold up the others. */
export async function backfillTimelines(
  database: Database,
  pace = FULL_SPEED,
): Promise<Map<string, unknown>> {
  const errors = new Map<string, unknown>();
  for (;;) {
    const taken: string[] = [];
    try {
      await database.transaction(async (tx) => {
        // Retention and packing would move the rounds between two reads.
        await shareLock(tx, 'history');
        const span = await lockLegacySpan(tx, [...errors.keys()]);
        if (span === null) return;
        const { monitor } = span;
        taken.push(monitor);
        await lockMonitors(tx, taken);
        const changes = listChanges(await deriveSpans(tx, monitor, span), span);
        await insertChanges(
          tx,
          changes.map((change) => ({ monitor, ...change })),
        );
      });
    } catch (error) {
      if (taken[0] === undefined) throw error;
      errors.set(taken[0], error);
    }
    if (taken.length === 0 || !(await pace())) return errors;
  }
}

function listChanges(spans: readonly VerdictSpan[], period: Span): Change[] {
  const changes: Change[] = [{ atMs: period.fromMs, state: 'unwatched' }];
  for (const [i, { verdict, fromMs, toMs }] of spans.entries()) {
    if (changes.at(-1)?.state !== verdict) changes.push({ atMs: fromMs, state: verdict });
    if (toMs < (spans[i + 1]?.fromMs ?? period.toMs))
      changes.push({ atMs: toMs, state: 'unwatched' });
  }
  return changes;
}
