/** Maps the API's validation errors back to source lines. */
import { MONITOR_KIND, RESOURCE_KINDS, type TrustMonitorError } from '@trustmonitor/protocol';
import { inOrder, type Fault } from './fault.ts';
import { isInherited } from './inherit.ts';
import type { BodyOrigin, LoadedMonitors } from './load.ts';
import { at, parsePointer } from './pointer.ts';

/** Null if none of the error's fields maps to a file. */
export function faultsOfRefusal(
  error: Pick<TrustMonitorError, 'fields'>,
  loaded: LoadedMonitors,
): readonly Fault[] | null {
  const faults = error.fields.flatMap(
    ({ pointer, detail }) => faultAt(pointer, detail, loaded.origin) ?? [],
  );
  return faults.length === 0 ? null : inOrder(faults);
}

function faultAt(pointer: string, what: string, origin: BodyOrigin): Fault | null {
  const [section, ...rest] = parsePointer(pointer);
  if (section === 'defaults') return origin.defaults?.fault(['defaults', ...rest], what) ?? null;
  const kind = RESOURCE_KINDS.find(({ planKey }) => planKey === section);
  if (kind === undefined) return null;
  const [index, ...inside] = kind.isSingle ? ['0', ...rest] : rest;
  const placed = origin.sections.get(kind)?.[Number(index)];
  if (placed === undefined) return null;
  const { defaults } = origin;
  const written = at(placed.source.value, placed.path);
  if (kind === MONITOR_KIND && defaults !== null) {
    if (isInherited(inside, written, at(defaults.value, ['defaults'])))
      return defaults.fault(['defaults', ...inside], what);
  }
  return placed.source.fault([...placed.path, ...inside], what);
}
