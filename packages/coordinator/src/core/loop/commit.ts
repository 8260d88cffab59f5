/**
 * Writes one turn's decisions in a single transaction.
 *
 * The steps are in `writeTurn`. Most are calls of database functions, which travel together (`store/call-queue.ts`).
 * So a turn is one statement unless a step must read, as when an incident or a region's state changes.
 */
import type { LiveEvent, Uuid7 } from '@trustmonitor/protocol';
import { lockOwnedShards, noteTurn, type Epochs } from '../../platform/leases/lease-table.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import { withQueuedCalls } from '../../platform/store/call-queue.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockExpectedIncidents } from '../../platform/store/incidents.ts';
import {
  encodeJournal,
  insertJournalRows,
  insertResults,
  insertRounds,
  type JournalRows,
  type ResultRow,
  type StoredRound,
  type WholeRound,
} from '../../platform/store/rounds/index.ts';
import { insertBatches } from '../../platform/store/batches.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { updateRegionStates, upsertStates } from '../../platform/store/monitor-states.ts';
import { selectScheduledShards } from '../../platform/store/monitors.ts';
import { appendSignsOfLife, joinCohorts } from '../../platform/store/signs-of-life.ts';
import { requireNewestRing } from '../keys/keyrings.ts';
import type { Decisions } from '../rounds/decisions.ts';
import { findSteadyRounds } from '../rounds/for-journal.ts';
import { extendTimelines, findExpiryMs, toSpanState } from '../rounds/timeline.ts';
import { appendToLog } from '../signing/log.ts';
import { listLateNews } from '../rounds/late-news.ts';
import { recordIncidents, type RecordingDeps } from '../signing/record-incident.ts';
import { withoutCohorts, type Cohorts, type DecidedState, type StatePlan } from './cohorts.ts';
import { listLiveEvents } from './live-events.ts';
import { StaleDecision } from './shard-ownership.ts';

export interface CommitDeps extends RecordingDeps {
  readonly database: Database;
  /** Id of this coordinator. */
  readonly owner: string;
  /** Whether the key ring names a log. */
  readonly isLogged: boolean;
  /** Without them, every round updates its monitor. */
  readonly cohorts?: Cohorts;
  /** Called once the database has confirmed the commit. */
  readonly onStored?: (turn: number) => void;
}

export interface Commit {
  /** Increases with each commit of this process, and stays the same on a retry. */
  readonly turn: number;
  readonly decisions: Decisions;
  /** Lease epochs of the decisions' shards. */
  readonly epochs: Epochs;
}

/** Steady rounds go to the journal with their votes. Everything else is a row. */
interface Rows {
  readonly journal: JournalRows;
  readonly results: readonly ResultRow[];
  readonly rounds: readonly StoredRound[];
  /** Without the journal's votes, which listeners read from there. */
  readonly events: readonly LiveEvent[];
  readonly states: readonly DecidedState[];
  readonly plan: StatePlan;
}

/** Writes everything or nothing. Throws `StaleDecision` or `RingSuperseded` if the turn must be decided again. */
export async function commitTurn(commit: Commit, deps: CommitDeps): Promise<void> {
  const rows = listRows(commit.decisions, deps);
  const stored = await withQueuedCalls(deps.database, (tx) => writeTurn(tx, commit, rows, deps));
  if (stored !== 'before') rows.plan.adopt(stored.joined);
  deps.journalIndex?.add(rows.journal);
  deps.onStored?.(commit.turn);
}

async function writeTurn(
  tx: Queryable,
  { turn, decisions, epochs }: Commit,
  rows: Rows,
  deps: CommitDeps,
): Promise<{ readonly joined: ReadonlySet<string> | null } | 'before'> {
  await requireLeases(tx, epochs, deps.owner);
  // A retry after the response to COMMIT was lost: everything is already stored.
  if (!(await noteTurn(tx, deps.owner, turn))) return 'before';
  await requireStillScheduled(tx, decisions);
  await requireOpenIncidents(tx, decisions);
  const batches = await storeBatches(tx, decisions);
  await insertJournalRows(tx, rows.journal);
  await insertResults(tx, rows.results);
  await insertRounds(tx, rows.rounds);
  const joined = await storeStates(tx, decisions, rows);
  const records = await recordIncidents(tx, decisions.incidents, {
    ...deps,
    awaitsResults: (monitor) => decisions.recoveries?.awaitsFailures(monitor) ?? false,
  });
  await deps.announcer.completeIncidents(tx, listLateNews(decisions));
  if (deps.isLogged) await appendToLog(tx, [...batches, ...records]);
  await requireNewestRing(tx, deps.ring);
  await insertEvents(tx, rows.events, rows.journal.ids);
  return { joined };
}

/** Fences off a coordinator whose shards another has taken. */
async function requireLeases(tx: Queryable, epochs: Epochs, owner: string): Promise<void> {
  const owned = await lockOwnedShards(tx, owner, epochs);
  const shards = [...epochs.keys()].filter((shard) => !owned.has(shard));
  if (shards.length > 0) throw new StaleDecision({ shards });
}

/** A monitor's open incident must be the one that the turn began with. It may have been closed outside the loop. */
async function requireOpenIncidents(
  tx: Queryable,
  { states, incidents }: Decisions,
): Promise<void> {
  const expected = new Map<string, Uuid7 | null>();
  for (const [id, { state }] of states) if (state.incident) expected.set(id, state.incident.id);
  for (const { scheduled, effect } of incidents.toReversed()) {
    expected.set(scheduled.definition.id, effect.step === 'open' ? null : effect.incident.id);
  }
  const asExpected = await lockExpectedIncidents(tx, expected);
  const monitors = [...expected.keys()].filter((id) => !asExpected.has(id));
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

function listRows(decisions: Decisions, deps: CommitDeps): Rows {
  const nowMs = deps.clock();
  const steady = findSteadyRounds(decisions);
  const journalled: WholeRound[] = [];
  const others: StoredRound[] = [];
  for (const round of listRoundRows(decisions)) {
    const results = steady.get(round.id)?.map(({ leaf, batch, index, counted }) => {
      return { round: round.id, leaf, batch, index, counted, receivedAtMs: Math.floor(nowMs) };
    });
    if (results === undefined) others.push(round);
    else journalled.push({ round, results });
  }
  const states = listStateRows(decisions, new Set(others.map(({ monitor }) => monitor)));
  return {
    journal: encodeJournal(journalled),
    events: listLiveEvents(decisions, new Set(steady.keys())),
    results: decisions.results
      .filter(({ counted, result }) => !(counted && steady.has(result.round)))
      .concat(decisions.repeated),
    rounds: others,
    states,
    plan: deps.cohorts?.plan(states, nowMs) ?? withoutCohorts(states),
  };
}

/** Returns the monitors that have joined a cohort, or null if the signs of life were refused. */
async function storeStates(
  tx: Queryable,
  decisions: Decisions,
  { states, plan }: Rows,
): Promise<ReadonlySet<string> | null> {
  const isAppended = await appendSignsOfLife(tx, plan.signs);
  await writeStates(tx, decisions, isAppended ? plan.states : states, plan.previous);
  return isAppended ? joinCohorts(tx, plan.joiners) : null;
}

async function writeStates(
  tx: Queryable,
  decisions: Decisions,
  states: readonly DecidedState[],
  previous: StatePlan['previous'],
): Promise<void> {
  const ids = new Set(states.map(({ monitor }) => monitor));
  const rounds = decisions.rounds.filter(({ scheduled }) => ids.has(scheduled.definition.id));
  const { incidents, regions } = decisions;
  await extendTimelines(tx, { rounds, incidents, regions }, previous);
  await upsertStates(tx, states);
  const late = regions.filter(({ scheduled }) => !ids.has(scheduled.definition.id));
  await updateRegionStates(
    tx,
    new Map(
      late.map(({ scheduled }) => [scheduled.definition.id, decisions.read(scheduled).state]),
    ),
  );
}

function listRoundRows({ rounds }: Decisions): StoredRound[] {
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
function listStateRows(decisions: Decisions, eventful: ReadonlySet<string>): DecidedState[] {
  const byMonitor = new Map<string, DecidedState>();
  for (const { scheduled, effect } of decisions.rounds) {
    const { definition, shard } = scheduled;
    const { state } = decisions.read(scheduled);
    const spanState = toSpanState(effect.round, state.incident?.kind === 'down');
    byMonitor.set(definition.id, {
      monitor: definition.id,
      state,
      spanState,
      definition,
      shard,
      lastRound: effect.round.id,
      isSteady: !eventful.has(definition.id),
      lastRoundAtMs: effect.round.closedAt,
      standsUntilMs: findExpiryMs(effect.round, spanState, definition),
    });
  }
  return [...byMonitor.values()];
}
