/**
 * Writes one turn's decisions in a single transaction: results, batches, rounds, states, incidents
 * with their signed records, and alert events. Nothing leaves this process before the commit.
 */
import type { Signer } from '@trustmonitor/evidence';
import { TrustMonitorError, isTrustMonitorError } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Decisions } from '../votes/decide.ts';
import type { About, IncidentEffect } from '../rounds/effects.ts';
import type { Lost } from './shard-ownership.ts';
import { listLiveEvents } from './live-events.ts';
import type { Announcer, Summarise } from './plug-ins.ts';
import { extendChain, selectChain } from '../signing/chain-table.ts';
import { appendToLog, type Loggable } from '../signing/log.ts';
import { RingSuperseded } from '../keys/keyrings.ts';
import { signRecord, type RecordInput, type RingReference } from '../signing/record.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import {
  holdIncidents,
  insertIncident,
  resolveIncident,
  updateIncident,
  updateReason,
  type IncidentSummary,
} from '../../platform/store/incidents.ts';
import type { StoredRecord } from '../../platform/store/records.ts';
import { selectNewestVersion } from '../../platform/store/keyrings.ts';
import { holdShards, noteTurn, type Epochs } from '../../platform/leases/lease-table.ts';
import { holdMonitors } from '../../platform/store/monitors.ts';
import { upsertStates } from '../../platform/store/monitor-states.ts';
import {
  insertBatches,
  insertResults,
  selectBatches,
  selectResults,
} from '../../platform/store/results.ts';
import { insertRounds } from '../../platform/store/rounds.ts';

export interface CommitContext {
  readonly database: Database;
  readonly clock: Clock;
  /** Null while there is no valid key. Notifications are still sent, but nothing is signed. */
  readonly signer: Signer | null;
  readonly isDateDoubtful: boolean;
  readonly network: string;
  /** The ring that the cycle's votes were verified against. */
  readonly ring: RingReference;
  /** Id of this coordinator. */
  readonly owner: string;
  /** Whether the key ring names a log. If so, signed documents are logged in the same commit. */
  readonly isLogged: boolean;
  readonly announcer: Announcer;
}

/** What one commit writes. */
export interface Writes {
  /** Increases with each commit of this process, and stays the same on a retry. */
  readonly turn: number;
  readonly decisions: Decisions;
  /** Lease epochs of the shards that the decisions and results belong to. */
  readonly epochs: Epochs;
}

/**
 * Writes atomically and returns null on success. Otherwise returns the shards or monitors that were
 * lost; the turn must be decided again without them. Throws `RingSuperseded` if the decisions used
 * an outdated key ring.
 */
export async function commitWrites(writes: Writes, context: CommitContext): Promise<Lost | null> {
  const lost: { shards: number[]; monitors: string[] } = { shards: [], monitors: [] };
  try {
    await context.database.transaction(async (tx) => {
      lost.shards = await lostShards(tx, writes.epochs, context.owner);
      if (lost.shards.length > 0) throw leaseLost();
      // A retry after the response to COMMIT was lost: everything is already stored.
      if (!(await noteTurn(tx, context.owner, writes.turn))) return;
      lost.monitors = await closedMeanwhile(tx, writes.decisions);
      if (lost.monitors.length > 0) throw leaseLost();
      const stored = await writeRounds(tx, writes.decisions);
      lost.monitors = await unwatchedMeanwhile(tx, writes.decisions.incidents);
      if (lost.monitors.length > 0) throw leaseLost();
      await writeIncidents(tx, writes.decisions, stored, context);
    });
    return null;
  } catch (error) {
    if (isTrustMonitorError(error, 'lease.lost')) return lost;
    throw error;
  }
}

function leaseLost(): TrustMonitorError {
  return new TrustMonitorError('lease.lost', 'lost shards or monitors during the commit');
}

async function lostShards(tx: Queryable, epochs: Epochs, owner: string): Promise<number[]> {
  const held = await holdShards(tx, owner, epochs);
  return [...epochs.keys()].filter((shard) => !held.has(shard));
}

/** Returns the digests of the newly stored batches. */
async function writeRounds(tx: Queryable, decisions: Decisions): Promise<ReadonlySet<string>> {
  const stored = await insertBatches(tx, decisions.batches);
  await insertResults(tx, decisions.results);
  await insertRounds(tx, roundRows(decisions));
  await upsertStates(tx, stateRows(decisions));
  return stored;
}

async function writeIncidents(
  tx: Queryable,
  decisions: Decisions,
  stored: ReadonlySet<string>,
  context: CommitContext,
): Promise<void> {
  const written = await commitIncidents(tx, decisions.incidents, context);
  if (context.isLogged) {
    const heads = decisions.batchHeads.filter(({ digest }) => stored.has(digest));
    const records = written.flatMap((record) => record ?? []);
    await appendToLog(tx, [...heads, ...records.flatMap((record) => loggable(record, context))]);
    await requireNewestRing(tx, context.ring.version);
  }
  await insertEvents(tx, listLiveEvents(decisions));
}

/**
 * Runs under the log's lock, which logging a key ring also takes. This ensures that no vote is
 * logged after the version that revokes its key.
 */
async function requireNewestRing(tx: Queryable, version: number): Promise<void> {
  if ((await selectNewestVersion(tx)) > version) throw new RingSuperseded();
}

function roundRows(decisions: Decisions): Parameters<typeof insertRounds>[1] {
  return decisions.rounds.map(({ scheduled, effect: { round } }) => ({
    id: round.id,
    monitor: scheduled.definition.id,
    revision: scheduled.revision,
    openedAtMs: round.openedAt,
    closedAtMs: round.closedAt,
    verdict: round.verdict,
    required: round.required,
    members: round.members,
    votes: round.votes,
  }));
}

/** State is persisted only when a round closes; an open round is not worth storing. */
function stateRows(decisions: Decisions): Parameters<typeof upsertStates>[1] {
  const lastRound = new Map(
    decisions.rounds.map(({ scheduled, effect }) => [
      scheduled.definition.id,
      { shard: scheduled.shard, lastRoundAtMs: effect.round.closedAt },
    ]),
  );
  return [...lastRound].flatMap(([monitor, last]) => {
    const decided = decisions.states.get(monitor);
    return decided === undefined ? [] : [{ monitor, state: decided.state, ...last }];
  });
}

/** Monitors whose incident was closed outside the loop while the decisions assume it is open. */
async function closedMeanwhile(tx: Queryable, { states, incidents }: Decisions): Promise<string[]> {
  const standing = [...states.values()].flatMap(({ state }) => state.incident?.id ?? []);
  const ended = incidents.map(({ effect }) => effect.incident.id);
  return holdIncidents(tx, [...new Set([...standing, ...ended])]);
}

/**
 * Monitors that were concurrently paused, deleted, or moved to another shard by a type change. No
 * incident may open for them. The others stay locked until the transaction ends.
 */
async function unwatchedMeanwhile(
  tx: Queryable,
  incidents: Decisions['incidents'],
): Promise<string[]> {
  const ids = incidents.map(({ scheduled }) => scheduled.definition.id);
  const there = await holdMonitors(tx, ids);
  return incidents.flatMap(({ scheduled: { definition, shard } }) =>
    there.get(definition.id) === shard ? [] : [definition.id],
  );
}

/** Returns each step's record, or null if it is unsigned or held. */
async function commitIncidents(
  tx: Queryable,
  incidents: Decisions['incidents'],
  context: CommitContext,
): Promise<(StoredRecord | null)[]> {
  const written: (StoredRecord | null)[] = [];
  const summarise = await context.announcer.prepare(tx, incidents);
  for (const step of incidents) written.push(await commitIncident(tx, step, summarise, context));
  return written;
}

function loggable({ digest, envelope }: StoredRecord, { signer }: CommitContext): Loggable[] {
  if (signer === null) return [];
  return [{ kind: 'record', digest, envelope, publicKeys: [signer.publicKey] }];
}

async function commitIncident(
  tx: Queryable,
  step: About<IncidentEffect>,
  summarise: Summarise,
  context: CommitContext,
): Promise<StoredRecord | null> {
  const rounds = step.effect.rounds.map((round) => round.id);
  const results = (await selectResults(tx, rounds)).filter(({ counted }) => counted);
  const batches = await selectBatches(
    tx,
    results.map(({ batch }) => batch),
  );
  const summary = await summarise(step, results);
  await writeIncident(tx, step, summary);
  const record = await writeRecord(tx, { step, results, batches }, context);
  await context.announcer.queueAlert(tx, step, summary);
  return record;
}

/** Null if the record is held, there is no signing key, or the incident's opening could not be signed. */
async function writeRecord(
  tx: Queryable,
  decided: Pick<RecordInput, 'step' | 'results' | 'batches'>,
  { signer, isDateDoubtful, ring, network, clock }: CommitContext,
): Promise<StoredRecord | null> {
  const { step } = decided;
  const chain = await selectChain(tx, step.effect.incident.id);
  const previous = chain.last;
  if (signer === null || (previous === null && step.effect.step !== 'open')) return null;
  const recordedAtMs = recordingTime(step, previous, clock());
  const record = signRecord({ ...decided, previous, ring, network, recordedAtMs }, signer);
  return extendChain(tx, chain, record, isDateDoubtful);
}

/** Never earlier than the recorded event, even if the clock was set back between processes. */
function recordingTime(
  { effect }: About<IncidentEffect>,
  previous: { readonly recordedAtMs: number } | null,
  nowMs: number,
): number {
  return Math.max(nowMs, effect.at, previous?.recordedAtMs ?? 0);
}

async function writeIncident(
  tx: Queryable,
  { scheduled, effect }: About<IncidentEffect>,
  summary: IncidentSummary,
): Promise<void> {
  const { id, kind, openedAt } = effect.incident;
  if (effect.step === 'open') {
    await insertIncident(tx, {
      id,
      monitor: scheduled.definition.id,
      kind,
      verdict: effect.verdict,
      summary,
      openedAtMs: openedAt,
      resolvedAtMs: null,
    });
  } else if (effect.step === 'update') {
    await updateIncident(tx, id, kind, effect.verdict);
    await updateReason(tx, id, summary, { keepsCause: effect.isNewReason !== true });
  } else {
    await resolveIncident(tx, id, effect.verdict, effect.at);
  }
}
