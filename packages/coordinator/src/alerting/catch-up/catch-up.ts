/**
 * Decides the rounds that agents ran while they were cut off, one monitor at a time and behind the live checks.
 *
 *     queued  -- an agent of its regions still delivers, or may be about to return --> queued
 *     queued  -- the next live rounds will show how an outage ends ------------------> queued
 *     queued  -- otherwise ----------------------------------------------------------> decided, in one transaction
 *     decided -- another agent's results arrive -------------------------------------> queued, for the time that is left
 *
 * All of this is in the database, so a restart loses nothing. When the queue is empty, one message says what was found.
 */
import type { Span } from '@trustmonitor/evidence';
import {
  DAY_MS,
  HOUR_MS,
  isPush,
  isTrustMonitorError,
  matchRegions,
  MINUTE_MS,
  uuid7Time,
  type Verdict,
} from '@trustmonitor/protocol';
import { RingSuperseded, type KeyRings, type KeyRingSnapshot } from '../../core/keys/keyrings.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import type { Repeaters } from '../../fleet/repeats/repeaters.ts';
import type { Gap } from '../../history/late-rounds/gap.ts';
import { LateVotes } from '../../history/late-rounds/late-votes.ts';
import { keepsFailures, setUpdatesAside } from '../../history/late-rounds/later-updates.ts';
import { readFrontierMs, readGap } from '../../history/late-rounds/read-gap.ts';
import { Replay } from '../../history/late-rounds/replay.ts';
import { listSpans } from '../../history/late-rounds/spans.ts';
import {
  GapChanged,
  storeReplay,
  type Outcome,
  type StoringDeps,
} from '../../history/late-rounds/store-replay.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { mapInSlices, yieldToChecks } from '../../platform/runtime/yield.ts';
import { selectCompositeIds } from '../../platform/store/composite-rules.ts';
import { CompositeReader, type CountedComposite } from '../../platform/store/composites.ts';
import {
  dequeueRounds,
  dequeueStrangers,
  queueComposites,
  selectQueuedMonitors,
  selectQueuedRounds,
  type QueuedMonitor,
  type QueuedRounds,
} from '../../platform/store/late-rounds.ts';
import { notify } from '../../platform/store/notifications.ts';
import { IncidentAnnouncer } from '../incidents/announcer.ts';
import { catchUpComposite } from './composite-incidents.ts';
import { hasWork, insertFinding, wasRestored } from './findings-table.ts';
import { explainSymptoms, summarise, summariseComposite } from './findings.ts';
import { announceFindings } from './announce.ts';

const BUSY_MS = 1_000;
/** Agents reconnect one by one. */
const RETURN_MS = 15_000;
/** After its last result, a monitor waits no longer for anything. */
const PATIENCE_MS = 15 * MINUTE_MS;
/** Rounds that cannot be stored must not hold back reports permanently. */
const GIVE_UP_MS = HOUR_MS;
const RETRY_MS = 30_000;

interface Deps extends TaskDeps, Pick<StoringDeps, 'network' | 'isLogged'> {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly repeaters: Pick<Repeaters, 'deliveringRegions' | 'onlineRegions'>;
  readonly retention: { readonly rawDays: number };
  readonly lagMs: () => number;
  readonly apiUrl: string;
}

/** What the monitors of one run share. */
interface Pass {
  readonly keys: KeyRingSnapshot;
  readonly votes: LateVotes;
  readonly composites: readonly CountedComposite[];
}

export class CatchUp extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'decide-late-rounds', everyMs: BEAT_MS };
  readonly #composites = new CompositeReader();
  readonly #retries = new Map<
    string,
    { readonly atMs: number; readonly failingSinceMs?: number }
  >();
  #onDutyAtMs: number | null = null;
  #restoredAtMs = 0;

  async run(): Promise<number> {
    const { database, clock, apiUrl } = this.deps;
    if (this.#onDutyAtMs === null && (await wasRestored(database)))
      this.#restoredAtMs = clock() + RETURN_MS;
    this.#onDutyAtMs ??= clock();
    if (!(await hasWork(database))) return this.plan.everyMs;
    const queued = await selectQueuedMonitors(database);
    if (queued.length > 0) await this.#decideAll(queued);
    else await dequeueStrangers(database);
    await database.transaction((tx) =>
      announceFindings(tx, { nowMs: clock(), apiUrl, isComplete: queued.length === 0 }),
    );
    return BUSY_MS + Math.min(queued.length, BEAT_MS);
  }

  async #decideAll(queued: readonly QueuedMonitor[]): Promise<void> {
    const { database, keyRings, lagMs, clock } = this.deps;
    const keys = keyRings.current;
    const composites = await this.#composites.read(
      database,
      await selectCompositeIds(database),
      clock(),
    );
    const pass = { keys, composites, votes: new LateVotes(database, keys.ring) };
    const ids = new Set(queued.map(({ monitor }) => monitor));
    for (const one of queued) {
      const { monitor } = one;
      if (this.isStopping || keyRings.current !== keys) return;
      const composite = composites.find((each) => each.monitor.id === monitor);
      const isLast =
        Math.abs(clock() - one.receivedAtMs) > PATIENCE_MS &&
        clock() - (this.#onDutyAtMs ?? 0) > RETRY_MS;
      const awaits =
        composite?.members.some(({ id }) => ids.has(id)) ?? this.#awaitsAgents(one, keys);
      if ((awaits && !isLast) || clock() < (this.#retries.get(monitor)?.atMs ?? 0)) continue;
      await yieldToChecks(lagMs, BEAT_MS);
      const rounds = await selectQueuedRounds(database, monitor);
      try {
        const isDone = composite
          ? await this.#fill(composite, rounds, pass, isLast)
          : await this.#decide(monitor, rounds, pass, isLast);
        await this.#noteProgress(monitor, isDone);
      } catch (error) {
        await this.#noteFailure(monitor, rounds, error);
      }
    }
  }

  #awaitsAgents({ regions, receivedAtMs }: QueuedMonitor, { members }: KeyRingSnapshot): boolean {
    const { repeaters, clock } = this.deps;
    const { deliveringRegions, onlineRegions } = repeaters;
    const isRecent = clock() - Math.max(receivedAtMs, this.#onDutyAtMs ?? 0) < RETURN_MS;
    return matchRegions(
      regions,
      members.filter((one) => !isPush(one)),
    ).some(
      ({ region }) => deliveringRegions.has(region) || (isRecent && !onlineRegions.has(region)),
    );
  }

  /** False if it waits for live rounds. */
  async #decide(
    monitor: string,
    queued: QueuedRounds,
    { keys, votes, composites }: Pass,
    isLast: boolean,
  ): Promise<boolean> {
    const { database, reportKey, clock } = this.deps;
    const nowMs = Math.floor(clock());
    // Late rounds must fit the rounds, incidents and edits of their time, which expire, and which a restore loses.
    const fromMs = Math.max(
      nowMs - this.deps.retention.rawDays * DAY_MS,
      this.#restoredAtMs,
      ...(keys.ring.document.gaps ?? []).map(({ until }) => Date.parse(until)),
    );
    const rounds = queued.rounds.filter((id) => uuid7Time(id) > fromMs && uuid7Time(id) <= nowMs);
    const gap = await readGap(monitor, rounds, { database, enrolled: keys.members, votes, nowMs });
    const maySign = !reportKey.forRecords.isDateDoubtful;
    const outcome = gap && (await runReplay(monitor, gap, { nowMs, isLast, maySign }));
    if (outcome === 'pending') return false;
    const finding = await summarise(database, monitor, spanOf(queued, nowMs), outcome);
    await explainSymptoms(database, finding);
    const { version, digest } = keys.ring;
    await database.transaction(async (tx) => {
      if (!(await dequeueRounds(tx, monitor, queued))) throw new GapChanged();
      await insertFinding(tx, finding, nowMs);
      if (outcome === null) return;
      const own = composites.filter(
        ({ members }) => finding.outages !== null && members.some(({ id }) => id === monitor),
      );
      await queueComposites(
        tx,
        own.map((one) => one.monitor.id),
        finding,
      );
      const announcerAt = (atMs: number, verdictNow?: Verdict) =>
        new IncidentAnnouncer(() => atMs, this.deps, verdictNow);
      await storeReplay(tx, outcome, {
        ...this.deps,
        ...reportKey.forRecords,
        ring: { version, digest },
        announcerAt,
      });
    });
    return true;
  }

  /** False if it waits for the loop. */
  async #fill(
    composite: CountedComposite,
    queued: QueuedRounds,
    { keys }: Pass,
    isLast: boolean,
  ): Promise<boolean> {
    const { database, reportKey, clock } = this.deps;
    const { id } = composite.monitor;
    const nowMs = Math.floor(clock());
    const span = spanOf(queued, nowMs);
    const frontierMs = await readFrontierMs(database, id, nowMs);
    if (frontierMs < span.toMs && !isLast) return false;
    const awaitsLoop = frontierMs < Infinity && !isLast;
    const gap = { span, frontierMs: Math.floor(Math.min(frontierMs, nowMs)), awaitsLoop };
    const { version, digest } = keys.ring;
    const deps = { ...this.deps, ...reportKey.forRecords, ring: { version, digest } };
    const { finding, isPending } = await database.transaction(async (tx) => {
      const outcome = await catchUpComposite(tx, composite, gap, deps);
      if (!outcome.isPending && !(await dequeueRounds(tx, id, queued))) throw new GapChanged();
      const found = await summariseComposite(tx, composite.monitor, span, outcome);
      if (!outcome.isPending || found.outages !== null) await insertFinding(tx, found, nowMs);
      return { finding: found, isPending: outcome.isPending };
    });
    await explainSymptoms(database, finding);
    return !isPending;
  }

  async #noteProgress(monitor: string, isDone: boolean): Promise<void> {
    const { database, clock } = this.deps;
    // With a long interval, the next live round would be far off.
    if (!isDone && !this.#retries.has(monitor)) await notify(database, 'hasten', monitor);
    if (isDone) this.#retries.delete(monitor);
    else this.#retries.set(monitor, { atMs: clock() + 2 * BUSY_MS });
  }

  async #noteFailure(monitor: string, rounds: QueuedRounds, error: unknown): Promise<void> {
    const { database, keyRings, clock, log } = this.deps;
    if (isTrustMonitorError(error, 'postgres.unavailable')) throw error;
    if (error instanceof RingSuperseded) await keyRings.refresh(database);
    if (error instanceof RingSuperseded || error instanceof GapChanged) return;
    const { failingSinceMs = clock() } = this.#retries.get(monitor) ?? {};
    this.#retries.set(monitor, { atMs: clock() + RETRY_MS, failingSinceMs });
    this.fail(error, undefined, { err: error, monitor });
    if (clock() - failingSinceMs < GIVE_UP_MS) return;
    await dequeueRounds(database, monitor, rounds);
    this.#retries.delete(monitor);
    log.error({ monitor }, 'late rounds are given up; their time stays not measured');
  }
}

async function runReplay(
  monitor: string,
  gap: Gap,
  { nowMs, isLast, maySign }: { nowMs: number; isLast: boolean; maySign: boolean },
): Promise<Outcome | 'pending'> {
  const run = async (one: Gap): Promise<Outcome | 'pending'> => {
    const replay = new Replay(one);
    await mapInSlices(replay.run(), () => null);
    if (!isLast && replay.isPending(nowMs)) return 'pending';
    const spans = listSpans(one, replay);
    replay.conclude(nowMs);
    return { monitor, gap: one, replay, spans };
  };
  const earlier = maySign ? setUpdatesAside(gap) : null;
  if (earlier === null) return run(gap);
  const outcome = await run(earlier);
  return outcome === 'pending' || keepsFailures(earlier, outcome.replay) ? outcome : run(gap);
}

function spanOf({ rounds }: QueuedRounds, nowMs: number): Span {
  const timesMs = rounds.map((id) => Math.min(nowMs, uuid7Time(id)));
  return { fromMs: timesMs[0] ?? nowMs, toMs: timesMs.at(-1) ?? nowMs };
}
