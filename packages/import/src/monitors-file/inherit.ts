/** Writes a file's `defaults` into a monitor. */
import { FiledMonitor, pickFitting } from '@trustmonitor/protocol';
import { isFields, type Fields } from '../values.ts';
import { findNames } from './find-names.ts';
import { at, type Path } from './pointer.ts';
import { memberOf, type SchemaNode } from './schema-node.ts';

/** Maps are merged by key, and the monitor's values win. Its `null` removes a default. Invalid input is left to the parser. */
export function inheritDefaults(monitor: unknown, defaults: Fields): unknown {
  if (!isFields(monitor) || Object.keys(defaults).length === 0) return monitor;
  const fitting = pickFitting(defaults, monitor);
  if (Object.keys(fitting).length === 0) return monitor;
  return mergeMaps(withoutConflicts(fitting, monitor), monitor, FiledMonitor);
}

/** Leaves out the defaults that contradict what the monitor says in another field. */
function withoutConflicts(defaults: Fields, monitor: Fields): Fields {
  const kept = { ...defaults };
  if (monitor['assertions'] !== undefined) delete kept['expected_status'];
  if (isFields(kept['http']) && hasOwnLogin(monitor)) {
    const { auth: _auth, ...http } = kept['http'];
    kept['http'] = http;
  }
  // The gateway that all monitors depend on is one of them.
  if (Array.isArray(kept['dependsOn']))
    kept['dependsOn'] = kept['dependsOn'].filter((other) => other !== findNames(monitor)?.id);
  if ('vendor' in kept && kept['vendor'] === findNames(monitor)?.id) delete kept['vendor'];
  return kept;
}

function hasOwnLogin(monitor: Fields): boolean {
  const [url, headers] = [monitor['url'] ?? monitor['endpoint'], at(monitor, ['http', 'headers'])];
  return (
    (typeof url === 'string' && /^\w+:\/\/[^/?#]*@/.test(url)) ||
    Object.keys(headers ?? {}).some((name) => name.toLowerCase() === 'authorization')
  );
}

function mergeMaps(defaults: Fields, own: Fields, schema: SchemaNode, parent = ''): Fields {
  const keyOf = (name: string) => (parent === 'headers' ? name.toLowerCase() : name);
  const merged = new Map(Object.entries(defaults).map((entry) => [keyOf(entry[0]), entry]));
  const inheritedKeys = new Set(merged.keys());
  for (const [name, value] of Object.entries(own)) {
    const key = keyOf(name);
    const [, inherited] = merged.get(key) ?? [];
    const member = memberOf(schema, name);
    // A union, such as `auth` or a secret, is one value, although it is written as a map.
    if (member?.type === 'object' && isFields(inherited) && isFields(value))
      merged.set(key, [name, mergeMaps(inherited, value, member, name)]);
    // A monitor without `client` would keep the one that it has.
    else if (value === null && inheritedKeys.has(key) && (parent !== '' || key !== 'client'))
      merged.delete(key);
    else merged.set(key, [name, value]);
  }
  return Object.fromEntries(merged.values());
}

/** Whether the field at `path` of a monitor is written in the defaults, and not in the monitor. */
export function isInherited(path: Path, monitor: unknown, defaults: unknown): boolean {
  const missing = path.findIndex((_name, i) => at(monitor, path.slice(0, i + 1)) === undefined);
  if (missing < 0) return false;
  // A monitor's own list replaces that of the defaults.
  if (Array.isArray(at(monitor, path.slice(0, missing)))) return false;
  return at(defaults, path.slice(0, missing + 1)) !== undefined;
}
