/** Summarises a verified bundle for readers: what happened, when, and which regions saw it. */
import {
  formatSpan,
  isPush,
  type Bundle,
  type IncidentPredicate,
  type Result,
  type Vote,
} from '@trustmonitor/protocol';
import { statementsOf } from './build.ts';

export interface Story {
  /** `https://shop.example was down for 2 min 30 s on 18 December 2026, confirmed from 3 regions`. */
  readonly headline: string;
  readonly target: string;
  readonly openedAtMs: number;
  /** Null for an incident that had not ended when the newest record was made. */
  readonly resolvedAtMs: number | null;
  /** When the newest record was made. */
  readonly recordedAtMs: number;
  /** Sorted by name. */
  readonly regions: readonly Witnessing[];
  readonly steps: readonly Step[];
}

export interface Witnessing {
  readonly region: string;
  readonly group: string;
  readonly votes: readonly { readonly atMs: number; readonly vote: Vote }[];
  /** Its result in the confirming round; null if it did not respond. */
  readonly seen: string | null;
}

export interface Step {
  readonly atMs: number;
  readonly words: string;
}

export function storyOf(bundle: Bundle): Story {
  const records = statementsOf([...bundle.chain, bundle.incident]);
  const steps = records.map(({ predicate }) => predicate);
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || last === undefined) throw new Error('a bundle has a record');
  const target = records.at(-1)?.subject[0]?.name ?? last.monitor;
  return {
    headline: headlineOf(target, first, last, steps),
    target,
    openedAtMs: Date.parse(last.openedAt),
    resolvedAtMs: last.resolvedAt === null ? null : Date.parse(last.resolvedAt),
    recordedAtMs: Date.parse(last.recordedAt),
    regions: regionsOf(steps, first, bundle),
    steps: steps.map(stepOf),
  };
}

function headlineOf(
  target: string,
  first: IncidentPredicate,
  { openedAt, resolvedAt }: IncidentPredicate,
  steps: readonly IncidentPredicate[],
): string {
  const wasDown = steps.some(({ verdict }) => verdict === 'down');
  const state = wasDown ? 'down' : 'unreachable from some regions';
  const time =
    resolvedAt === null
      ? `has been ${state} since ${timeOf(openedAt)} UTC on ${dayOf(openedAt)}`
      : `was ${state} for ${formatSpan(lasted(openedAt, resolvedAt))} on ${dayOf(openedAt)}`;
  return `${target} ${time}, ${confirmationOf(first)}`;
}

/** At least a second, so that no outage reads as `0 s`. */
function lasted(openedAt: string, resolvedAt: string): number {
  return Math.max(1_000, Date.parse(resolvedAt) - Date.parse(openedAt));
}

function confirmationOf(first: IncidentPredicate): string {
  if (first.members.every(isPush)) {
    return 'according to the coordinator that receives its heartbeats';
  }
  const { down, members } = countOf(first);
  return `confirmed from ${down === members ? regions(down) : `${down} of ${regions(members)}`}`;
}

const regions = (count: number): string => `${count} ${count === 1 ? 'region' : 'regions'}`;

/** Counts the deciding round. */
function countOf({ rounds, votes, members }: IncidentPredicate): { down: number; members: number } {
  const last = rounds.at(-1)?.round;
  const down = votes.filter(({ round, vote }) => round === last && vote === 'down');
  return { down: new Set(down.map(({ region }) => region)).size, members: members.length };
}

function stepOf(predicate: IncidentPredicate): Step {
  const { step, verdict, recordedAt, resolvedAt, amendment } = predicate;
  const { down, members } = countOf(predicate);
  const count = `${down} of ${regions(members)}`;
  const words = {
    open: `Confirmed ${verdict}: ${count} could not use it`,
    update: `Now ${verdict}: ${count} could not use it`,
    resolve: 'Confirmed up again',
    amend: resolvedAt === null ? 'Noted manually' : 'Resolved manually',
  }[step];
  return {
    atMs: Date.parse(recordedAt),
    words: amendment === undefined ? words : `${words}: ${amendment.reason}`,
  };
}

function regionsOf(
  steps: readonly IncidentPredicate[],
  first: IncidentPredicate,
  bundle: Bundle,
): Witnessing[] {
  const rounds = new Map(
    steps.flatMap((step) =>
      step.rounds.map(({ round, openedAt }) => [round, Date.parse(openedAt)]),
    ),
  );
  const votes = steps.flatMap((step) => step.votes);
  const members = new Map(
    steps.flatMap((step) => step.members.map(({ region, group }) => [region, group])),
  );
  const seen = seenIn(first.rounds.at(-1)?.round ?? '', bundle);
  return [...members]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([region, group]) => ({
      region,
      group,
      votes: votes
        .filter((one) => one.region === region)
        .map(({ round, vote }) => ({ atMs: rounds.get(round) ?? 0, vote })),
      seen: seen.get(region) ?? null,
    }));
}

/** By region. The verifier has already validated the leaves. */
function seenIn(round: string, { votes }: Bundle): Map<string, string> {
  const results = votes.map(({ leaf }) => JSON.parse(leaf) as Result);
  return new Map(
    results.filter((one) => one.round === round).map((one) => [one.region, seenBy(one)]),
  );
}

function seenBy({ failure, response, durationMs }: Result): string {
  if (failure !== null) return failure.detail;
  const status = response?.status ?? null;
  return `${status === null ? 'answered' : `answered ${status}`} in ${durationMs} ms`;
}

export const dayOf = (at: string | number): string =>
  new Date(at).toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' });
export const timeOf = (at: string | number): string =>
  new Date(at).toLocaleTimeString('en-GB', { timeStyle: 'medium', timeZone: 'UTC' });
