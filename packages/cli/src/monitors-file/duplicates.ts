/** Finds duplicate ids, within a file or across files. */
import { monitorNameOf, slugOf, type MonitorInput } from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Fault } from './fault.ts';
import { at, type Path } from './pointer.ts';

/** An item of a section, with its position. */
export interface Placed<T> {
  readonly source: SourceDocument;
  readonly path: Path;
  readonly item: T;
}

/** The noun for each section's items, and whether an item's id defaults to its name. */
const KINDS = {
  monitors: { noun: 'monitor', isNamed: true },
  channels: { noun: 'channel', isNamed: false },
  slos: { noun: 'objective', isNamed: true },
  statusPages: { noun: 'status page', isNamed: false },
  maintenance: { noun: 'window of maintenance', isNamed: false },
};

export function duplicates(kind: keyof typeof KINDS, items: readonly Placed<unknown>[]): Fault[] {
  const { noun, isNamed } = KINDS[kind];
  const faults: Fault[] = [];
  const firstOf = new Map<string, Placed<unknown>>();
  for (const placed of items) {
    const key = isNamed && typeof at(placed.item, ['id']) !== 'string' ? 'name' : 'id';
    const written = at(placed.item, [key]);
    const value = written ?? (kind === 'monitors' ? defaultName(placed.item) : undefined);
    // Invalid ids and names are reported elsewhere.
    if (typeof value !== 'string') continue;
    const id = key === 'id' ? value : slugOf(value);
    const first = firstOf.get(id);
    if (first === undefined) {
      firstOf.set(id, placed);
      continue;
    }
    const { file, line } = first.source.placeOf(first.path);
    const what = `makes a second ${noun} "${id}"; the first is at ${file}:${line}`;
    faults.push(
      placed.source.fault(written === undefined ? placed.path : [...placed.path, key], what),
    );
  }
  return faults;
}

/** The address of a monitor without a name; undefined if it has no valid one. */
function defaultName(item: unknown): string | undefined {
  try {
    return monitorNameOf(item as MonitorInput);
  } catch {
    return undefined;
  }
}
