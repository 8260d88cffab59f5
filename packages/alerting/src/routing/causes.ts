/**
 * Tracks monitors that are down, to inhibit their dependents' alerts. Selectors can create dependency cycles;
 * monitors in a cycle do not inhibit each other.
 */
import { isSelected, areApart, type Dependency, type Selectable } from '@trustmonitor/protocol';

export interface Dependent {
  readonly monitor: Selectable;
  readonly dependsOn: readonly Dependency[];
}

export class Causes {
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

  recovered(monitor: Selectable, ms: number): void {
    this.#recoveredAtMs.set(monitor.id, { monitor, ms });
    this.#found.clear();
  }

  /** The first of its dependencies that is down; null where none is. */
  downOf({ monitor, dependsOn }: Dependent): string | null {
    const isCause = (id: string): boolean => id !== monitor.id && !this.#reaches(id, monitor.id);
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
    of: 'down' | 'recovered',
    isMeant: (id: string) => boolean,
  ): string | null {
    for (const dependency of dependsOn) {
      const found = this.#matching(monitor, dependency, of).find(isMeant);
      if (found !== undefined) return found;
    }
    return null;
  }

  #matching(from: Selectable, dependency: Dependency, of: 'down' | 'recovered'): readonly string[] {
    const among = of === 'down' ? this.#down : this.#recoveredAtMs;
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

  /** Whether `from` depends on `to`, transitively through monitors that are down. */
  #reaches(from: string, to: string): boolean {
    const seen = new Set([from]);
    for (const id of seen) {
      const one = this.#down.get(id);
      if (one === undefined) continue;
      for (const dependency of one.dependsOn) {
        for (const next of this.#matching(one.monitor, dependency, 'down')) seen.add(next);
      }
    }
    return from !== to && seen.has(to);
  }
}
