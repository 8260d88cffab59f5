/** Gaps of the log and covers of key rings: two lists that only the root appends to. */
import {
  formatTimestamp,
  parseTimestamp,
  type KeyRing,
  type LogGap,
  type RingCover,
  type SeenCheckpoint,
} from '@trustmonitor/protocol';
import { isSame } from '../canonical.ts';
import { invalidKeyRing } from '../errors.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import type { TrustedKeyRing } from './ring.ts';

/** How long a coordinator may take to notice a new key ring. */
export const RING_GRACE_MS = 3_600_000;

type Continuity = Pick<KeyRing, 'gaps' | 'covers'>;

/** Throws `keyring.invalid` if an entry was dropped or changed, or a new one is impossible. */
export function requireContinuity(before: KeyRing | null, after: KeyRing): void {
  for (const field of ['gaps', 'covers'] as const) {
    const known = before?.[field] ?? [];
    const kept = (after[field] ?? []).slice(0, known.length);
    if (isSame(known, kept)) continue;
    throw invalidKeyRing(`key ring version ${after.version} drops or changes earlier "${field}"`);
  }
  if (after.covers?.some(({ version }) => version >= after.version)) {
    throw invalidKeyRing(`key ring version ${after.version} covers a version that is not earlier`);
  }
  if (after.gaps?.some(({ from, until }) => !(parseTimestamp(from) <= parseTimestamp(until)))) {
    throw invalidKeyRing('the time of the log’s missing entries ends before it begins');
  }
}

/** Until when the root accepts statements under this version; -Infinity without a cover. */
export function coveredUntilMs({ covers = [] }: Continuity, version: number): number {
  const own = covers.filter((cover) => cover.version === version);
  return Math.max(...own.map(({ until }) => parseTimestamp(until)));
}

/**
 * The two lists for the root's next version. It covers each version that expired before its
 * successor was issued, and `previous` if the new one may be published as late as `publishByMs`.
 */
export function continuityAfter(
  previous: TrustedKeyRing | null,
  issuedAt: string,
  publishByMs?: number,
): Continuity {
  if (previous === null) return {};
  const added: RingCover[] = [];
  let replacedMs = publishByMs ?? parseTimestamp(issuedAt);
  let isDelayed = publishByMs !== undefined;
  for (let one: TrustedKeyRing | null = previous; one !== null; one = one.previous) {
    const { version, expires } = one.ring;
    const untilMs = replacedMs + RING_GRACE_MS;
    const isLate = parseTimestamp(expires) < replacedMs;
    if ((isLate || isDelayed) && coveredUntilMs(previous.ring, version) < untilMs) {
      added.unshift({ version, until: formatTimestamp(untilMs) });
    }
    replacedMs = parseTimestamp(one.document.issuedAt);
    isDelayed = false;
  }
  const { gaps, covers: known = [] } = previous.ring;
  const covers = [...known, ...added];
  return { ...(gaps && { gaps }), ...(covers.length > 0 && { covers }) };
}

/** Whether a checkpoint of this size may have been lost in a gap. */
export function mayBeLost(
  gaps: readonly LogGap[],
  { size }: Pick<SeenCheckpoint, 'size'>,
): boolean {
  return gaps.some(({ kept, lost }) => kept.size < size && size <= lost.size);
}

/** Whether a witness was restored with the log, and no other had seen more. */
export const isOfUnknownSize = ({ kept, lost }: LogGap): boolean =>
  kept.size === lost.size && kept.root === lost.root;

/** Whether the gap may be why a saved checkpoint conflicts with the log. For explanations: it excuses nothing. */
export const mayExplain = (gap: LogGap, saved: Pick<SeenCheckpoint, 'size'>): boolean =>
  isOfUnknownSize(gap) ? gap.kept.size < saved.size : mayBeLost([gap], saved);

/** From when witnesses could see a statement: they cosign nothing between a restore and its gap record. */
export function witnessableFromMs(
  recordedAtMs: number,
  { version, ring }: TrustedKeyRing,
  newest: TrustedKeyRing,
): number {
  const later = (newest.document.gaps ?? []).slice(ring.gaps?.length ?? 0);
  const gap = later.find(({ from }) => parseTimestamp(from) - MAX_CLOCK_SKEW_MS <= recordedAtMs);
  if (gap === undefined) return recordedAtMs;
  return Math.max(recordedAtMs, parseTimestamp(gap.until), coveredUntilMs(newest.ring, version));
}

interface UnderRing {
  readonly predicate: { readonly recordedAt: string };
  readonly ring: TrustedKeyRing;
}

/** Says so if one of these verified statements was made under a key ring that had expired. */
export function lateRenewalInWords(
  statements: readonly UnderRing[],
  newest: TrustedKeyRing,
): string | null {
  const late = statements.find(
    ({ predicate, ring }) => predicate.recordedAt >= ring.document.expires,
  );
  if (late === undefined) return null;
  const { version, expires } = late.ring.document;
  const renewed = newest.at(version + 1)?.document.issuedAt ?? '';
  return `key ring version ${version} expired at ${expires} and was renewed late, at ${renewed}: the root covers the time in between`;
}

/** What every reader of these statements is told. */
export function continuityNotes(
  statements: readonly UnderRing[],
  newest: TrustedKeyRing,
): string[] {
  const late = lateRenewalInWords(statements, newest);
  return [
    ...(newest.document.gaps ?? []).map((gap) => `Missing entries: ${gapInWords(gap)}.`),
    ...(late === null ? [] : [`Late renewal: ${late}.`]),
  ];
}

/** One sentence for readers. */
export function gapInWords(gap: LogGap): string {
  const { kept, lost, from, until, records } = gap;
  const seen = isOfUnknownSize(gap)
    ? 'together with a witness, so it is not known how far it had grown'
    : `when witnesses had seen ${lost.size}`;
  const count = records.length === 1 ? '1 incident record' : `${records.length} incident records`;
  const named = records.length === 0 ? '' : `, among them ${count}`;
  return (
    `the log was restored from a backup of ${kept.size} entries ${seen}: ` +
    `entries from ${from} to ${until} may be missing${named}`
  );
}
