/** Validates dependencies between monitors: they must exist and form no cycle. */
import {
  dependencyIdsOf,
  dependencyPath,
  TrustMonitorError,
  isSelected,
  type Selector,
} from '@trustmonitor/protocol';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectDependents, type Dependent } from '../../platform/store/monitors.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Reach } from '../../platform/teams/index.ts';

export interface FaultyDependency {
  readonly monitor: string;
  /** Within the monitor. */
  readonly pointer: string;
  readonly detail: string;
}

export interface DependencyChange {
  readonly written: readonly Dependent[];
  /** Ids. */
  readonly removed: readonly string[];
  /** Errors name only these monitors. Default: all. */
  readonly reach?: Reach;
}

/** Checks the written monitors against the state after the whole change. */
export async function faultyDependencies(
  db: Queryable,
  change: DependencyChange,
): Promise<FaultyDependency[]> {
  if (change.written.every(isIndependent)) return [];
  return faultsOf(change, afterChange(await selectDependents(db), change));
}

/** Throws `monitor.needed` if an unchanged monitor depends on a removed one. */
export async function requireUnneeded(db: Queryable, change: DependencyChange): Promise<void> {
  if (change.removed.length === 0) return;
  refuseNeeded(change, afterChange(await selectDependents(db), change));
}

/**
 * Locks dependencies until the transaction ends, since two writers could form a cycle together.
 * Throws `monitor.needed`, or `input.invalid` with a pointer into the monitor.
 */
export async function requireDependencies(tx: Queryable, change: DependencyChange): Promise<void> {
  if (change.removed.length === 0 && change.written.every(isIndependent)) return;
  await lock(tx, 'dependencies');
  const all = afterChange(await selectDependents(tx), change);
  refuseNeeded(change, all);
  const [first] = faultsOf(change, all);
  if (first === undefined) return;
  const { monitor, pointer, detail } = first;
  throw new TrustMonitorError('input.invalid', `${pointer} of ${monitor} ${detail}`, {
    where: pointer,
    fields: [{ pointer, detail }],
    hint: 'Name other monitors that do not depend on this one: [db], or [{labels: {host: web-1}}].',
  });
}

const isIndependent = ({ dependsOn = [] }: Dependent): boolean => dependsOn.length === 0;

type Dependents = ReadonlyMap<string, Dependent>;

function afterChange(
  stored: readonly Dependent[],
  { written, removed }: DependencyChange,
): Dependents {
  const all = new Map(stored.map((one) => [one.id, one]));
  for (const id of removed) all.delete(id);
  for (const one of written) all.set(one.id, one);
  return all;
}

const nameOf = (monitor: Dependent, reach: Reach | undefined): string =>
  reach?.has(monitor) === false ? 'a monitor of another team' : monitor.id;

function refuseNeeded({ written, removed, reach }: DependencyChange, all: Dependents): void {
  const rewritten = new Set(written.map(({ id }) => id));
  const others = [...all.values()].filter(({ id }) => !rewritten.has(id));
  const needed = removed.flatMap((id) => {
    const by = others
      .filter((one) => dependencyIdsOf(one).includes(id))
      .map((other) => nameOf(other, reach));
    return by.length === 0 ? [] : [`${id} is needed by ${listSome(by)}`];
  });
  if (needed.length === 0) return;
  throw new TrustMonitorError('monitor.needed', listSome(needed), {
    hint: 'Remove it from the dependsOn of those monitors first, or delete them with it.',
  });
}

function faultsOf(
  { written, removed, reach }: DependencyChange,
  all: Dependents,
): FaultyDependency[] {
  return written.flatMap(({ id, dependsOn = [] }) =>
    dependsOn.flatMap((other, i) => {
      const detail =
        typeof other !== 'string'
          ? faultOfSelector(id, other, all)
          : removed.includes(other)
            ? `${other} is deleted by the same plan`
            : faultOf(id, other, all, reach);
      return detail === null ? [] : [{ monitor: id, pointer: `/dependsOn/${i}`, detail }];
    }),
  );
}

function faultOfSelector(id: string, selector: Selector, all: Dependents): string | null {
  const isFound = [...all.values()].some((one) => one.id !== id && isSelected(one, selector));
  return isFound ? null : 'matches no other monitor';
}

function faultOf(id: string, other: string, all: Dependents, reach?: Reach): string | null {
  if (!all.has(other)) return `there is no monitor ${other}`;
  const path = dependencyPath(other, id, all);
  const names = path?.flatMap((step) => all.get(step) ?? []).map((step) => nameOf(step, reach));
  return names === undefined ? null : `forms a cycle: ${[id, ...names].join(' -> ')}`;
}
