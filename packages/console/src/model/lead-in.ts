/** Selects the rounds shown for an incident: those during it, and those that led to it. */
import type { IncidentDetail, RoundResource } from '@trustmonitor/protocol';
import type { ReadRecord } from './statement.ts';

type About = Pick<IncidentDetail, 'monitor' | 'openedAt' | 'resolvedAt'>;

/** Lists of rounds, each of one page of `most`. */
export const roundsQuery = {
  /** Those just before the first that the opening rests on; null where no record says which. */
  before(monitor: string, records: readonly ReadRecord[], most: number): string | null {
    const first = firstRoundAt(records);
    return first === null ? null : listOf(monitor, most, { to: first });
  },

  /** The newest from that round on, as long as the incident lasted. */
  during({ monitor, openedAt, resolvedAt }: About, records: readonly ReadRecord[], most: number) {
    const from = firstRoundAt(records) ?? openedAt;
    // The round that ended it opened before it was resolved; `to` leaves out the time that it names.
    const to = resolvedAt === null ? null : new Date(Date.parse(resolvedAt) + 1).toISOString();
    return listOf(monitor, most, to === null ? { from } : { from, to });
  },
} as const;

function listOf(monitor: string, most: number, span: { from?: string; to?: string }): string {
  const query = new URLSearchParams({ ...span, limit: String(most) });
  return `/v1/monitors/${encodeURIComponent(monitor)}/rounds?${query.toString()}`;
}

const firstRoundAt = ([opening]: readonly ReadRecord[]): string | null =>
  opening?.predicate.rounds[0]?.openedAt ?? null;

/**
 * The unbroken run of rounds with a down vote that precedes the opening's rounds, oldest first, among
 * the `most` latest. (A record names only the confirming rounds.) Empty if the run starts even
 * earlier: then the failure long predates the incident.
 */
export function leadInOf(before: readonly RoundResource[], most: number): RoundResource[] {
  const newestFirst = before.toSorted((a, b) => b.openedAt.localeCompare(a.openedAt));
  const failed = ({ verdict, votes }: RoundResource): boolean =>
    verdict !== 'up' && votes.some(({ vote }) => vote === 'down');
  const end = newestFirst.findIndex((round) => !failed(round));
  if (end === -1 && newestFirst.length >= most) return [];
  return newestFirst.slice(0, end === -1 ? undefined : end).toReversed();
}
