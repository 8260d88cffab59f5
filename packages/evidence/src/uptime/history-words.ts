/** Says how a report's monitor was checked, and what changed in its period. */
import {
  formatSpan,
  isPush,
  type UptimeDrain,
  type UptimePredicate,
  type UptimeRevision,
  type UptimeRule,
} from '@trustmonitor/protocol';

export interface HistoryEvent {
  readonly at: string;
  readonly kind: 'start' | 'edit' | 'pause' | 'deletion' | 'drain' | 'maintenance window';
  readonly words: string;
}

/** Everything that changed how the monitor was checked or counted, oldest first. */
export function historyOf(predicate: UptimePredicate): HistoryEvent[] {
  const { history, maintenance, from } = predicate;
  const revisions = history?.revisions ?? [];
  const windows = maintenance.map(({ window, startsAt, endsAt, excludedFrom }): HistoryEvent => {
    const effect = excludedFrom === null ? 'counted' : `excluded from ${timeInWords(excludedFrom)}`;
    // The part of a shared window that names one client has no id of its own.
    const name = window === 'maintenance' ? window : `maintenance ${window}`;
    const words = `${name}, until ${timeInWords(endsAt)}; ${effect}`;
    return { at: startsAt, kind: 'maintenance window', words };
  });
  return [
    ...revisions.flatMap((one, i) => revisionEvents(one, revisions[i - 1], from)),
    ...(history?.drains ?? []).map(drainEvent),
    ...windows,
  ].sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

function revisionEvents(
  one: UptimeRevision,
  before: UptimeRevision | undefined,
  from: string,
): HistoryEvent[] {
  const { revision, since, enabled, deletedAt, rule } = one;
  const source = rule === null ? " (the operator's word: no logged rule dates it)" : '';
  const events: HistoryEvent[] = [];
  if (before === undefined) {
    const state = `${since > from ? 'created with ' : ''}${ruleInWords(one)}`;
    const words = `${state}${enabled ? '' : '; paused'}${source}`;
    events.push({ at: since > from ? since : from, kind: 'start', words });
  } else {
    const words = `revision ${revision}: ${differences(before, one).join('; ')}${source}`;
    events.push({ at: since, kind: before.enabled && !enabled ? 'pause' : 'edit', words });
  }
  if (deletedAt !== null)
    events.push({ at: deletedAt, kind: 'deletion', words: 'monitor deleted' });
  return events;
}

function differences(before: UptimeRevision, after: UptimeRevision): string[] {
  const was = new Map(termsOf(before));
  const found = [
    ...(before.deletedAt === null ? [] : ['created again']),
    ...(before.enabled === after.enabled ? [] : [after.enabled ? 'resumed' : 'paused']),
    ...termsOf(after)
      .filter(([name, value]) => was.get(name) !== value)
      .map(([name, value]) => `${name} changed from ${was.get(name)} to ${value}`),
    // From the digests, whatever the operator's words say.
    ...(before.check === after.check ? [] : [`another check (${short(after.check)})`]),
    ...after.changes,
  ];
  return found.length === 0 ? ['no change to how it is checked'] : found;
}

const termsOf = ({ intervalMs, regions, policy }: UptimeRule): [string, string][] => [
  ['interval', formatSpan(intervalMs)],
  ['regions', regions.join(' ')],
  ['quorum', policy.quorum],
  ['checks to confirm', String(policy.confirmRounds)],
  ['time to confirm', formatSpan(policy.confirmAfterMs)],
  ['checks to recover', String(policy.recoverRounds)],
  ['incidents for partial outages', policy.partialOpens ? 'on' : 'off'],
];

/** A heartbeat or a composite, whose interval and quorum decide nothing. */
const isOnServer = (regions: readonly string[]): boolean =>
  regions.every((region) => isPush({ region }));

export function ruleInWords({ revision, intervalMs, regions, policy, check }: UptimeRule): string {
  if (isOnServer(regions))
    return `revision ${revision}: judged by the operator's server, check ${short(check)}`;
  const where = regions.includes('*') ? 'all regions' : regions.join(', ');
  return `revision ${revision}: every ${formatSpan(intervalMs)} from ${where}, quorum ${policy.quorum}, check ${short(check)}`;
}

function drainEvent({ kind, name, from, to }: UptimeDrain): HistoryEvent {
  const words = `${kind} ${name} drained until ${to === null ? 'after the period' : timeInWords(to)}`;
  return { at: from, kind: 'drain', words };
}

/** How often the monitor was checked, and was meant to be. */
export function intervalsInWords({ rounds, history, to }: UptimePredicate): string {
  const since = history?.revisions[0]?.since ?? '';
  if (rounds === 0 && since >= to)
    return `never: the monitor was created later, at ${timeInWords(since)}`;
  const count = `${rounds.toLocaleString('en')} ${rounds === 1 ? 'time' : 'times'}`;
  const intervals = (history?.revisions ?? []).flatMap((one) =>
    one.enabled && !isOnServer(one.regions) ? one.intervalMs : [],
  );
  if (intervals.length === 0) return count;
  const [shortest, longest] = [Math.min(...intervals), Math.max(...intervals)];
  return shortest === longest
    ? `${count}, at an interval of ${formatSpan(longest)}`
    : `${count}, at intervals from ${formatSpan(shortest)} to ${formatSpan(longest)}`;
}

/** Counts the events of `historyOf`, and names those that decide what an outage is. */
export function changesInWords(predicate: UptimePredicate): string {
  const { history } = predicate;
  if (history === undefined) return 'this older report does not list edits, pauses or drains';
  const kinds = historyOf(predicate).flatMap(({ kind }) => (kind === 'start' ? [] : kind));
  const counts = [...new Set(kinds)].map((kind) => {
    const { length } = kinds.filter((one) => one === kind);
    return `${length} ${kind}${length === 1 ? '' : 's'}`;
  });
  const changed = (['check', 'intervalMs', 'policy', 'regions'] as const)
    .filter((field) => new Set(history.revisions.map((one) => JSON.stringify(one[field]))).size > 1)
    .map((field) => NAMES[field]);
  const warning = changed.length === 0 ? '' : `; changed in this period: ${changed.join(', ')}`;
  return counts.length === 0 ? 'none' : counts.join(', ') + warning;
}

const NAMES = {
  check: 'the check',
  intervalMs: 'the interval',
  policy: 'the quorum rule',
  regions: 'the regions',
};

const short = (digest: string): string => digest.slice(0, 12);
export const timeInWords = (at: string): string => `${at.slice(0, 10)} ${at.slice(11, 19)} UTC`;
