/**
 * Tracks each monitor's baselines (latency and response shape) and anomalies in memory. States of a
 * monitor:
 *
 *     unknown  -- an `up` vote is counted -----------> unlearnt
 *     unlearnt -- history is loaded (`detector.ts`) ---> followed
 *     followed -- a round closes --------------------> followed; an anomaly may start or end
 *     followed -- one anomaly kind is set to `off` --> followed for the other kind; the anomaly
 *                                                      ends, and learnt shapes are kept
 *     followed -- latency is enabled again ----------> unlearnt, keeping its shapes
 *     any      -- the check changes -----------------> unlearnt; its anomalies end
 *     any      -- unwatched, or all kinds `off` -----> unknown; `detector.ts` ends stored anomalies
 *
 * The tracker sees only counted votes, after they are committed. It never affects a verdict.
 */
import {
  formOf,
  UNKNOWN_SHAPE,
  withHourly,
  type Facets,
  type HourlyEstimate,
  type LatencyState,
  type ShapeState,
} from '@trustmonitor/alerting';
import {
  anomalyModeOf,
  checkKindOf,
  isProbed,
  leastLatencyUsOf,
  longestLatencyUsOf,
  uuid7Time,
  type AnomalyKind,
  type Monitor,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { ScheduledMonitor, Scheduler } from '../../core/rounds/scheduler.ts';
import { Packed, type Baselines } from './packed.ts';
import { PendingChanges } from './changes.ts';
import { judgeLatency, judgeShape, type RoundSamples } from './judge.ts';

/** A monitor's baselines as restored from history. */
export interface Learnt {
  readonly latency: LatencyState;
  readonly shape: ShapeState;
}

interface Followed {
  readonly checkDigest: string;
  /** The definition in use. `sweep` picks up changes. */
  definition: Monitor;
  /** Null until the history is loaded. */
  baselines: Packed | null;
  /** Votes of the open or most recent round. */
  round: RoundSamples | null;
  /** The last hour with a loaded baseline, in hours since the epoch. */
  hour: number;
  /** How many times the learnt shapes have changed. */
  formChanges: number;
  formsStoredAtMs: number;
}

/** Shapes that have changed since they were last saved. */
export interface UnsavedForms {
  readonly scheduled: ScheduledMonitor;
  readonly facets: Facets;
  readonly formChanges: number;
}

export class AnomalyTracker {
  readonly #scheduler: Pick<Scheduler, 'get'>;
  readonly #followed = new Map<string, Followed>();
  // The sets below index `#followed`: scanning 50,000 monitors would take 0.1 s every second.
  /** Monitors whose history must be loaded: new ones, and those with latency re-enabled. */
  readonly #unlearnt = new Set<string>();
  /** Monitors that may lack a baseline for the most recently requested hour. */
  readonly #behind = new Set<string>();
  #hour = -Infinity;
  /** Monitors whose shapes may have unsaved changes. */
  readonly #unsaved = new Set<string>();
  readonly changes = new PendingChanges();

  constructor(scheduler: Pick<Scheduler, 'get'>) {
    this.#scheduler = scheduler;
  }

  get loading(): number {
    return this.#unlearnt.size;
  }

  /** Called by the loop after each commit. */
  observe({ results, rounds }: Pick<Decisions, 'results' | 'rounds'>): void {
    for (const { result, counted } of results) {
      if (!counted || result.outcome !== 'up' || longestLatencyUsOf(result) <= 0) continue;
      const followed = this.#follow(this.#scheduler.get(result.monitor));
      if (followed === null || followed.checkDigest !== result.check) continue;
      const { round, region, response } = result;
      if (followed.round?.id !== round) followed.round = { id: round, latencies: [], forms: [] };
      const [latencyUs, longestUs] = [leastLatencyUsOf(result), longestLatencyUsOf(result)];
      followed.round.latencies.push({ region, latencyUs, longestUs });
      const form = formOf(response);
      if (form !== null) followed.round.forms.push({ region, form });
    }
    for (const { scheduled, effect } of rounds) this.#close(scheduled, effect.round.id);
  }

  /** Null until the history is loaded, or if detection is off. */
  latencyOf(id: string): LatencyState | null {
    return this.#followed.get(id)?.baselines?.read().latency ?? null;
  }

  /** Null in the same cases, and if the responses have no shape. */
  shapeOf(id: string): ShapeState | null {
    const shape = this.#followed.get(id)?.baselines?.read().shape ?? null;
    return shape === null || shape.regions.size === 0 ? null : shape;
  }

  /** Tracked monitors whose history is not loaded yet. */
  unlearnt(limit: number): ScheduledMonitor[] {
    return this.#some(this.#unlearnt, limit);
  }

  /** Tracked monitors that lack a baseline for this hour. */
  without(hour: number, limit: number): ScheduledMonitor[] {
    if (hour > this.#hour) for (const id of this.#followed.keys()) this.#behind.add(id);
    this.#hour = Math.max(hour, this.#hour);
    const isBehind = ({ definition, hour: known }: Followed) =>
      known < hour && !this.#unlearnt.has(definition.id) && isLookedFor(definition, 'latency');
    return this.#some(this.#behind, limit, isBehind);
  }

  /** Fills in missing baselines from history, unless the check changed while it was loading. */
  learn(
    { definition, checkDigest }: ScheduledMonitor,
    { latency, shape }: Learnt,
    atMs: number,
  ): void {
    const followed = this.#followed.get(definition.id);
    if (followed?.checkDigest !== checkDigest) return;
    this.#unlearnt.delete(definition.id);
    this.#behind.add(definition.id);
    if (followed.baselines === null) followed.formsStoredAtMs = atMs;
    followed.baselines ??= new Packed({ latency: null, shape });
    followed.hour = 0;
    update(followed, (known) => {
      if (isLookedFor(definition, 'latency')) known.latency ??= latency;
    });
  }

  /** Changed shapes that were last saved at or before `storedByMs`. */
  unsaved(storedByMs: number, limit: number): UnsavedForms[] {
    const isOldEnough = (followed: Followed): boolean => followed.formsStoredAtMs <= storedByMs;
    return this.#some(this.#unsaved, limit, isOldEnough).map((scheduled) => {
      const formChanges = this.#followed.get(scheduled.definition.id)?.formChanges ?? 0;
      return { scheduled, facets: this.formsOf(scheduled) ?? {}, formChanges };
    });
  }

  /** The learnt shapes; null if they belong to a different check. */
  formsOf({
    definition,
    checkDigest,
  }: Pick<ScheduledMonitor, 'definition' | 'checkDigest'>): Facets | null {
    const followed = this.#followed.get(definition.id);
    return followed?.checkDigest === checkDigest
      ? (followed.baselines?.read().shape.facets ?? null)
      : null;
  }

  /** Marks these shapes as saved. */
  saved(forms: readonly UnsavedForms[], atMs: number): void {
    for (const { scheduled, formChanges } of forms) {
      const followed = this.#followed.get(scheduled.definition.id);
      if (followed?.checkDigest !== scheduled.checkDigest) continue;
      followed.formsStoredAtMs = atMs;
      if (followed.formChanges === formChanges) this.#unsaved.delete(scheduled.definition.id);
    }
  }

  /** `estimates` is keyed by region; `hour` is the last hour it covers. */
  learnHours(id: string, hour: number, estimates: ReadonlyMap<string, HourlyEstimate[]>): void {
    const followed = this.#followed.get(id);
    if (followed === undefined) return;
    update(followed, (known) => {
      known.latency &&= withHourly(known.latency, estimates);
    });
    followed.hour = hour;
    this.#behind.delete(id);
  }

  /** Drops monitors that are no longer watched by this coordinator or have detection off. */
  sweep(): void {
    for (const [id, followed] of this.#followed) {
      const definition = this.#scheduler.get(id)?.definition;
      if (definition === followed.definition) continue;
      if (definition === undefined || !isFollowed(definition)) this.#forget(id);
      else this.#adapt(followed, definition);
    }
  }

  #some(
    ids: Iterable<string>,
    limit: number,
    test: (followed: Followed) => boolean = () => true,
  ): ScheduledMonitor[] {
    const found: ScheduledMonitor[] = [];
    for (const id of ids) {
      if (found.length >= limit) break;
      const followed = this.#followed.get(id);
      if (followed === undefined || !test(followed)) continue;
      const scheduled = this.#scheduler.get(id);
      if (scheduled?.checkDigest === followed.checkDigest) found.push(scheduled);
    }
    return found;
  }

  #follow(scheduled: ScheduledMonitor | undefined): Followed | null {
    if (scheduled === undefined || !isFollowed(scheduled.definition)) return null;
    const { definition, checkDigest } = scheduled;
    const known = this.#followed.get(definition.id);
    if (known?.checkDigest === checkDigest) return known;
    const followed: Followed = {
      checkDigest,
      definition,
      baselines: null,
      round: null,
      hour: 0,
      formChanges: 0,
      formsStoredAtMs: 0,
    };
    this.#forget(definition.id);
    this.#followed.set(definition.id, followed);
    this.#unlearnt.add(definition.id);
    return followed;
  }

  #forget(id: string): void {
    for (const known of [this.#followed, this.#unlearnt, this.#behind, this.#unsaved]) {
      known.delete(id);
    }
  }

  /** Clears the anomaly state of disabled kinds. `detector.ts` ends their stored rows. */
  #adapt(followed: Followed, definition: Monitor): void {
    followed.definition = definition;
    update(followed, (known) => {
      if (!isLookedFor(definition, 'latency')) known.latency = null;
      else if (known.latency === null) this.#unlearnt.add(definition.id);
      if (!isLookedFor(definition, 'shape')) {
        known.shape = { ...UNKNOWN_SHAPE, facets: known.shape.facets };
      }
    });
  }

  #close(scheduled: ScheduledMonitor, id: Uuid7): void {
    const { definition, checkDigest } = scheduled;
    const followed = this.#followed.get(definition.id);
    if (followed?.round?.id !== id || followed.checkDigest !== checkDigest) return;
    const { round } = followed;
    followed.round = null;
    const atMs = uuid7Time(id);
    update(followed, (known) => {
      const { facets } = known.shape;
      if (isLookedFor(definition, 'latency'))
        this.changes.add(judgeLatency(scheduled, known, round, atMs));
      if (isLookedFor(definition, 'shape'))
        this.changes.add(judgeShape(scheduled, known, round, atMs));
      if (known.shape.facets === facets) return;
      followed.formChanges += 1;
      this.#unsaved.add(definition.id);
    });
  }
}

/** Does nothing until the monitor's history is loaded. */
function update({ baselines }: Followed, change: (known: Baselines) => void): void {
  if (baselines === null) return;
  const known = baselines.read();
  change(known);
  baselines.write(known);
}

/** Whether any anomaly kind is enabled. Heartbeats have neither latency nor shape. */
function isFollowed(definition: Monitor): boolean {
  return isLookedFor(definition, 'latency') || isLookedFor(definition, 'shape');
}

export function isLookedFor(definition: Monitor, kind: AnomalyKind): boolean {
  const { check } = definition;
  const hasAny = kind === 'shape' ? checkKindOf(check).hasShape === true : isProbed(check);
  return hasAny && anomalyModeOf(definition, kind) !== 'off';
}
