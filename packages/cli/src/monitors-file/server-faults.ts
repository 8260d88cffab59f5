/** Maps the API's validation errors back to source lines. */
import type { TrustMonitorError } from '@trustmonitor/protocol';
import { inOrder, type Fault } from './fault.ts';
import type { BodyOrigin, LoadedMonitors } from './load.ts';
import { at, parsePointer } from './pointer.ts';

/** Null if none of the error's fields maps to a file. */
export function faultsOfRefusal(
  error: TrustMonitorError,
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
  if (section === 'routing') return origin.routing?.fault(['routing', ...rest], what) ?? null;
  const [index, ...inside] = rest;
  if (section === 'channels' || section === 'slos' || section === 'maintenance') {
    const item = origin[section][Number(index)];
    return item?.source.fault([...item.path, ...inside], what) ?? null;
  }
  if (section !== 'monitors') return null;
  const monitor = origin.monitors[Number(index)];
  if (monitor === undefined) return null;
  const [key = ''] = inside;
  const isInherited = at(monitor.item, [key]) === undefined && isDefault(origin, key);
  if (isInherited && origin.defaults !== null) {
    return origin.defaults.fault(['defaults', ...inside], what);
  }
  return monitor.source.fault([...monitor.path, ...inside], what);
}

function isDefault({ defaults }: BodyOrigin, key: string): boolean {
  return defaults !== null && at(defaults.value, ['defaults', key]) !== undefined;
}
