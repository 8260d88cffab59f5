/** Dependencies between monitors that name each other by id. */
import type { Dependency } from '../selectors/selector.ts';

interface Dependent {
  readonly dependsOn?: readonly Dependency[] | undefined;
}

/** Explicit ids only. A selector's matches change over time, and may become empty. */
export const dependencyIdsOf = ({ dependsOn = [] }: Dependent): string[] =>
  dependsOn.filter((one) => typeof one === 'string');

/** The ids along a shortest path of dependencies between two monitors, both included; or null. */
export function dependencyPath(
  from: string,
  to: string,
  all: ReadonlyMap<string, Dependent>,
): string[] | null {
  // A Map iterates over what is added meanwhile, so it is also the queue of a breadth-first search.
  const reachedFrom = new Map<string, string | undefined>([[from, undefined]]);
  for (const id of reachedFrom.keys()) {
    const next = dependencyIdsOf(all.get(id) ?? {}).filter((one) => !reachedFrom.has(one));
    for (const one of next) reachedFrom.set(one, id);
  }
  if (!reachedFrom.has(to)) return null;
  const path = [];
  for (let id: string | undefined = to; id !== undefined; id = reachedFrom.get(id)) path.push(id);
  return path.toReversed();
}
