/** Finds duplicate ids, within a file or across files. */
import { MONITOR_KIND, slugOf, type ResourceKind } from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Fault } from './fault.ts';
import { findNames } from './find-names.ts';
import { at, type Path } from './pointer.ts';

/** An item of a section, with its position. */
export interface Placed<T> {
  readonly source: SourceDocument;
  readonly path: Path;
  readonly item: T;
}

export function duplicates(kind: ResourceKind, items: readonly Placed<unknown>[]): Fault[] {
  const { singular, isNamed = false } = kind;
  const faults: Fault[] = [];
  const firstOf = new Map<string, Placed<unknown>>();
  for (const placed of items) {
    const key = isNamed && typeof at(placed.item, ['id']) !== 'string' ? 'name' : 'id';
    const written = at(placed.item, [key]);
    const value = written ?? (kind === MONITOR_KIND ? findNames(placed.item)?.name : undefined);
    // Invalid ids and names are reported elsewhere.
    if (typeof value !== 'string') continue;
    const id = key === 'id' ? value : slugOf(value);
    const first = firstOf.get(id);
    if (first === undefined) {
      firstOf.set(id, placed);
      continue;
    }
    const { file, line } = first.source.placeOf(first.path);
    const what = `makes a second ${singular} "${id}"; the first is at ${file}:${line}`;
    faults.push(
      placed.source.fault(written === undefined ? placed.path : [...placed.path, key], what),
    );
  }
  return faults;
}
