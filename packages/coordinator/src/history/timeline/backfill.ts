/**
 * Replaces the legacy spans of timelines: the time before an upgrade, and any in which an earlier release held the
 * monitor since. Each takes one transaction, so coordinators share the work and may stop at any time.
 */
import type { Span, VerdictSpan } from '@trustmonitor/evidence';
import type { Logger } from 'pino';
import { errorText } from '../../platform/runtime/errors.ts';
import { yieldToChecks } from '../../platform/runtime/yield.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database } from '../../platform/store/database.ts';
import { insertChanges, type Change } from '../../platform/store/timeline.ts';
import { lockMonitors } from '../rollups/share-table.ts';
import { FULL_SPEED } from '../rollups/steps.ts';
import { deriveSpans } from './legacy.ts';
import { lockLegacySpan } from './timeline-table.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

const EVERY_MS = 60_000;
const LONGEST_YIELD_MS = 500;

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

interface BackfillDeps {
  readonly database: Database;
  readonly log: Logger;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
}

export class TimelineBackfill extends BackgroundJob<BackfillDeps> {
  protected readonly plan = {
    name: 'convert-timelines',
    failure: 'cannot convert the history of an earlier release; retrying',
    everyMs: EVERY_MS,
  };

  async run(): Promise<void> {
    const { database, lagMs } = this.deps;
    const pace = () => yieldToChecks(lagMs, LONGEST_YIELD_MS).then(() => !this.isStopping);
    for (const [monitor, err] of await backfillTimelines(database, pace))
      this.fail(new Error(`${monitor}: ${errorText(err)}`, { cause: err }));
  }
}
