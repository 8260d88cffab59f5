/** Converts a complete monitor to its shortest equivalent input. */
import { checkKindOf } from '../check-definitions/check.ts';
import { completeMonitor } from './complete-monitor.ts';
import { FIELD_ROWS, usesField } from './fields-and-defaults.ts';
import { monitorInputParser, type MonitorSpec } from './monitor-input.ts';
import type { Monitor } from './monitor.ts';
import { isObject, pickBy } from '../values/objects.ts';
import { difference, given, type Fields } from '../check-definitions/written-fields.ts';

/** Without the id a new name would make another monitor. */
const KEPT: readonly string[] = ['id', 'name'];

/**
 * Secrets stay references (`{ secretRef: NAME }`). Retry backoff and classes have no input form, and revert to their
 * defaults.
 */
export function writtenMonitor(monitor: Monitor): MonitorSpec {
  const full = writtenInFull(monitor);
  const meaning = meaningOf(full);
  const isSame = (shorter: Fields): boolean => meaningOf(shorter) === meaning;
  const { input } = checkKindOf(monitor.check);
  const own = pickBy(full, (_value, name) => name in input);
  const guess = withoutDefaults(full, own);
  // If the guess is equivalent, only the fields that it always keeps are left to try.
  const shortest = isSame(guess)
    ? shortened(guess, isSame, [...TARGET, String(full['type'])])
    : shortened(full, isSame);
  // In the order of the table of fields, which begins with the id, the name and the target.
  const ordered = { ...pickBy(full, (_value, name) => name in shortest), ...shortest };
  return monitorInputParser.parse(ordered) as MonitorSpec;
}

const TARGET: readonly string[] = ['type', 'port', 'interval'];

/**
 * Drops all of the type's defaults at once, which is 30 times faster than field by field. The result can be wrong if
 * defaults depend on each other, so the caller checks it.
 */
function withoutDefaults(full: Fields, own: Fields): Fields {
  const { id, name, type, url, host, port, interval } = full;
  const target = { id, name, type, url, host, interval };
  const bare = [target, { ...target, port }, { ...target, port, ...own }];
  const usual = bare.map(defaultsOf).find((found) => found !== null);
  if (!usual) return full;
  const rest = difference(full, usual);
  const present = pickBy(target, (value) => value !== undefined);
  return { ...rest, ...present, ...pickBy(own, Array.isArray) };
}

/** Null if the fields are not enough for a monitor. */
function defaultsOf(bare: Fields): Fields | null {
  try {
    return writtenInFull(completeMonitor(bare));
  } catch {
    return null;
  }
}

/** Equal for two inputs that complete to the same monitor; null for invalid input. */
function meaningOf(input: Fields): string | null {
  try {
    return JSON.stringify(completeMonitor(monitorInputParser.parse(input)));
  } catch {
    return null;
  }
}

/** Drops every redundant field, at any depth. */
function shortened(
  input: Fields,
  isSame: (shorter: Fields) => boolean,
  names = Object.keys(input),
): Fields {
  let shortest = input;
  for (const [name, value] of Object.entries(input)) {
    if (KEPT.includes(name) || !names.includes(name)) continue;
    const rest = pickBy(shortest, (_value, other) => other !== name);
    if (isSame(rest)) {
      shortest = rest;
    } else if (isObject(value)) {
      const whole = shortest;
      const inside = shortened(value, (shorter) => isSame({ ...whole, [name]: shorter }));
      shortest = { ...whole, [name]: inside };
    }
  }
  return shortest;
}

/** The written form with every default spelled out. */
export function writtenInFull(monitor: Monitor): Fields {
  const kind = checkKindOf(monitor.check);
  const entries = FIELD_ROWS.flatMap(([name, { written }]) => [
    [name, usesField(kind, name) ? written?.(monitor) : null] as const,
    // The type's own fields follow the target.
    ...(name === 'port' ? Object.entries(kind.written(monitor.check)) : []),
  ]);
  return given(Object.fromEntries(entries.filter(([, value]) => value !== undefined)));
}
