/**
 * Gives timelines the time in which a release without them watched. That time is marked as spans in the state `legacy`,
 * and each is replaced in one transaction.
 */
import type { Span, VerdictSpan } from '@trustmonitor/evidence';
import { errorText } from '../../platform/runtime/errors.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertChanges, type Change } from '../../platform/store/timeline.ts';
import { lockMonitors } from '../rollups/share-table.ts';
import { lockLegacySpan, markUntracedRounds } from './legacy-table.ts';
import { deriveSpans } from './legacy.ts';

export async function convertTimelines(database: Database, nowMs: number): Promise<void> {
  await markUntracedRounds(database, nowMs);
  while (await database.transaction(convertSpan));
}

/** Returns whether there was one. */
async function convertSpan(tx: Queryable): Promise<boolean> {
  // Another coordinator's retention and packing would move the rounds between two reads.
  await shareLock(tx, 'history');
  const span = await lockLegacySpan(tx);
  if (span === null) return false;
  const { monitor } = span;
  await lockMonitors(tx, [monitor]);
  const spans = await deriveSpans(tx, monitor, span).catch((cause: unknown) => {
    throw new Error(`cannot read the history of ${monitor}: ${errorText(cause)}`, { cause });
  });
  await insertChanges(
    tx,
    listChanges(spans, span).map((change) => ({ monitor, ...change })),
  );
  return true;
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
