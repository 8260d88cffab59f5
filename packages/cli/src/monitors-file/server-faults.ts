/** Maps the API's validation errors back to source lines. */
import { RESOURCE_KINDS, type TrustMonitorError } from '@trustmonitor/protocol';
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
  const key = RESOURCE_KINDS.find(({ planKey }) => planKey === section)?.planKey;
  if (key === undefined) return null;
  if (key === 'routing') return origin.routing?.fault(['routing', ...rest], what) ?? null;
  const [index, ...inside] = rest;
  if (key !== 'monitors') {
    const item = origin[key][Number(index)];
    return item?.source.fault([...item.path, ...inside], what) ?? null;
  }
  const monitor = origin.monitors[Number(index)];
  if (monitor === undefined) return null;
  const [field = ''] = inside;
  const isInherited = at(monitor.item, [field]) === undefined && isDefault(origin, field);
  if (isInherited && origin.defaults !== null) {
    return origin.defaults.fault(['defaults', ...inside], what);
  }
  return monitor.source.fault([...monitor.path, ...inside], what);
}

function isDefault({ defaults }: BodyOrigin, key: string): boolean {
  return defaults !== null && at(defaults.value, ['defaults', key]) !== undefined;
}
