/**
 * Loads the history and hourly baselines of newly tracked monitors, stores the start and end of
 * anomalies, and queues alerts for the router (`alerts/`) if the monitor enables them.
 *
 * Works in batches: 50,000 monitors load within minutes of a takeover, more slowly while checks are
 * late. Hourly baselines load at the same rate, starting ten minutes before the hour.
 */
import type { Logger } from 'pino';
import {
  UNKNOWN_LATENCY,
  restoredShape,
  withHourly,
  type Facets,
  type LatencyState,
  type ShapeState,
} from '@trustmonitor/alerting';
import { anomalyPolicyOf, isPush, type AnomalyKind, type Monitor } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { LinkSettings } from '../../messages/links.ts';
import type { Registration } from '../../platform/leases/coordinators-table.ts';
import type { Epochs } from '../../platform/leases/lease-table.ts';
import { lockOwnedShards } from '../../platform/leases/lease-table.ts';
import {
  selectAnomalies,
  selectOrphanedAnomalies,
  type StoredAnomaly,
} from '../../platform/store/anomalies.ts';
import { selectCheckedSince } from './baselines-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectForms, upsertForms, type StoredForms } from './forms-table.ts';
import { yieldToChecks } from '../../platform/runtime/yield.ts';
import type { ScheduledMonitor, Scheduler } from '../../core/rounds/scheduler.ts';
import { runTask, type TaskRunner } from '../../platform/offload/task.ts';
import { LOAD_HOURS, LOAD_LATENCIES, loadHours, loadLatencies, type Learner } from './load.ts';
import { ending, type AnomalyChange } from './changes.ts';
import { AnomalyTracker, isLookedFor } from './tracker.ts';
import { writeChanges } from './write.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import type { CalmDeps } from '../../platform/runtime/calm.ts';

const LEARN_AT_ONCE = 500;
const LONGEST_YIELD_MS = 3_000;
/** A sweep scans all monitors and is not urgent, so it waits 1 ms for each, and at least this long. */
const SWEEP_EVERY_MS = 5_000;
const HOUR_MS = 3_600_000;
/** Shapes that change on every request are saved hourly; stable ones are saved once. */
const SAVE_EVERY_MS = HOUR_MS;
/** Per sweep, so 50,000 monitors are saved within twenty minutes. */
const SAVE_AT_ONCE = 2_500;
/** Load the next hour's baseline early, so that jobs running on the hour are expected. */
const AHEAD_MS = 600_000;

export interface AnomalyDetectorDeps extends TaskRunner, CalmDeps {
  readonly scheduler: Pick<Scheduler, 'get' | 'size'>;
  readonly keyRings: Pick<KeyRings, 'members'>;
  /** The shards this coordinator holds. Nothing is written for other shards. */
  readonly ownership: { readonly owned: Epochs };
  readonly me: Pick<Registration, 'id'>;
  readonly clock: Clock;
  /** How far the decision loop is behind. */
  readonly lagMs: () => number;
  readonly links: Pick<LinkSettings, 'apiUrl'>;
  readonly log: Logger;
}

export class AnomalyDetector extends BackgroundJob<AnomalyDetectorDeps> {
  protected readonly plan = { name: 'detect-anomalies', everyMs: 1_000, firstInMs: 1_000 };
  readonly #tracker: AnomalyTracker;
  #sweptAtMs = -Infinity;
  /** By the monotonic clock. Only a change makes an orphan. */
  #orphansAt = -Infinity;

  constructor(deps: AnomalyDetectorDeps, tracker = new AnomalyTracker(deps.scheduler)) {
    super(deps);
    this.#tracker = tracker;
  }

  /** How many monitors are waiting for their baselines. */
  get loading(): number {
    return this.#tracker.loading;
  }

  /** Called by the loop after each commit. Only updates memory. */
  observe(decisions: Pick<Decisions, 'results' | 'rounds'>): void {
    this.#tracker.observe(decisions);
  }

  /** For metrics. Null until the baseline is loaded on this coordinator. */
  latencyOf(id: string): LatencyState | null {
    return this.#tracker.latencyOf(id);
  }

  /** For metrics. Also null if the responses have no shape. */
  shapeOf(id: string): ShapeState | null {
    return this.#tracker.shapeOf(id);
  }

  /** The latency baseline from memory, or from the database if it is not tracked here. */
  async usualOf(definition: Monitor): Promise<LatencyState> {
    const { database, clock } = this.deps;
    if (!isLookedFor(definition, 'latency')) return UNKNOWN_LATENCY;
    const known = this.#tracker.latencyOf(definition.id);
    if (known !== null) return known;
    const nowMs = clock();
    const since = await selectCheckedSince(database, [definition.id]);
    const learner = { definition, sinceMs: since.get(definition.id) ?? nowMs, open: null };
    const learnt = await loadLatencies(database, {
      learners: [learner],
      regions: this.#regions,
      nowMs,
    });
    const hours = await loadHours(database, { since, hours: [Math.floor(nowMs / HOUR_MS)] });
    const state = learnt.get(definition.id) ?? UNKNOWN_LATENCY;
    return withHourly(state, hours.get(definition.id) ?? new Map());
  }

  /** Like `usualOf`, for the response shape. Stored shapes may be up to an hour old. */
  async usualFormOf(stored: Pick<ScheduledMonitor, 'definition' | 'checkDigest'>): Promise<Facets> {
    const { id } = stored.definition;
    const known = this.#tracker.shapeOf(id);
    if (known !== null) return known.facets;
    return formsOf((await selectForms(this.deps.database, [id])).get(id), stored);
  }

  /** Failed steps are retried in the next run. */
  async run(): Promise<void> {
    if (this.loading > 0) await yieldToChecks(this.deps.lagMs, LONGEST_YIELD_MS);
    const nowMs = this.deps.clock();
    const isSweeping =
      nowMs - this.#sweptAtMs >= Math.max(SWEEP_EVERY_MS, this.deps.scheduler.size);
    if (isSweeping) {
      this.#tracker.sweep();
      await this.#attempt(() => this.#endOrphaned());
    }
    await this.#attempt(() => this.#learn());
    await this.#attempt(() => this.#learnHours());
    await this.#attempt(() => this.#write());
    if (isSweeping) await this.#attempt(() => this.#saveForms());
  }

  get #regions(): number {
    return this.deps.keyRings.members.filter((member) => !isPush(member)).length;
  }

  /** Reads the database, because a monitor may have been deleted or changed while untracked. */
  async #endOrphaned(): Promise<void> {
    const { database, clock, ownership, calm } = this.deps;
    const [nowMs, at] = [clock(), performance.now()];
    const isKnown = calm.hasLastedSince(this.#orphansAt, ['alerts']);
    const orphans = isKnown ? [] : await selectOrphanedAnomalies(database);
    if (!isKnown && orphans.length === 0) this.#orphansAt = at;
    for (const { kind, scheduled, isChanged } of orphans) {
      if (!ownership.owned.has(scheduled.shard)) continue;
      this.#tracker.changes.add(
        ending(scheduled, kind, nowMs, isChanged ? 'changed' : 'unwatched'),
      );
    }
    this.#sweptAtMs = nowMs;
  }

  async #learn(): Promise<void> {
    const { database, clock } = this.deps;
    const tracker = this.#tracker;
    const unlearnt = tracker.unlearnt(LEARN_AT_ONCE);
    if (unlearnt.length === 0) return;
    const nowMs = clock();
    const ids = unlearnt.map(({ definition }) => definition.id);
    const since = await selectCheckedSince(database, ids);
    const open = await selectAnomalies(database, ids);
    const learners = unlearnt.map((scheduled): Learner => {
      const { id, mode, intervalMs } = scheduled.definition;
      const anomalies = anomalyPolicyOf(scheduled.definition);
      const sinceMs = since.get(id) ?? nowMs;
      return {
        definition: { id, mode, intervalMs, anomalies },
        sinceMs,
        open: openOf(open, scheduled, 'latency'),
      };
    });
    const wanted = { learners, regions: this.#regions, nowMs };
    const latencies = await runTask(this.deps, LOAD_LATENCIES, wanted);
    const forms = await selectForms(database, ids);
    for (const scheduled of unlearnt) {
      const { id } = scheduled.definition;
      const latency = latencies.get(id) ?? UNKNOWN_LATENCY;
      const shape = shapeOf(forms.get(id), openOf(open, scheduled, 'shape'), scheduled, latency);
      tracker.learn(scheduled, { latency, shape }, nowMs);
    }
  }

  async #learnHours(): Promise<void> {
    const { database, clock } = this.deps;
    const tracker = this.#tracker;
    const nowMs = clock();
    const first = Math.floor(nowMs / HOUR_MS);
    const last = Math.floor((nowMs + AHEAD_MS) / HOUR_MS);
    const ids = tracker.without(last, LEARN_AT_ONCE).map(({ definition }) => definition.id);
    if (ids.length === 0) return;
    const since = await selectCheckedSince(database, ids);
    const wanted = { since, hours: [...new Set([first, last])] };
    const hours = await runTask(this.deps, LOAD_HOURS, wanted);
    for (const id of ids) tracker.learnHours(id, last, hours.get(id) ?? new Map());
  }

  async #write(): Promise<void> {
    const { database, log } = this.deps;
    const tracker = this.#tracker;
    const changes = tracker.changes.take();
    if (changes.length === 0) return;
    try {
      await database.transaction((tx) => this.#writeChanges(tx, changes));
    } catch (error) {
      tracker.changes.giveBack(changes);
      throw error;
    }
    for (const { end, kind, scheduled, reason } of changes) {
      const what = end === null ? 'an anomaly began' : 'an anomaly ended';
      log.info({ monitor: scheduled.definition.id, kind, reason }, what);
    }
  }

  async #saveForms(): Promise<void> {
    const { database, clock } = this.deps;
    const nowMs = clock();
    const unsaved = this.#tracker.unsaved(nowMs - SAVE_EVERY_MS, SAVE_AT_ONCE);
    if (unsaved.length === 0) return;
    await database.transaction(async (tx) => {
      const still = await this.#stillHeld(tx, unsaved);
      const held = unsaved.filter(({ scheduled }) => still.has(scheduled.shard));
      await upsertForms(
        tx,
        held.map(({ scheduled, facets }) => storedFormsOf(scheduled, facets)),
      );
    });
    this.#tracker.saved(unsaved, nowMs);
  }

  /** Locks the shards that are still held until the transaction ends, and returns them. */
  #stillHeld(
    tx: Queryable,
    about: readonly { readonly scheduled: Pick<ScheduledMonitor, 'shard'> }[],
  ): Promise<Set<number>> {
    const { me, ownership } = this.deps;
    const shards = new Set(about.map(({ scheduled }) => scheduled.shard));
    return lockOwnedShards(
      tx,
      me.id,
      new Map([...ownership.owned].filter(([shard]) => shards.has(shard))),
    );
  }

  /** Stores an accepted shape with the end of its anomaly, so it stays normal after a takeover. */
  async #writeChanges(tx: Queryable, changes: readonly AnomalyChange[]): Promise<void> {
    const still = await this.#stillHeld(tx, changes);
    const held = changes.filter(({ scheduled }) => still.has(scheduled.shard));
    const accepted = held.filter(({ end }) => end === 'accepted');
    await upsertForms(
      tx,
      accepted.flatMap(({ scheduled }) => {
        const facets = this.#tracker.formsOf(scheduled);
        return facets === null ? [] : [storedFormsOf(scheduled, facets)];
      }),
    );
    await writeChanges(tx, held, this.deps.links);
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.fail(error);
    }
  }
}

/** The monitor's ongoing anomaly, unless its check has changed since. */
function openOf(
  stored: readonly StoredAnomaly[],
  { definition, checkDigest }: ScheduledMonitor,
  kind: AnomalyKind,
): StoredAnomaly | null {
  const goesOn = (one: StoredAnomaly): boolean =>
    one.monitor === definition.id && one.kind === kind && one.checkDigest === checkDigest;
  return stored.find(goesOn) ?? null;
}

function shapeOf(
  stored: StoredForms | undefined,
  open: StoredAnomaly | null,
  scheduled: ScheduledMonitor,
  { regions: heard }: LatencyState,
): ShapeState {
  const goesOn = open && {
    beganAtMs: open.beganAtMs,
    regions: new Set([...heard.keys(), ...Object.keys(open.regions)]),
  };
  return restoredShape(formsOf(stored, scheduled), goesOn, anomalyPolicyOf(scheduled.definition));
}

const storedFormsOf = (
  { definition, checkDigest }: Pick<ScheduledMonitor, 'definition' | 'checkDigest'>,
  facets: Facets,
): StoredForms => ({ monitor: definition.id, checkDigest, facets });

/** Shapes learnt for a different check do not apply. */
function formsOf(
  stored: StoredForms | undefined,
  { checkDigest }: Pick<ScheduledMonitor, 'checkDigest'>,
): Facets {
  return stored?.checkDigest === checkDigest ? stored.facets : {};
}
