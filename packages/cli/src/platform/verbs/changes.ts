/** Sets fields of a resource, and finds what that has changed. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Fields } from './view.ts';

export interface Assignment {
  /** A number is a position in a list. */
  readonly path: readonly (string | number)[];
  /** Undefined removes it. */
  readonly value: unknown;
}

interface Difference {
  readonly path: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
}

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Positions are those before any item is removed. Throws `input.invalid` for one beyond a list's end. */
export function withAssigned(fields: Fields, assignments: readonly Assignment[]): Fields {
  return withoutRemoved(
    assignments.reduce<unknown>((all, one) => assign(all, one, 0), fields),
  ) as Fields;
}

function assign(target: unknown, assignment: Assignment, depth: number): unknown {
  const { path, value } = assignment;
  const key = path[depth];
  if (key === undefined) return value;
  if (value === undefined && typeof target !== 'object') return target;
  if (typeof key === 'string') {
    // A new secret replaces the reference to the old one.
    const fields = isFields(target) && typeof target['secretRef'] !== 'string' ? target : {};
    return { ...fields, [key]: assign(fields[key], assignment, depth + 1) };
  }
  const items: readonly unknown[] = Array.isArray(target) ? target : [];
  if (key <= items.length)
    return items.toSpliced(key, 1, assign(items[key], assignment, depth + 1));
  const list = path.slice(0, depth).join('.');
  throw new TrustMonitorError(
    'input.invalid',
    `there is no ${list}.${key}; the next new item is ${list}.${items.length}`,
  );
}

function withoutRemoved(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== undefined).map(withoutRemoved);
  if (!isFields(value)) return value;
  const kept = Object.entries(value).filter(([, one]) => one !== undefined);
  return Object.fromEntries(kept.map(([name, one]) => [name, withoutRemoved(one)]));
}

/** A list counts as one value. */
export function listDifferences(
  before: unknown,
  after: unknown,
  path: readonly string[] = [],
): Difference[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isFields(before) || !isFields(after)) return [{ path, before, after }];
  return Object.keys({ ...before, ...after }).flatMap((name) =>
    listDifferences(before[name], after[name], [...path, name]),
  );
}

/** JSON Merge Patch (RFC 7396). */
export const toMergePatch = (differences: readonly Difference[]): Fields =>
  withAssigned(
    {},
    differences.map(({ path, after = null }) => ({ path, value: after })),
  );
