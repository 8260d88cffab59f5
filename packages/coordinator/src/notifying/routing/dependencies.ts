/** Validates dependencies between monitors: they must exist and form no cycle, and a vendor must be one. Members count too. */
import {
  aboutField,
  checkKindOf,
  decodeCheck,
  decodeType,
  dependencyIdsOf,
  dependencyPath,
  TrustMonitorError,
  isSelected,
  areApart,
  listWantedTraits,
  type Monitor,
  type Selector,
} from '@trustmonitor/protocol';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectMonitors,
  selectDependentsAround,
  type Dependent,
} from '../../platform/store/monitors.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { placeMonitors, type Reach } from '../../platform/teams/index.ts';
import { findMemberFaults, listMemberIds } from './members.ts';

export interface FaultyDependency {
  readonly monitor: string;
  /** Within the monitor. */
  readonly pointer: string;
  readonly detail: string;
}

export interface DependencyChange {
  readonly written: readonly Monitor[];
  /** Ids. */
  readonly removed: readonly string[];
  /** Errors name only these monitors. */
  readonly reach: Reach;
}

/** Checks the written monitors against the state after the whole change. */
export async function faultyDependencies(
  db: Queryable,
  change: DependencyChange,
): Promise<FaultyDependency[]> {
  if (change.written.every(isIndependent)) return [];
  return [
    ...faultsOf(change, await readAfter(db, change)),
    ...(await findVendorFaults(db, change)),
  ];
}

/** Throws `monitor.needed` if an unchanged monitor depends on a removed one. */
export async function requireUnneeded(db: Queryable, change: DependencyChange): Promise<void> {
  if (change.removed.length === 0) return;
  refuseNeeded(change, await readAfter(db, change));
}

/**
 * Locks dependencies until the transaction ends, since two writers could form a cycle together.
 * Throws `monitor.needed`, or `input.invalid` with a pointer into the monitor.
 */
export async function requireDependencies(tx: Queryable, change: DependencyChange): Promise<void> {
  if (change.removed.length === 0 && change.written.every(isIndependent)) return;
  await lock(tx, 'dependencies');
  const all = await readAfter(tx, change);
  refuseNeeded(change, all);
  const [first] = [...faultsOf(change, all), ...(await findVendorFaults(tx, change))];
  if (first === undefined) return;
  const { monitor, pointer, detail } = first;
  throw new TrustMonitorError('input.invalid', aboutField(pointer, `of ${monitor} ${detail}`), {
    where: pointer,
    fields: [{ pointer, detail }],
    hint: adviseOn(pointer),
  });
}

function adviseOn(pointer: string): string {
  if (pointer === '/vendor') return 'Write the id of a monitor of type vendor.';
  return pointer.startsWith('/dependsOn')
    ? 'Name other monitors that do not depend on this one: [db], or [{labels: {host: web-1}}].'
    : 'Create the members first, and name at least as many as `downWhen` asks for.';
}

const isIndependent = ({ dependsOn = [], vendor, check }: Monitor): boolean =>
  dependsOn.length === 0 && vendor === undefined && decodeType(check) !== 'composite';

async function findVendorFaults(
  db: Queryable,
  { written, removed }: DependencyChange,
): Promise<FaultyDependency[]> {
  const ids = written.flatMap(({ vendor }) => vendor ?? []);
  if (ids.length === 0) return [];
  const stored = (await selectMonitors(db, ids)).map(({ definition }) => definition);
  const types = new Map(
    [...stored, ...written].map(({ id, check }) => [id, checkKindOf(check).type]),
  );
  const findFault = (id: string): string | null => {
    if (removed.includes(id)) return `${id} is deleted by the same plan`;
    if (!types.has(id)) return `there is no monitor ${id}`;
    return types.get(id) === 'vendor' ? null : `${id} is not a monitor of type vendor`;
  };
  return written.flatMap(({ id, vendor }) => {
    const detail = vendor === undefined ? null : findFault(vendor);
    return detail === null ? [] : { monitor: id, pointer: '/vendor', detail };
  });
}

type Dependents = ReadonlyMap<string, Dependent>;

/** Of the stored monitors, it has only those that the change may concern. */
async function readAfter(
  db: Queryable,
  { written, removed, reach }: DependencyChange,
): Promise<Dependents> {
  const wanted = written.flatMap(({ dependsOn = [], check }) =>
    dependsOn.concat(decodeCheck(check).rule?.members ?? []),
  );
  const composites = written.flatMap(({ id, check }) =>
    decodeType(check) === 'composite' ? id : [],
  );
  const stored = await selectDependentsAround(db, listWantedTraits(wanted), [
    ...removed,
    ...composites,
  ]);
  const all = new Map(stored.map((one) => [one.id, one]));
  for (const id of removed) all.delete(id);
  for (const one of await placeMonitors(db, reach, written))
    all.set(one.id, { ...one, rule: decodeCheck(one.check).rule ?? null });
  return all;
}

const nameOf = (monitor: Dependent, reach: Reach): string =>
  reach.has(monitor) ? monitor.id : 'a monitor of another team';

function refuseNeeded({ written, removed, reach }: DependencyChange, all: Dependents): void {
  const rewritten = new Set(written.map(({ id }) => id));
  const others = [...all.values()].filter(({ id }) => !rewritten.has(id));
  const needed = removed.flatMap((id) => {
    const by = others
      .filter((one) => [one.vendor, ...dependencyIdsOf(one), ...listMemberIds(one)].includes(id))
      .map((other) => nameOf(other, reach));
    return by.length === 0 ? [] : [`${id} is needed by ${listSome(by)}`];
  });
  if (needed.length === 0) return;
  throw new TrustMonitorError('monitor.needed', listSome(needed), {
    hint: 'Remove it from the members, dependsOn or vendor of those monitors first, or delete them with it.',
  });
}

function faultsOf(
  { written, removed, reach }: DependencyChange,
  all: Dependents,
): FaultyDependency[] {
  const ofMembers = written.flatMap((one) =>
    findMemberFaults(one, all, reach).map((fault) => ({ monitor: one.id, ...fault })),
  );
  const ofDependencies = written.flatMap(({ id, dependsOn = [] }) =>
    dependsOn.flatMap((other, i) => {
      const detail =
        typeof other !== 'string'
          ? faultOfSelector(id, other, all, reach)
          : removed.includes(other)
            ? `${other} is deleted by the same plan`
            : faultOf(id, other, all, reach);
      return detail === null ? [] : [{ monitor: id, pointer: `/dependsOn/${i}`, detail }];
    }),
  );
  return [...ofDependencies, ...ofMembers];
}

function faultOfSelector(
  id: string,
  selector: Selector,
  all: Dependents,
  reach: Reach,
): string | null {
  const isHidden = (one: Dependent) => !reach.has(one) && areApart(all.get(id) ?? {}, one);
  const isFound = [...all.values()].some(
    (one) => one.id !== id && isSelected(one, selector) && !isHidden(one),
  );
  return isFound ? null : 'matches no other monitor';
}

function faultOf(id: string, other: string, all: Dependents, reach: Reach): string | null {
  if (!all.has(other)) return `there is no monitor ${other}`;
  const path = dependencyPath(other, id, all);
  const names = path?.flatMap((step) => all.get(step) ?? []).map((step) => nameOf(step, reach));
  return names === undefined ? null : `forms a cycle: ${[id, ...names].join(' -> ')}`;
}
