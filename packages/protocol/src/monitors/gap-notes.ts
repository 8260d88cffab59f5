/** What an `amend` record says about a gap. Verifiers that know no such notes print the reason as it is. */
import { isPush } from '../regions/push.ts';
import {
  MAX_AMENDMENT_LENGTH,
  type IncidentPredicate,
} from '../evidence-schemas/incident-record.ts';

export type GapNote =
  /** Agents that were cut off may have results that move an end of the outage. */
  | { readonly kind: 'awaited' }
  /** They had, so this chain ends, and one with their votes follows under the same id. */
  | { readonly kind: 'replaced' }
  /** In that chain: the former one was closed at this time, by a person or with its monitor, after the outage had ended. */
  | { readonly kind: 'closed'; readonly at: string; readonly reason: string }
  /** They had, but cannot be signed into this chain, as for a composite. `to` is null unless its end has moved. */
  | { readonly kind: 'restated'; readonly from: string; readonly to: string | null }
  /** No check saw this much of the outage, between the start of the first such time and the end of the last. */
  | {
      readonly kind: 'unobserved';
      readonly totalMs: number;
      readonly from: string;
      readonly to: string;
    };

const AWAITED =
  'results to come: agents were cut off, and their results may change when this outage began or ended';
const REPLACED =
  'replaced: results of agents that were cut off change when this outage began or ended, so its records begin again';
const TIME = String.raw`(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)`;
const RESTATED = 'restated: by results from a gap, the outage began at ';
const RESTATED_PATTERN = new RegExp(`^${RESTATED}${TIME}(?: and ended at ${TIME})?$`);
const CLOSED = 'closed before its recovery was known, at ';
const CLOSED_PATTERN = new RegExp(`^${CLOSED}${TIME}: (.*)$`, 's');
const UNOBSERVED = 'not observed, and no part of its length: ';
const UNOBSERVED_PATTERN = new RegExp(`^${UNOBSERVED}(\\d{1,15}) ms between ${TIME} and ${TIME}$`);

/** The `amendment.reason` of its record. */
export function formatGapNote(note: GapNote): string {
  if (note.kind === 'closed') return shorten(`${CLOSED}${note.at}: ${note.reason}`);
  if (note.kind === 'unobserved')
    return `${UNOBSERVED}${note.totalMs} ms between ${note.from} and ${note.to}`;
  if (note.kind !== 'restated') return note.kind === 'awaited' ? AWAITED : REPLACED;
  return `${RESTATED}${note.from}${note.to === null ? '' : ` and ended at ${note.to}`}`;
}

/** The replaced chain stays in the log with the whole reason. */
function shorten(reason: string): string {
  if (reason.length <= MAX_AMENDMENT_LENGTH) return reason;
  return `${reason.slice(0, MAX_AMENDMENT_LENGTH - 1).replace(/\p{Surrogate}$/u, '')}…`;
}

/** Null for any other record. Where agents have voted, only an earlier start can be restated. */
export function readGapNote(predicate: IncidentPredicate): GapNote | null {
  const { amendment, members, openedAt } = predicate;
  const reason = amendment?.reason ?? '';
  if (reason === AWAITED) return { kind: 'awaited' };
  if (reason === REPLACED) return { kind: 'replaced' };
  const [, at, given = ''] = CLOSED_PATTERN.exec(reason) ?? [];
  if (at !== undefined) return { kind: 'closed', at, reason: given };
  const [, from, to = null] = RESTATED_PATTERN.exec(reason) ?? [];
  if (from === undefined) return readUnobserved(predicate);
  if (!members.every(isPush) && (to !== null || from > openedAt)) return null;
  return Date.parse(from) <= Date.parse(to ?? from) ? { kind: 'restated', from, to } : null;
}

/** The record that closes an incident has a person's words, whatever they say. */
function readUnobserved({ amendment, resolvedAt, recordedAt }: IncidentPredicate): GapNote | null {
  const [, total, from, to] = UNOBSERVED_PATTERN.exec(amendment?.reason ?? '') ?? [];
  if (from === undefined || to === undefined || resolvedAt === recordedAt) return null;
  const totalMs = Number(total);
  const fits = totalMs <= Date.parse(to) - Date.parse(from);
  return fits ? { kind: 'unobserved', totalMs, from, to } : null;
}

/** The last restatement among an incident's records, which are oldest first. */
export function findRestatement(
  steps: readonly IncidentPredicate[],
): Extract<GapNote, { kind: 'restated' }> | undefined {
  return steps.map(readGapNote).findLast((note) => note?.kind === 'restated');
}

/** The last note of unobserved time, which replaces earlier ones. */
export function findUnobservedNote(
  steps: readonly IncidentPredicate[],
): Extract<GapNote, { kind: 'unobserved' }> | undefined {
  return steps.map(readGapNote).findLast((note) => note?.kind === 'unobserved');
}

/** For an amendment's reason. No person writes a note about a gap. */
export const labelAmendment = (predicate: IncidentPredicate): string =>
  readGapNote(predicate) === null ? 'By hand' : 'Note';
