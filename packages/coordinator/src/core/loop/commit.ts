/** Writes one turn's decisions in a single transaction. */
import { uuid7Time } from '@trustmonitor/protocol';
import { lockOwnedShards, noteTurn, type Epochs } from '../../platform/leases/lease-table.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockAndFindClosed } from '../../platform/store/incidents.ts';
import { appendToJournal, insertResults, insertRounds } from '../../platform/store/rounds/index.ts';
import { insertBatches } from '../../platform/store/batches.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { advanceStates, upsertStates, type StateRow } from '../../platform/store/monitor-states.ts';
import { selectScheduledShards } from '../../platform/store/monitors.ts';
import { requireNewestRing } from '../keys/keyrings.ts';
import type { Decisions } from '../rounds/decisions.ts';
import { findSteadyRounds } from '../rounds/for-journal.ts';
import { expireAt, extendTimelines } from '../rounds/timeline.ts';
import { appendToLog } from '../signing/log.ts';
import { recordIncidents, type RecordingDeps } from '../signing/record-incident.ts';
import { listLiveEvents } from './live-events.ts';
import { StaleDecision } from './shard-ownership.ts';

export interface CommitDeps extends RecordingDeps {
  readonly database: Database;
  /** Id of this coordinator. */
  readonly owner: string;
  /** Whether the key ring names a log. */
  readonly isLogged: boolean;
  /** While it is true, the release before may return, and it may not know the journal (`store/upgrade.ts`). */
  readonly isOnTrial?: () => boolean;
}

export interface Commit {
  /** Increases with each commit of this process, and stays the same on a retry. */
  readonly turn: number;
  readonly decisions: Decisions;
  /** Lease epochs of the decisions' shards. */
  readonly epochs: Epochs;
}

/** Writes everything or nothing. Throws `StaleDecision` or `RingSuperseded` if the turn must be decided again. */
export function commitTurn({ turn, decisions, epochs }: Commit, deps: CommitDeps): Promise<void> {
  return deps.database.transaction(async (tx) => {
    await requireLeases(tx, epochs, deps.owner);
    // A retry after the response to COMMIT was lost: everything is already stored.
    if (!(await noteTurn(tx, deps.owner, turn))) return;
    await requireStillScheduled(tx, decisions);
    await requireOpenIncidents(tx, decisions);
    const batches = await storeBatches(tx, decisions);
    await storeRounds(tx, decisions, deps);
    const records = await recordIncidents(tx, decisions.incidents, deps);
    if (deps.isLogged) await appendToLog(tx, [...batches, ...records]);
    await requireNewestRing(tx, deps.ring);
    await insertEvents(tx, listLiveEvents(decisions));
  });
}

/** Fences off a coordinator whose shards another has taken. */
async function requireLeases(tx: Queryable, epochs: Epochs, owner: string): Promise<void> {
  const held = await lockOwnedShards(tx, owner, epochs);
  const shards = [...epochs.keys()].filter((shard) => !held.has(shard));
  if (shards.length > 0) throw new StaleDecision({ shards });
}

/** An incident that the decisions take for open may have been closed outside the loop. */
async function requireOpenIncidents(tx: Queryable, decisions: Decisions): Promise<void> {
  const open = [...decisions.states.values()].flatMap(({ state }) => state.incident?.id ?? []);
  const changed = decisions.incidents.map(({ effect }) => effect.incident.id);
  const monitors = await lockAndFindClosed(tx, [...new Set([...open, ...changed])]);
  if (monitors.length > 0) throw new StaleDecision({ monitors });
}

/**
 * No incident may open for a monitor that was paused or deleted meanwhile, or that a change of type moved to another
 * shard. A write that does this waits at its end for this transaction, and then sees the incident (`Closings.settle`).
 * The monitors' rows are not locked, or a long apply would hold up every page.
 */
async function requireStillScheduled(tx: Queryable, { incidents }: Decisions): Promise<void> {
  if (incidents.length === 0) return;
  await shareLock(tx, 'stopping');
  const concerned = incidents.map(({ scheduled }) => scheduled);
  const ids = concerned.map(({ definition }) => definition.id);
  const shards = await selectScheduledShards(tx, ids);
  const monitors = concerned
    .filter(({ definition, shard }) => shards.get(definition.id) !== shard)
    .map(({ definition }) => definition.id);
  if (monitors.length > 0) throw new StaleDecision({ monitors });
}

/** Returns the log entries of the batches that were not stored before. */
async function storeBatches(tx: Queryable, decisions: Decisions): Promise<Loggable[]> {
  const inserted = await insertBatches(tx, decisions.batches);
  return decisions.batchHeads.filter(({ digest }) => inserted.has(digest));
}

/** Steady rounds go to the journal with their votes. Everything else is a row. */
async function storeRounds(tx: Queryable, decisions: Decisions, deps: CommitDeps): Promise<void> {
  const nowMs = deps.clock();
  const steady = findSteadyRounds(decisions);
  if (deps.isOnTrial?.() === true) steady.clear();
  const rounds = listRoundRows(decisions);
  const journalled = rounds.flatMap((round) => {
    const results = steady.get(round.id)?.map(({ leaf, batch, index, counted }) => {
      return { round: round.id, leaf, batch, index, counted, receivedAtMs: Math.floor(nowMs) };
    });
    return results === undefined ? [] : { round, results };
  });
  await appendToJournal(tx, journalled);
  await insertResults(
    tx,
    decisions.results.filter(({ counted, result }) => !(counted && steady.has(result.round))),
  );
  const others = rounds.filter(({ id }) => !steady.has(id));
  await insertRounds(tx, others);
  const eventful = new Set(others.map(({ monitor }) => monitor));
  await storeStates(tx, decisions, eventful);
}

/** For most monitors, only the time of the last round changes. */
async function storeStates(
  tx: Queryable,
  decisions: Decisions,
  eventful: ReadonlySet<string>,
): Promise<void> {
  const states = listStateRows(decisions, eventful);
  const advanced = await advanceStates(
    tx,
    states.filter(({ isSteady }) => isSteady),
  );
  const rounds = decisions.rounds.filter(({ scheduled }) => !advanced.has(scheduled.definition.id));
  await extendTimelines(tx, { rounds, incidents: decisions.incidents });
  await upsertStates(
    tx,
    states.filter(({ monitor }) => !advanced.has(monitor)),
  );
}

function listRoundRows({ rounds }: Decisions): Parameters<typeof insertRounds>[1] {
  return rounds.map(({ scheduled, effect: { round } }) => ({
    id: round.id,
    monitor: scheduled.definition.id,
    revision: scheduled.revision,
    openedAtMs: Math.trunc(round.openedAt),
    closedAtMs: Math.trunc(round.closedAt),
    verdict: round.verdict,
    required: round.required,
    members: round.members,
    votes: round.votes,
  }));
}

/** State is persisted only when a round closes; an open round is not worth storing. */
function listStateRows({ rounds, states }: Decisions, eventful: ReadonlySet<string>): StateRow[] {
  const lastRound = new Map(
    rounds.map(({ scheduled, effect }) => [
      scheduled.definition.id,
      {
        shard: scheduled.shard,
        lastRound: effect.round.id,
        isSteady: !eventful.has(scheduled.definition.id),
        lastRoundAtMs: effect.round.closedAt,
        standsUntilMs: expireAt(uuid7Time(effect.round.id), scheduled.definition),
      },
    ]),
  );
  return [...lastRound].flatMap(([monitor, last]) => {
    const progress = states.get(monitor);
    return progress === undefined ? [] : [{ monitor, state: progress.state, ...last }];
  });
}
