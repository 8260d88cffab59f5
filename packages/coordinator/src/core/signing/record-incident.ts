/** Turns each confirmed step of an incident (open, update, resolve) into its row, its signed record and its alert. */
import type { Signer } from '@trustmonitor/evidence';
import type { Clock } from '../../platform/runtime/clock.ts';
import { grouped } from '../../platform/runtime/grouped.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  insertIncident,
  resolveIncident,
  updateIncident,
  updateReason,
  type IncidentSummary,
} from '../../platform/store/incidents.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { selectBatches } from '../../platform/store/batches.ts';
import { selectResults, type StoredResult } from '../../platform/store/rounds/index.ts';
import type { MonitorEffect, IncidentEffect } from '../rounds/effects.ts';
import { extendChain, NEW_CHAIN, selectChain } from './record-chain-table.ts';
import { buildSignedRecord, type RecordInput, type RingReference } from './sign-record.ts';

type IncidentStep = MonitorEffect<IncidentEffect>;
type SignedVotes = Pick<RecordInput, 'results' | 'batches'>;

/** Puts incidents into words. It works in the commit's transaction, so that no alert can be lost. */
export interface Announcer {
  /** Loads what all steps of a commit have in common. */
  prepare(tx: Queryable, steps: readonly IncidentStep[]): Promise<Summarise>;
  queueAlert(tx: Queryable, step: IncidentStep, summary: IncidentSummary): Promise<void>;
}

/** `results`: the counted results of the step's rounds. */
export type Summarise = (
  step: IncidentStep,
  results: readonly StoredResult[],
) => Promise<IncidentSummary>;

export interface RecordingDeps {
  /** The report key. Null while there is no valid one: alerts are still sent, but nothing is signed. */
  readonly signer: Signer | null;
  /** The ring that the votes were verified against. */
  readonly ring: RingReference;
  /** After a jump of the date, records are pending: they stay out of the log until it is confirmed. */
  readonly isDateDoubtful: boolean;
  readonly network: string;
  readonly announcer: Announcer;
  readonly clock: Clock;
}

/** Returns the records that are ready for the transparency log. */
export async function recordIncidents(
  tx: Queryable,
  steps: readonly IncidentStep[],
  deps: RecordingDeps,
): Promise<Loggable[]> {
  if (steps.length === 0) return [];
  const records: Loggable[] = [];
  const summarise = await deps.announcer.prepare(tx, steps);
  const votesOf = await loadSignedVotes(tx, steps);
  for (const step of steps) {
    const votes = votesOf(step);
    const summary = await summarise(step, votes.results);
    await storeIncident(tx, step, summary);
    const record = await signStep(tx, step, votes, deps);
    await deps.announcer.queueAlert(tx, step, summary);
    if (record !== null) records.push(record);
  }
  return records;
}

/** From the database and not from memory, so that a record names only votes that can be handed out with it. */
async function loadSignedVotes(
  tx: Queryable,
  steps: readonly IncidentStep[],
): Promise<(step: IncidentStep) => SignedVotes> {
  const rounds = steps.flatMap(({ effect }) => effect.rounds.map(({ id }) => id));
  const results = (await selectResults(tx, rounds)).filter(({ counted }) => counted);
  const batches = await selectBatches(tx, [...new Set(results.map(({ batch }) => batch))]);
  const byRound = grouped(results, ({ result }) => result.round);
  return ({ effect }) => ({
    results: effect.rounds.flatMap(({ id }) => byRound.get(id) ?? []),
    batches,
  });
}

async function storeIncident(
  tx: Queryable,
  { scheduled, effect }: IncidentStep,
  summary: IncidentSummary,
): Promise<void> {
  const { id, kind, openedAt: openedAtMs } = effect.incident;
  const { verdict } = effect;
  const monitor = scheduled.definition.id;
  switch (effect.step) {
    case 'open':
      await insertIncident(tx, {
        id,
        monitor,
        kind,
        verdict,
        summary,
        openedAtMs,
        resolvedAtMs: null,
      });
      return;
    case 'update':
      await updateIncident(tx, id, kind, verdict);
      await updateReason(tx, id, summary, { keepsCause: effect.isNewReason !== true });
      return;
    case 'resolve':
      await resolveIncident(tx, id, verdict, effect.at);
      return;
  }
}

/**
 * Signs the step with Ed25519, as the next link of its incident's chain. Null if the record is pending, there is no key,
 * or the incident's opening could not be signed. The step is notified all the same.
 */
async function signStep(
  tx: Queryable,
  step: IncidentStep,
  votes: SignedVotes,
  { signer, ring, isDateDoubtful, network, clock }: RecordingDeps,
): Promise<Loggable | null> {
  const isOpening = step.effect.step === 'open';
  const chain = isOpening ? NEW_CHAIN : await selectChain(tx, step.effect.incident.id);
  const previous = chain.last;
  if (signer === null || (previous === null && !isOpening)) return null;
  // Never earlier than the event, even if the clock was set back between processes.
  const recordedAtMs = Math.max(clock(), step.effect.at, previous?.recordedAtMs ?? 0);
  const record = buildSignedRecord(
    { step, ...votes, previous, ring, network, recordedAtMs },
    signer,
  );
  if ((await extendChain(tx, chain, record, isDateDoubtful)) === null) return null;
  const { digest, envelope } = record;
  return { kind: 'record', digest, envelope, publicKeys: [signer.publicKey] };
}
