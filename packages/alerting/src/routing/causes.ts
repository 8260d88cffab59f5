/**
 * Tracks monitors that are down or fail in some regions, to inhibit their dependents' alerts. Selectors can create dependency cycles;
 * monitors in a cycle do not inhibit each other.
 */
import { isSelected, areApart, type Dependency, type Selectable } from '@trustmonitor/protocol';
import { isWorse, type Severity } from '../severity.ts';

export interface Dependent {
  readonly monitor: Selectable;
  readonly dependsOn: readonly Dependency[];
}

export interface RegionalFailure extends Dependent {
  readonly regions: readonly string[];
  readonly severity: Severity;
}

type Among = 'down' | 'regional' | 'recovered';

export class Causes {
  /** By monitor and alert, since a monitor can have a warning beside its incident. */
  readonly #regional = new Map<string, Dependent & { alerts: Map<string, RegionalFailure> }>();
  readonly #down = new Map<string, Dependent>();
  readonly #recoveredAtMs = new Map<string, { monitor: Selectable; ms: number }>();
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

  /** Whether the monitor has an alert for all of these regions. A milder one may have paged nobody, so it does not count. */
  covers(monitor: string, { regions, severity }: RegionalFailure): boolean {
    return [...(this.#regional.get(monitor)?.alerts.values() ?? [])].some(
      (one) =>
        !isWorse(severity, one.severity) && regions.every((region) => one.regions.includes(region)),
    );
  }

  /** The first of its dependencies that fails wherever it does. */
  findRegional(failure: RegionalFailure): string | null {
    const own = failure.monitor.id;
    const isCause = (id: string): boolean =>
      id !== own && this.covers(id, failure) && !this.#reaches(id, own, ['down', 'regional']);
    return this.#firstOf(failure, 'regional', isCause);
  }

  recovered(monitor: Selectable, ms: number): void {
    this.#recoveredAtMs.set(monitor.id, { monitor, ms });
    this.#found.clear();
  }

  /** The first of its dependencies that is down; null where none is. */
  downOf({ monitor, dependsOn }: Dependent): string | null {
    const isCause = (id: string): boolean =>
      id !== monitor.id && !this.#reaches(id, monitor.id, ['down']);
    return this.#firstOf({ monitor, dependsOn }, 'down', isCause);
  }

  /** The first dependency that recovered after `sinceMs`. */
  recoveredOf(
    { monitor, dependsOn }: Dependent,
    sinceMs: number,
  ): { readonly id: string; readonly ms: number } | null {
    const isRecent = (id: string): boolean =>
      id !== monitor.id && (this.#recoveredAtMs.get(id)?.ms ?? -Infinity) > sinceMs;
    const id = this.#firstOf({ monitor, dependsOn }, 'recovered', isRecent);
    return id === null ? null : { id, ms: this.#recoveredAtMs.get(id)?.ms ?? sinceMs };
  }

  #firstOf(
    { monitor, dependsOn }: Dependent,
    of: Among,
    isMeant: (id: string) => boolean,
  ): string | null {
    for (const dependency of dependsOn) {
      const found = this.#matching(monitor, dependency, of).find(isMeant);
      if (found !== undefined) return found;
    }
    return null;
  }

  #matching(from: Selectable, dependency: Dependency, of: Among): readonly string[] {
    const among = { down: this.#down, regional: this.#regional, recovered: this.#recoveredAtMs }[
      of
    ];
    if (typeof dependency === 'string') return among.has(dependency) ? [dependency] : [];
    const key = `${of} ${JSON.stringify([from.teams, dependency])}`;
    const known = this.#found.get(key);
    if (known !== undefined) return known;
    const found = [...among.values()].flatMap(({ monitor }) =>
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
