/** The timeline of an incident of which witnesses gave back records, where it meets what the backup has. */
import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import type { StoredIncident } from '../../../platform/store/incidents.ts';
import { selectLastRounds, selectRoundPage } from '../../../platform/store/rounds/index.ts';
import { dateOf } from '../../../platform/store/sql-time.ts';
import type { Correction } from '../../../platform/store/timeline.ts';
import { readSpans } from '../../timeline/timelines.ts';

const ROUNDS_AT_ONCE = 1_000;

/** Its last state in the backup lasted until the first of those records changed it, at `toMs`. */
export async function bridgeBackup(
  db: Queryable,
  { monitor, openedAtMs }: StoredIncident,
  toMs: number,
): Promise<Correction[]> {
  const { spans } = await readSpans(db, [{ monitor, fromMs: openedAtMs, toMs }], toMs);
  const last = spans(monitor).at(-1);
  if (last === undefined || last.toMs >= toMs) return [];
  const { verdict } = last;
  return verdict === 'down' || verdict === 'partial' ? [{ verdict, fromMs: last.toMs, toMs }] : [];
}

/** The backup's last verdict may outlast a lost outage that was still open at `endMs`. It is older, so it says nothing. */
export async function expireLastVerdict(
  db: Queryable,
  monitor: string,
  endMs: number,
): Promise<Correction[]> {
  // The loop may still write to the timeline after its last round.
  const [last] = await selectLastRounds(db, [monitor]);
  const toMs = last === undefined ? endMs : uuid7Time(last.id);
  if (toMs <= endMs) return [];
  const { spans } = await readSpans(db, [{ monitor, fromMs: endMs, toMs }], toMs);
  const [span] = spans(monitor);
  if (span === undefined || span.fromMs > endMs) return [];
  if (span.verdict !== 'up' && span.verdict !== 'degraded') return [];
  return listUnmeasured(db, { monitor, resolvedAtMs: span.toMs }, endMs, endMs);
}

/** From the end of the outage until the first check after the restore. The lost log resolved it at `resolvedMs`. */
export async function listUnmeasured(
  db: Queryable,
  { monitor, resolvedAtMs }: Pick<StoredIncident, 'monitor' | 'resolvedAtMs'>,
  fromMs: number,
  resolvedMs: number,
): Promise<Correction[]> {
  const range = { from: new Date(resolvedMs), to: dateOf(resolvedAtMs) };
  let first: Uuid7 | null = null;
  for (let isFull = true; isFull;) {
    const page = await selectRoundPage(db, monitor, { ...range, before: first }, ROUNDS_AT_ONCE);
    first = page.at(-1)?.id ?? first;
    isFull = page.length === ROUNDS_AT_ONCE;
  }
  const toMs = first === null ? resolvedAtMs : uuid7Time(first);
  return toMs === null || toMs <= fromMs ? [] : [{ verdict: 'unwatched', fromMs, toMs }];
}
