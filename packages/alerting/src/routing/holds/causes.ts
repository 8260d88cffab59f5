/**
 * Tracks monitors that are down or fail in some regions, to inhibit their dependents' alerts. Selectors can create dependency cycles;
 * monitors in a cycle do not inhibit each other.
 */
import {
  areApart,
  isSelected,
  listTraits,
  listWantedTraits,
  TraitIndex,
  type Dependency,
  type Selectable,
} from '@trustmonitor/protocol';
import { isWorse, type Severity } from '../../severity.ts';

export interface Dependent {
  readonly monitor: Selectable;
  readonly dependsOn: readonly Dependency[];
}

export interface RegionalFailure extends Dependent {
  readonly regions: readonly string[];
  readonly severity: Severity;
}

type Among = 'down' | 'regional' | 'recovered';

/** By the monitor's id. */
class MonitorMap<Value extends { readonly monitor: Selectable }> extends Map<string, Value> {
  #index: TraitIndex<string> | undefined;

  override set(id: string, value: Value): this {
    this.#index?.add(id, listTraits(value.monitor));
    return super.set(id, value);
  }

  override delete(id: string): boolean {
    this.#index?.delete(id);
    return super.delete(id);
  }

  /** At least those that the dependency selects, in the map's order. */
  listCandidates(dependency: Dependency): Selectable[] {
    this.#index ??= TraitIndex.of(this, ({ monitor }) => listTraits(monitor));
    const ids = this.#index.find(listWantedTraits([dependency]));
    return ids.flatMap((id) => this.get(id)?.monitor ?? []);
  }
}

export class Causes {
  /** By monitor and alert, since a monitor can have a warning beside its incident. */
  readonly #regional = new MonitorMap<Dependent & { alerts: Map<string, RegionalFailure> }>();
  readonly #down = new MonitorMap<Dependent>();
  readonly #recoveredAtMs = new MonitorMap<{ monitor: Selectable; ms: number }>();
  /** Selector matches, cached until a monitor goes down or recovers. */
  #found = new Map<string, string[]>();

  down(dependent: Dependent): void {
    this.#down.set(dependent.monitor.id, dependent);
    this.#found.clear();
  }

  up(monitor: string): void {
    if (this.#down.delete(monitor)) this.#found.clear();
  }

  failsInRegions(key: string, failure: RegionalFailure): void {
    const { monitor, dependsOn } = failure;
    const alerts = new Map(this.#regional.get(monitor.id)?.alerts).set(key, failure);
    this.#regional.set(monitor.id, { monitor, dependsOn, alerts });
    this.#found.clear();
  }

  endInRegions(key: string, monitor: string): void {
    const alerts = this.#regional.get(monitor)?.alerts;
    if (alerts?.delete(key) !== true || alerts.size > 0) return;
    this.#regional.delete(monitor);
    this.#found.clear();
  }

  isDown(monitor: string): boolean {
    return this.#down.has(monitor);
  }

  /** The keys of the monitor's alerts that are about all of these regions, and no milder. */
  listAlike(monitor: string, { regions, severity }: RegionalFailure): string[] {
    return [...(this.#regional.get(monitor)?.alerts ?? [])].flatMap(([key, one]) =>
      !isWorse(severity, one.severity) && regions.every((region) => one.regions.includes(region))
        ? key
        : [],
    );
  }

  /** The keys of the alerts of those dependencies that fail wherever it does. */
  *listRegional(failure: RegionalFailure): Generator<string> {
    for (const id of this.#list(failure, 'regional'))
      if (!this.#reaches(id, failure.monitor.id, ['down', 'regional']))
        yield* this.listAlike(id, failure);
  }

  recovered(monitor: Selectable, ms: number): void {
    this.#recoveredAtMs.set(monitor.id, { monitor, ms });
    this.#found.clear();
  }

  /** Its dependencies that are down. */
  *listDown(one: Dependent): Generator<string> {
    for (const id of this.#list(one, 'down'))
      if (!this.#reaches(id, one.monitor.id, ['down'])) yield id;
  }

  listRecovered(one: Dependent): { readonly monitor: Selectable; readonly ms: number }[] {
    return [...this.#list(one, 'recovered')].flatMap((id) => this.#recoveredAtMs.get(id) ?? []);
  }

  *#list({ monitor, dependsOn }: Dependent, of: Among): Generator<string> {
    for (const dependency of dependsOn)
      for (const id of this.#matching(monitor, dependency, of)) if (id !== monitor.id) yield id;
  }

  #matching(from: Selectable, dependency: Dependency, of: Among): readonly string[] {
    const among = { down: this.#down, regional: this.#regional, recovered: this.#recoveredAtMs }[
      of
    ];
    if (typeof dependency === 'string') return among.has(dependency) ? [dependency] : [];
    const key = `${of} ${JSON.stringify([from.teams, dependency])}`;
    const known = this.#found.get(key);
    if (known !== undefined) return known;
    const found = among
      .listCandidates(dependency)
      .flatMap((monitor) =>
        !areApart(from, monitor) && isSelected(monitor, dependency) ? [monitor.id] : [],
      );
    this.#found.set(key, found);
    return found;
  }

  /** Whether `from` depends on `to`, transitively through monitors that fail in these ways. */
  #reaches(from: string, to: string, ways: readonly Among[]): boolean {
    const seen = new Set([from]);
    for (const id of seen) {
      const one = this.#down.get(id) ?? this.#regional.get(id);
      if (one === undefined) continue;
      for (const dependency of one.dependsOn) {
        const found = ways.flatMap((way) => this.#matching(one.monitor, dependency, way));
        if (found.includes(to)) return true;
        for (const next of found) seen.add(next);
      }
    }
    return false;
  }
}
