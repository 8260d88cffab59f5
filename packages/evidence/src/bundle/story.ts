/** Summarises a verified bundle for readers: what happened, when, and which regions saw it. */
import {
  decodeType,
  targetOf,
  type IncidentEvidence,
  type IncidentPredicate,
  type IncidentStatement,
  type Result,
  findRestatement,
  findUnobservedNote,
  readGapNote,
  type Correction,
} from '@trustmonitor/protocol';
import { checkDigest } from '../digest.ts';
import { boundIncident, type BoundedIncident } from '../uptime/bounds.ts';
import { periodIn, startOf } from '../uptime/least-downtime.ts';
import type { Span } from '../uptime/spans.ts';
import { sumUnobserved, type Unobserved } from '../uptime/unobserved.ts';
import { statementsOf } from './build.ts';
import { phasesOf, withUnobserved, type Phase } from './phases.ts';
import { answersOf, regionsOf, type Answer, type Witnessing } from './sightings.ts';
import { confirmationOf, dayOf, describeStep, whatHappened } from './story-words.ts';
import { listCorrections } from '../uptime/corrections.ts';

export interface Story {
  /** `https://shop.example was down for 2 min 30 s on 18 December 2026, confirmed from 3 regions`. */
  readonly headline: string;
  /** Its middle, without the date of an incident that is over: `was down for 2 min 30 s`. */
  readonly happened: string;
  /** Its end: `confirmed from 3 regions`. */
  readonly confirmation: string;
  readonly incident: string;
  readonly monitor: string;
  /** What failed. */
  readonly target: string;
  /** What was checked at the end, if an edit has made that something else. */
  readonly laterTarget: string | null;
  /** The first failed check and the first good one, as reports count them. Durations lie between these. */
  readonly beganAtMs: number;
  readonly endedAtMs: number | null;
  /** Checks ended it, and no pause or person. */
  readonly isSeenUp: boolean;
  /** When it was confirmed. */
  readonly openedAtMs: number;
  /** Null for an incident that had not ended when the newest record was made. */
  readonly resolvedAtMs: number | null;
  /** When the newest record was made. */
  readonly recordedAtMs: number;
  /** Sorted by name. */
  readonly regions: readonly Witnessing[];
  readonly steps: readonly Step[];
  readonly phases: readonly Phase[];
  /** The operator's word on when no check saw the target. Durations leave that out. */
  readonly unobserved: Unobserved | null;
  /** Some of the records' times rest on the operator's word. Those above are the bounded ones. */
  readonly isMoved: boolean;
  /** Agents had been cut off when it was signed, and their results may move its ends. */
  readonly awaitsResults: boolean;
  /** Its records were signed again with such results, so a newer file has other times. */
  readonly isReplaced: boolean;
  /** Of a composite: the operator has dated it by its members' results from a gap. */
  readonly isRestated: boolean;
  /** Of any other monitor: an earlier start in a gap, which the operator states and no vote here proves. */
  readonly statedStartMs: number | null;
  /** The operator's word, oldest first. */
  readonly corrections: readonly Correction[];
}

export interface Step {
  readonly atMs: number;
  /** Its first check, from which its verdict counts. */
  readonly sinceMs: number;
  readonly words: string;
  readonly verdict: IncidentPredicate['verdict'];
  /** Written by a person, without votes. */
  readonly isManual: boolean;
  /** When each round that decided it opened. */
  readonly checksAtMs: readonly number[];
  /** What each region that was asked said in the last of them; null if it did not respond. */
  readonly answers: readonly Answer[];
}

/**
 * `bounded` is from the bundle's verification. Without it, only the votes bound the times, and no witness. `listed` are
 * the unobserved times of the report that has the incident, and count where its records have no note of their own.
 */
export function storyOf(
  bundle: IncidentEvidence,
  bounded?: BoundedIncident,
  listed: readonly Span[] = [],
): Story {
  const records = statementsOf([...bundle.chain, bundle.incident]);
  const results = bundle.votes.map(({ leaf }) => JSON.parse(leaf) as Result);
  const { steps, doubts } = bounded ?? boundByVotes(records, results, bundle);
  const [first, last] = [steps[0], steps.at(-1) ?? steps[0]];
  const { target, laterTarget } = findTargets(records, bundle);
  const isMoved = doubts.length > 0;
  let latestMs = 0;
  const told = steps.map((predicate, i) => {
    const step = stepOf(predicate, steps[i - 1], results);
    // Where a time is in doubt, only the bounded confirmations count.
    const startsMs = isMoved ? [] : predicate.rounds.map(startOf);
    // The network's clock may have been set back between two steps.
    const sinceMs = Math.max(latestMs, Math.min(step.atMs, ...startsMs));
    latestMs = Math.max(latestMs, step.atMs);
    return { ...step, atMs: latestMs, sinceMs };
  });
  const stated = findRestatement(steps);
  const restated = bundle.definitions.every((one) => decodeType(one) === 'composite')
    ? stated
    : undefined;
  const restatedEndMs = typeof restated?.to === 'string' ? Date.parse(restated.to) : undefined;
  const beganAtMs = restated ? Date.parse(restated.from) : (told[0]?.sinceMs ?? 0);
  const endedAtMs =
    restatedEndMs ??
    told[steps.findIndex(({ resolvedAt }) => resolvedAt !== null)]?.sinceMs ??
    null;
  const whole = { fromMs: beganAtMs, toMs: endedAtMs ?? Date.parse(last.recordedAt) };
  const unobserved = findUnobserved(steps, listed, whole);
  const changes = told.map((step, i) => (i === 0 ? { ...step, sinceMs: beganAtMs } : step));
  const phases = withUnobserved(phasesOf(changes, whole.toMs), unobserved);
  const happened = whatHappened(phases, last, isMoved, restatedEndMs !== undefined);
  const notes = new Set(steps.map((step) => readGapNote(step)?.kind));
  const day = last.resolvedAt === null ? '' : ` on ${dayOf(beganAtMs)}`;
  const confirmation = confirmationOf(
    steps.find(({ verdict }) => verdict === 'down') ?? first,
    results,
  );
  return {
    headline: `${target} ${happened}${day}, ${confirmation}`,
    happened,
    confirmation,
    incident: last.incident,
    monitor: last.monitor,
    target,
    laterTarget,
    beganAtMs,
    endedAtMs,
    isSeenUp: restatedEndMs !== undefined || steps.some(({ step }) => step === 'resolve'),
    openedAtMs: Date.parse(last.openedAt),
    resolvedAtMs: restatedEndMs ?? (last.resolvedAt === null ? null : Date.parse(last.resolvedAt)),
    recordedAtMs: Date.parse(last.recordedAt),
    regions: regionsOf(steps, first, results),
    steps: told,
    phases,
    unobserved,
    isMoved,
    // Only those results let a recovery be signed.
    awaitsResults:
      notes.has('awaited') && stated === undefined && steps.every(({ step }) => step !== 'resolve'),
    isReplaced: notes.has('replaced'),
    isRestated: restated !== undefined,
    statedStartMs: stated === undefined || restated !== undefined ? null : Date.parse(stated.from),
    corrections: listCorrections(steps),
  };
}

function findUnobserved(
  steps: readonly IncidentPredicate[],
  listed: readonly Span[],
  outage: Span,
): Unobserved | null {
  const note = findUnobservedNote(steps);
  if (note === undefined) return sumUnobserved(listed, outage);
  return note.totalMs === 0 ? null : { ...periodIn(note), totalMs: note.totalMs };
}

/** An edit during the incident may point the check at an address that never failed. */
function findTargets(
  records: readonly IncidentStatement[],
  { definitions }: IncidentEvidence,
): Pick<Story, 'target' | 'laterTarget'> {
  const checks = new Map(definitions.map((one) => [checkDigest(one), targetOf(one)]));
  const name = ({ subject: [subject], predicate }: IncidentStatement): string =>
    checks.get(subject?.digest.sha256 ?? '') ?? subject?.name ?? predicate.monitor;
  const failed = records
    .filter(({ predicate: { step } }) => step === 'open' || step === 'update')
    .map(name);
  const last = records.map(name).at(-1) ?? null;
  return {
    target: [...new Set(failed)].join(' and then '),
    laterTarget: last === failed.at(-1) ? null : last,
  };
}

function boundByVotes(
  records: readonly IncidentStatement[],
  results: readonly Result[],
  { definitions }: IncidentEvidence,
): BoundedIncident {
  const timeouts = new Map(definitions.map((one) => [checkDigest(one), one.timeoutMs]));
  const [first, ...later] = records.map(({ subject, predicate }) => ({
    predicate,
    results,
    timeoutMs: timeouts.get(subject[0]?.digest.sha256 ?? '') ?? 0,
  }));
  if (first === undefined) throw new Error('a bundle has a record');
  return boundIncident([first, ...later], null);
}

function stepOf(
  predicate: IncidentPredicate,
  before: IncidentPredicate | undefined,
  results: readonly Result[],
): Omit<Step, 'sinceMs'> {
  const { step, verdict, recordedAt, resolvedAt, rounds } = predicate;
  const endedAt = before?.resolvedAt === null ? resolvedAt : null;
  return {
    atMs: Date.parse(endedAt ?? rounds.at(-1)?.closedAt ?? recordedAt),
    words: describeStep(predicate, endedAt !== null, results),
    verdict,
    isManual: step === 'amend',
    checksAtMs: rounds.map((round) => Date.parse(round.openedAt)),
    answers: answersOf(predicate, results),
  };
}
