/** A time in which an outage would not have been notified, or not recorded. */
import type { Span } from '@trustmonitor/evidence';
import { formatTimestamp, formatDuration, type Timestamp } from '@trustmonitor/protocol';
import { RESTORED } from '../../platform/store/restored.ts';
import type { MessageKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import { formatUtc, linksTo } from '../story-facts.ts';

export const GAP = 'monitoring.gap';

export const RESTARTED_IN_MEMORY =
  'the database was unavailable, and checks and alerts went on from memory only until the coordinator stopped';

const MAX_NAMED = 5;
const MAX_LISTED = 200;

/** An outage that agents saw while they were cut off. */
export interface FoundOutage {
  readonly monitor: string;
  readonly name: string;
  readonly verdict: 'down' | 'partial';
  /** Those that checked its monitor in the gap. */
  readonly regions?: readonly string[];
  readonly since: Timestamp;
  /** Null if it outlasted the gap. */
  readonly until: Timestamp | null;
  /** Its checks broke off at `until`, so it may have lasted longer. */
  readonly isEndUnseen?: boolean;
  /** It has an alert of its own. */
  readonly isAlerted: boolean;
  /** The end of that alert was notified with other times. */
  readonly isCorrection?: boolean;
  readonly isPlanned: boolean;
  /** Otherwise too few checks failed for an incident. */
  readonly isConfirmed: boolean;
}

/** How many monitors there are, and how many of them were measured throughout the gap. */
export type Coverage = Readonly<Record<'monitors' | 'measured', number>>;

interface Findings {
  /** The summary without them. */
  readonly gap: string;
  readonly outages: readonly FoundOutage[];
  /** Also those that are not listed. */
  readonly count: number;
  readonly isComplete: boolean;
}

export interface GapMessage {
  readonly type: typeof GAP;
  /** The end of the gap. */
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly summary: string;
  readonly reason: string | null;
  /** An alert has said so while it lasted, or it was too short for one. So this pages nobody, even if no other channel can carry it. */
  readonly wasAnnounced?: true;
  /** Present if agents went on checking. */
  readonly findings?: Findings;
  readonly links: { readonly notices: string; readonly runbook: string };
}

export interface GapEnd {
  readonly nowMs: number;
  /** A shorter time without watching is not notified. */
  readonly gapMs: number;
  /** When checks and alerts went on without the database, in order. */
  readonly inMemory: readonly Span[];
  readonly apiUrl: string;
}

export function writeGap(sinceMs: number, reason: string | null, now: GapEnd): GapMessage {
  const [since, at] = [formatTimestamp(sinceMs), formatTimestamp(now.nowMs)];
  const why = reason === null ? '' : `: ${reason}`;
  const whole = describeSpan({ fromMs: sinceMs, toMs: now.nowMs });
  const watched = now.inMemory.filter(({ toMs }) => toMs > sinceMs);
  const blind = [...watched.map(({ fromMs }) => fromMs), now.nowMs]
    .map((toMs, i) => ({ fromMs: watched[i - 1]?.toMs ?? sinceMs, toMs }))
    .filter(({ fromMs, toMs }) => toMs - fromMs > now.gapMs);
  const unrecorded = `Not recording ${whole}${why}. Checks and alerts went on from memory, except for heartbeats`;
  const unwatched =
    blind.length === 0 ? '' : `. Not watching ${blind.map(describeSpan).join(' and ')}`;
  // Nobody knows for how much of that time monitoring went on.
  const lead = reason === RESTORED || reason === RESTARTED_IN_MEMORY ? 'No record' : 'Not watching';
  return {
    type: GAP,
    at,
    since,
    summary: watched.length === 0 ? `${lead} ${whole}${why}` : unrecorded + unwatched,
    reason,
    links: { notices: pagesOf(now.apiUrl).overview, runbook: runbookUrl(now.apiUrl, GAP) },
  };
}

/** For a gap that has no message otherwise: a short one, or that of a site. */
export function writeCutOff(
  span: Span,
  nowMs: number,
  apiUrl: string,
  outages: readonly Pick<FoundOutage, 'regions'>[],
): GapMessage {
  // Every team gets this sentence, so it names no region that only another's monitors use.
  const lists = outages.flatMap(({ regions }) => (regions === undefined ? [] : [regions]));
  const shared = (lists[0] ?? []).filter((region) => lists.every((one) => one.includes(region)));
  const where = shared.length === 0 ? '' : ` in ${shared.join(', ')}`;
  const usual = writeGap(span.fromMs, null, { nowMs, apiUrl, gapMs: 0, inMemory: [] });
  return {
    ...usual,
    summary: `No contact with agents${where} ${describeSpan(span)}`,
    wasAnnounced: true,
  };
}

/** One that goes on counts as the longest. */
const lengthMs = ({ since, until }: FoundOutage): number =>
  (until === null ? Number.MAX_SAFE_INTEGER : Date.parse(until)) - Date.parse(since);

/** What had no alert comes first, and of that the confirmed outages. Corrections follow. */
const rank = ({ isPlanned, isConfirmed, isAlerted, isCorrection }: FoundOutage): number =>
  isPlanned ? 4 : isCorrection === true ? 2 : isAlerted ? 3 : Number(!isConfirmed);

export function withFindings(
  message: GapMessage,
  all: readonly FoundOutage[],
  isComplete: boolean,
  coverage?: Coverage,
): GapMessage {
  const gap = message.findings?.gap ?? message.summary;
  const outages = all
    .toSorted((a, b) => rank(a) - rank(b) || lengthMs(b) - lengthMs(a))
    .slice(0, MAX_LISTED);
  const more = all.length > MAX_NAMED ? [`and ${all.length - MAX_NAMED} more`] : [];
  const named = [...outages.slice(0, MAX_NAMED).map(describeOutage), ...more].join('; ');
  const found =
    all.length === 0 ? ', and found no outage in the time that they measured' : `: ${named}`;
  const { monitors = 0, measured = 0 } = coverage ?? {};
  const lacking =
    measured < monitors
      ? `. Monitors with time that is not measured: ${monitors - measured} of ${monitors}`
      : '';
  const summary = `${gap}. Agents went on checking${found}${isComplete ? lacking : '. More results are still being counted'}`;
  return { ...message, summary, findings: { gap, outages, count: all.length, isComplete } };
}

/** Leaves out the outages of other teams. */
export function fitFindings(message: GapMessage, sees: (monitor: string) => boolean): GapMessage {
  const { findings, ...plain } = message;
  if (findings === undefined) return message;
  const own = findings.outages.filter(({ monitor }) => sees(monitor));
  // That is no all-clear: their monitors may not have been measured.
  if (own.length === 0) return { ...plain, summary: findings.gap };
  return withFindings(message, own, findings.isComplete);
}

function describeOutage({
  name,
  verdict,
  since,
  until,
  isPlanned,
  isConfirmed,
  isEndUnseen,
  isCorrection,
}: FoundOutage): string {
  const when =
    until === null
      ? `from ${formatUtc(since)} until after the gap`
      : describeSpan({ fromMs: Date.parse(since), toMs: Date.parse(until) });
  return `${name} was ${verdict === 'down' ? 'down' : 'partly down'} ${when}${isEndUnseen === true ? ' or longer' : ''}${isConfirmed ? '' : ', unconfirmed'}${isPlanned ? ', in maintenance' : ''}${isCorrection === true ? ', which corrects the times in its alert' : ''}`;
}

function describeSpan({ fromMs, toMs }: Span): string {
  const length = formatDuration(Math.round((toMs - fromMs) / 1_000) * 1_000);
  return `from ${formatUtc(formatTimestamp(fromMs))} to ${formatUtc(formatTimestamp(toMs))} (${length})`;
}

export const MONITORING_GAP: MessageKind<GapMessage> = {
  types: { [GAP]: 'not watched' },
  describe: ({ at, links }) => ({
    isQuiet: true,
    lead: 'Monitoring works again.',
    links: linksTo({ Runbook: links.runbook }),
    severity: 'warning',
    alert: 'pulse',
    keys: [GAP],
    since: at,
  }),
};
