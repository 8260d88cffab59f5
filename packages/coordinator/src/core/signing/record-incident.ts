/** Turns each confirmed step of an incident (open, update, resolve) into its row, its signed record and its alert. */
import type { Signer } from '@trustmonitor/evidence';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  insertIncidents,
  resolveIncidents,
  updateAffected,
  updateIncident,
  updateReason,
  type IncidentSummary,
} from '../../platform/store/incidents.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { selectBatches } from '../../platform/store/batches.ts';
import { selectResults, type JournalIndex } from '../../platform/store/rounds/index.ts';
import { selectInterrupted } from '../../platform/store/unobserved-table.ts';
import type { MonitorEffect, IncidentEffect } from '../rounds/effects.ts';
import type { LateNews } from '../rounds/late-news.ts';
import { signAwaited } from './awaited-results.ts';
import { extendChains, selectChains, type Link } from './record-chain-table.ts';
import { buildSignedRecord, type RecordInput, type RingReference } from './sign-record.ts';
import { hasRoomForUpdate } from './record-limits.ts';
import { noteUnobserved } from './unobserved-note.ts';

type IncidentStep = MonitorEffect<IncidentEffect>;

/** With the counted results of its rounds, and their batches. */
export type ProvenStep = Pick<RecordInput, 'step' | 'results' | 'batches'>;

export interface SummarisedStep extends IncidentStep {
  readonly summary: IncidentSummary;
}

/** Puts incidents into words. It works in the commit's transaction, so that no alert can be lost. */
export interface Announcer {
  summarise(
    tx: Queryable,
    steps: readonly ProvenStep[],
    journalIndex?: JournalIndex,
  ): Promise<SummarisedStep[]>;
  queueAlerts(tx: Queryable, steps: readonly SummarisedStep[]): Promise<void>;
  completeIncidents(tx: Queryable, news: readonly LateNews[]): Promise<void>;
}

export interface RecordingDeps {
  /** The report key. Null while there is no valid one: alerts are still sent, but nothing is signed. */
  readonly signer: Signer | null;
  /** The ring that the votes were verified against. */
  readonly ring: RingReference;
  /** After a jump of the date, records are pending: they stay out of the log until it is confirmed. */
  readonly isDateDoubtful: boolean;
  readonly network: string;
  readonly announcer: Announcer;
  /** Finds the checks before an outage. Without it, as for a past outage, the journal is searched. */
  readonly journalIndex?: JournalIndex;
  readonly clock: Clock;
  /** Whether agents that were cut off have seen the monitor fail, and have yet to deliver that. */
  readonly awaitsResults?: (monitor: string) => boolean;
}

/** Returns the records that are ready for the transparency log. Steps share their statements, as all checks wait for them. */
export async function recordIncidents(
  tx: Queryable,
  steps: readonly IncidentStep[],
  deps: RecordingDeps,
): Promise<Loggable[]> {
  const records: Loggable[] = [];
  for (const wave of splitIntoWaves(steps)) {
    const proven = await loadSignedVotes(tx, wave);
    const summarised = await deps.announcer.summarise(tx, proven, deps.journalIndex);
    await storeIncidents(tx, summarised);
    records.push(...(await signSteps(tx, proven, deps)));
    const resolved = wave.flatMap(({ effect }) =>
      effect.step === 'resolve' ? effect.incident.id : [],
    );
    records.push(...(await noteUnobserved(tx, await selectInterrupted(tx, resolved), deps)));
    await deps.announcer.queueAlerts(tx, summarised);
  }
  return records;
}

/**
 * The same for all steps of an incident that was over before it was decided. It raises no alert, and its row is never
 * open, because a later incident may be. With `unseenEndMs`, no quorum saw its end, so it has no records.
 */
export async function recordPastIncident(
  tx: Queryable,
  steps: readonly IncidentStep[],
  deps: RecordingDeps,
  unseenEndMs?: number,
): Promise<Loggable[]> {
  const proven = await loadSignedVotes(tx, steps);
  const summarised = await deps.announcer.summarise(tx, proven);
  const [first, last] = [summarised[0], steps.at(-1)];
  if (first === undefined || last === undefined) return [];
  const { id, openedAt: openedAtMs } = first.effect.incident;
  const kind = steps.some(({ effect }) => effect.verdict === 'down') ? 'down' : 'partial';
  const regionsDown = [
    ...new Set(summarised.flatMap(({ summary }) => summary.regionsDown)),
  ].toSorted();
  const [monitor, summary] = [first.scheduled.definition.id, { ...first.summary, regionsDown }];
  const row = { id, monitor, kind, verdict: last.effect.verdict, openedAtMs } as const;
  if (unseenEndMs !== undefined) {
    const unsigned = { part: 'all', sinceMs: deps.clock() } as const;
    const unseen = { ...summary, unsigned, unobserved: regionsDown };
    await insertIncidents(tx, [{ ...row, summary: unseen, resolvedAtMs: unseenEndMs }]);
    return [];
  }
  await insertIncidents(tx, [{ ...row, summary, resolvedAtMs: last.effect.at }]);
  const records: Loggable[] = [];
  for (const step of proven) records.push(...(await signSteps(tx, [step], deps)));
  return records;
}

/** A monitor's second step builds on its first, so a wave has at most one of each monitor. */
function splitIntoWaves(steps: readonly IncidentStep[]): IncidentStep[][] {
  const waves: IncidentStep[][] = [];
  for (const own of Map.groupBy(steps, ({ scheduled }) => scheduled.definition.id).values()) {
    for (const [i, step] of own.entries()) (waves[i] ??= []).push(step);
  }
  return waves;
}

/** From the database and not from memory, so that a record names only votes that can be handed out with it. */
export async function loadSignedVotes(
  tx: Queryable,
  steps: readonly IncidentStep[],
): Promise<ProvenStep[]> {
  const rounds = steps.flatMap(({ effect }) => effect.rounds.map(({ id }) => id));
  const results = (await selectResults(tx, rounds)).filter(({ counted }) => counted);
  const batches = await selectBatches(tx, [...new Set(results.map(({ batch }) => batch))]);
  const byRound = Map.groupBy(results, ({ result }) => result.round);
  return steps.map((step) => ({
    step,
    results: step.effect.rounds.flatMap(({ id }) => byRound.get(id) ?? []),
    batches,
  }));
}

async function storeIncidents(tx: Queryable, steps: readonly SummarisedStep[]): Promise<void> {
  const opened = [];
  const resolved = [];
  for (const { scheduled, effect, summary } of steps) {
    const { id, kind, openedAt: openedAtMs } = effect.incident;
    const { verdict } = effect;
    switch (effect.step) {
      case 'open':
        opened.push({ id, monitor: scheduled.definition.id, kind, verdict, summary, openedAtMs });
        break;
      case 'update':
        await updateIncident(tx, id, kind, verdict);
        await updateReason(tx, id, summary, { keepsCause: effect.isNewReason !== true });
        break;
      case 'resolve':
        resolved.push({ id, verdict, atMs: effect.at });
        break;
    }
  }
  await resolveIncidents(tx, resolved);
  await insertIncidents(tx, opened);
  await updateAffected(
    tx,
    steps.flatMap(({ effect: { step, incident }, summary }) =>
      step === 'update' || summary.unobserved !== undefined ? { id: incident.id, ...summary } : [],
    ),
  );
}

/**
 * Signs each step with Ed25519, as the next link of its incident's chain. A step is left out if its record is pending,
 * there is no key, the incident's opening could not be signed, or its chain is full. It is notified all the same.
 */
export async function signSteps(
  tx: Queryable,
  steps: readonly ProvenStep[],
  deps: Omit<RecordingDeps, 'announcer'>,
): Promise<Loggable[]> {
  const { signer, ring, isDateDoubtful, network, clock, awaitsResults } = deps;
  if (signer === null) return [];
  const chainOf = await selectChains(
    tx,
    steps.flatMap(({ step: { effect } }) => (effect.step === 'open' ? [] : effect.incident.id)),
  );
  const links = steps.map((proven): Link => {
    const { effect } = proven.step;
    const chain = chainOf(effect.incident.id);
    const previous = chain.last;
    if (previous === null && effect.step !== 'open') return { chain, record: null };
    if (
      previous !== null &&
      effect.step === 'update' &&
      !hasRoomForUpdate(previous, chain.chars, effect.verdict)
    )
      return { chain, record: null };
    // Never earlier than the event, even if the clock was set back between processes.
    const recordedAtMs = Math.max(clock(), effect.at, previous?.recordedAtMs ?? 0);
    const input = { ...proven, previous, ring, network, recordedAtMs };
    return { chain, record: buildSignedRecord(input, signer) };
  });
  const notes: Link[] = [];
  for (const [i, link] of links.entries()) {
    const monitor = steps[i]?.step.scheduled.definition.id ?? '';
    if (link.record?.step === 'open' && awaitsResults?.(monitor) === true)
      notes.push({ ...link, record: signAwaited(link.record, deps) });
  }
  const ready = await extendChains(tx, [...links, ...notes], isDateDoubtful);
  const publicKeys = [signer.publicKey];
  return ready.map(({ digest, envelope }) => ({ kind: 'record', digest, envelope, publicKeys }));
}
