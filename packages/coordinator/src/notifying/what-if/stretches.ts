/** The stretches of a monitor's past in which an edit can matter, and their rounds. All other hours stay packed. */
import { bucketOf } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { HOUR_MS, type Monitor } from '@trustmonitor/protocol';
import type { IncidentTimes } from '@trustmonitor/quorum';
import type { Queryable } from '../../platform/store/database.ts';
import { readRows } from '../../platform/store/rollups/index.ts';
import { readHourRounds } from '../../platform/store/rounds/index.ts';
import type { Budget } from './budget.ts';
import { readRound, type ReadRound } from './judge-again.ts';
import type { Trouble } from './past-table.ts';

/** Incidents that begin within the span belong to the stretch. */
export interface Stretch extends Span {
  /** The rounds to read, which also cover the way into it and out of it. */
  readonly read: Span;
}

/** Rounds in which the engine forgets transient failures, and each region has its turn. */
const SETTLING_ROUNDS = 14;
/** Longer trouble is cut into stretches, between its incidents. */
const USUAL_ROUNDS = 1_000;
const MOST_ROUNDS = 20_000;

/** How long after a failure these settings may still act on it. */
export const measureAftermathMs = ({ intervalMs, policy, check }: Monitor): number =>
  policy.confirmAfterMs + check.timeoutMs + (policy.recoverRounds + SETTLING_ROUNDS) * intervalMs;

/** Oldest first. Spans that are closer than `gapMs` become one. */
export function joinSpans(spans: readonly Span[], gapMs: number): Span[] {
  const joined: { fromMs: number; toMs: number }[] = [];
  for (const { fromMs, toMs } of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last === undefined || fromMs > last.toMs + gapMs) joined.push({ fromMs, toMs });
    else last.toMs = Math.max(last.toMs, toMs);
  }
  return joined;
}

/** `incidents` are oldest first. */
export function listStretches(
  trouble: readonly Span[],
  incidents: readonly IncidentTimes[],
  { intervalMs, marginMs }: { readonly intervalMs: number; readonly marginMs: number },
): Stretch[] {
  const stretches: Stretch[] = [];
  const halfMs = marginMs / 2;
  for (const span of joinSpans(trouble, marginMs)) {
    for (let fromMs = span.fromMs - halfMs; fromMs < span.toMs + halfMs;) {
      let toMs = Math.min(fromMs + USUAL_ROUNDS * intervalMs, span.toMs + halfMs);
      for (const { failedAt, resolvedAt } of incidents) {
        if (failedAt < toMs) toMs = Math.max(toMs, Math.min(resolvedAt ?? Infinity, span.toMs) + 1);
      }
      stretches.push({ fromMs, toMs, read: { fromMs: fromMs - halfMs, toMs: toMs + marginMs } });
      fromMs = toMs;
    }
  }
  return stretches;
}

/** Oldest first. Empty if they are too many to hold. */
export async function readStretch(
  db: Queryable,
  { id, intervalMs }: Monitor,
  { fromMs, toMs }: Span,
  budget: Budget,
): Promise<ReadRound[]> {
  if (toMs - fromMs > MOST_ROUNDS * intervalMs) return [];
  const rounds = new Map<string, ReadRound>();
  // Hours that are not packed come at once, so a slice is limited to some thousand rounds.
  const hoursAtOnce = Math.ceil((2 * USUAL_ROUNDS * intervalMs) / HOUR_MS);
  const hoursMs: number[] = [];
  for (let ms = fromMs - (fromMs % HOUR_MS); ms < toMs; ms += HOUR_MS) hoursMs.push(ms);
  while (hoursMs.length > 0) {
    for await (const some of readHourRounds(db, id, hoursMs.splice(0, hoursAtOnce))) {
      for (const whole of some) {
        const { id: round, openedAtMs } = whole.round;
        if (openedAtMs < fromMs || openedAtMs >= toMs) continue;
        rounds.set(round, readRound(whole));
        await budget.pause();
      }
    }
  }
  return [...rounds.values()].toSorted((a, b) => a.openedAt - b.openedAt);
}

/** The hours in which some response took about that long, or longer. The timeline has no trace of those. */
export async function findSlowHours(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  limitMs: number,
): Promise<Trouble[]> {
  const hours = { monitor, level: 'hour', fromMs: fromMs - (fromMs % HOUR_MS), toMs } as const;
  const { regions } = await readRows(db, hours);
  const least = bucketOf(limitMs * 1_000);
  const slow = regions
    .filter(({ buckets }) => buckets.some((bucket) => bucket >= least))
    .map(({ atMs }) => atMs - (atMs % HOUR_MS));
  return [...new Set(slow)].map((atMs) => ({
    monitor,
    fromMs: Math.max(atMs, fromMs),
    toMs: Math.min(atMs + HOUR_MS, toMs),
  }));
}
