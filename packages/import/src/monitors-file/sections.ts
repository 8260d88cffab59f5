/** The top level of a monitors file, section by section. */
import {
  FiledDefaults,
  MAINTENANCE_KIND,
  maintenanceInputParser,
  MONITOR_KIND,
  monitorInputParser,
  OwnerName,
  parserOf,
  pickApiDefaults,
  pickBy,
  RESOURCE_KINDS,
  type FiledMonitor,
  type ResourceKind,
} from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Placed } from './duplicates.ts';
import type { Fault } from './fault.ts';
import { checkWindowsOf, monitorOf } from './filed-monitor.ts';
import type { Checks } from './host.ts';
import { inheritDefaults, isInherited } from './inherit.ts';
import { copyDeeply, isFields } from '../values.ts';
import { at, type Path } from './pointer.ts';
import { EXTENSION_PREFIX } from './resolve-anchors.ts';
import { findViolations, type Violation } from './violations.ts';
import { branchesOf, type SchemaNode } from './schema-node.ts';
import { findUnknownKeys, unknown, type UnknownKey } from './unknown-keys.ts';

export const API_VERSION = 'trustmonitor/v1';

const SECTIONS = [
  'apiVersion',
  'owner',
  'keepOwners',
  'defaults',
  'regions',
  ...RESOURCE_KINDS.map(({ section }) => section),
];

const ownerParser = parserOf(OwnerName);
const defaultsParser = parserOf(FiledDefaults);

/** Returns false if the document is not a map. */
export function checkTopLevel(source: SourceDocument, faults: Fault[]): boolean {
  const { value } = source;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    faults.push(source.fault([], `must be a map with the keys ${SECTIONS.join(', ')}`));
    return false;
  }
  for (const key of Object.keys(value)) {
    const what = checkKey(key, source);
    if (what !== null) faults.push(source.keyFault([key], what));
  }
  const path = ['apiVersion'];
  const version = at(value, path);
  if (version === undefined) {
    faults.push(source.fault(path, `is required; write "apiVersion: ${API_VERSION}" first`));
  } else if (version !== API_VERSION) {
    faults.push(source.fault(path, `must be ${API_VERSION}, the only supported version`));
  }
  return true;
}

function checkKey(key: string, source: SourceDocument): string | null {
  if (SECTIONS.includes(key)) return null;
  if (source.hasAnchor(key))
    return `is not a known field; to hold anchors, rename it to "${EXTENSION_PREFIX}${key}"`;
  return key === 'notifications'
    ? 'is not a known field; rename it to "channels"'
    : unknown(key, SECTIONS);
}

export function readOwner(source: SourceDocument, faults: Fault[]): OwnerName | null {
  return readValue(source, 'owner', OwnerName, faults, (value) => ownerParser.parse(value));
}

export function readKeepOwners(source: SourceDocument, faults: Fault[]): boolean {
  const value = at(source.value, ['keepOwners']) ?? false;
  if (typeof value !== 'boolean')
    faults.push(source.fault(['keepOwners'], 'must be true or false'));
  return value === true;
}

/** Without the fields that are named in `leftOut`. */
export function readDefaults(
  source: SourceDocument,
  faults: Fault[],
  checks: Checks,
  leftOut: ReadonlySet<string> = new Set(),
): FiledDefaults | null {
  const narrow = <T>(value: T) =>
    isFields(value) ? pickBy(value, (_value, name) => !leftOut.has(name)) : value;
  const written = readValue(source, 'defaults', FiledDefaults, faults, (value) => {
    const defaults = defaultsParser.parse(narrow(value));
    // Validate a dummy monitor to catch errors that the schema cannot. Its interval is long, so that
    // a default timeout is compared only with the intervals of real monitors.
    const interval = defaults.interval ?? '1d';
    checkMonitor({ name: 'x', url: 'http://x.invalid/', interval }, defaults, checks);
    return defaults;
  });
  return narrow(written);
}

/** The section's value as written; null if it is missing or invalid. */
function readValue<T>(
  source: SourceDocument,
  section: string,
  schema: object,
  faults: Fault[],
  check: (value: unknown) => T,
): T | null {
  const value = at(source.value, [section]) ?? null;
  return value !== null && checkValue(source, [section], schema, faults, check)
    ? (value as T)
    : null;
}

/** The section's items, including invalid ones, and monitors with the defaults. A single resource is a list of one. */
export function readSection(
  kind: ResourceKind,
  source: SourceDocument,
  defaults: FiledDefaults,
  faults: Fault[],
  checks: Checks,
  skipped?: ReadonlySet<unknown>,
): Placed<unknown>[] {
  const items = readItems(kind, source, faults).filter(({ item }) => skipped?.has(item) !== true);
  if (items.length === 0) return items;
  const check = checkOf(kind, defaults, checks);
  const inherited = kind === MONITOR_KIND ? defaults : {};
  for (const { path, item } of items) {
    checkValue(source, path, schemaFor(item, kind.input), faults, check, inherited);
  }
  return items.map((one) => ({ ...one, item: inheritDefaults(one.item, inherited) }));
}

function readItems(
  { isSingle, section }: ResourceKind,
  source: SourceDocument,
  faults: Fault[],
): Placed<unknown>[] {
  const value = at(source.value, [section]) ?? null;
  if (value === null) return [];
  if (isSingle) return [{ source, path: [section], item: value }];
  if (Array.isArray(value)) {
    return value.map((item: unknown, i) => ({ source, path: [section, String(i)], item }));
  }
  faults.push(source.fault([section], 'must be a list, each item after a dash'));
  return [];
}

/** Of a union, the branch for the item's type, so that keys of other types are reported as unknown. */
function schemaFor(item: unknown, schema: SchemaNode): SchemaNode {
  const type = at(item, ['type']);
  if (type === undefined) return schema;
  return (
    branchesOf(schema).find(({ properties }) => properties?.['type']?.const === type) ?? schema
  );
}

type Checked = Pick<ResourceKind, 'input' | 'validate'>;

/** Monitors and schedules are validated by packages that the descriptions cannot import. */
function checkOf(
  kind: Checked,
  defaults: FiledDefaults,
  checks: Checks,
): (item: unknown) => unknown {
  if (kind === MONITOR_KIND) return (item) => checkMonitor(item, defaults, checks);
  if (kind === MAINTENANCE_KIND) return (item) => checks.window(maintenanceInputParser.parse(item));
  if (kind.validate !== undefined) return (item) => kind.validate?.(item);
  const parser = parserOf(kind.input);
  return (item) => parser.parse(item);
}

function checkMonitor(written: unknown, defaults: FiledDefaults, checks: Checks): void {
  const monitor = inheritDefaults(written, defaults) as FiledMonitor;
  checks.monitor(monitorInputParser.parse(monitorOf(monitor)), pickApiDefaults(defaults));
  checkWindowsOf(monitor, checks);
}

/** Reports unknown keys and the errors of `check` with their positions. Returns true if valid. */
export function checkValue(
  source: SourceDocument,
  path: Path,
  schema: object,
  faults: Fault[],
  check: (value: unknown) => void,
  defaults: FiledDefaults = {},
): boolean {
  const value = at(source.value, path);
  const { unknownKeys, violations } = inspect(value, schema, check);
  for (const key of unknownKeys) faults.push(source.keyFault([...path, ...key.path], key.what));
  for (const { path: inside, what } of violations) {
    const origin = isInherited(inside, value, defaults) ? ' (it comes from defaults)' : '';
    faults.push(source.fault([...path, ...inside], what + origin));
  }
  return unknownKeys.length + violations.length === 0;
}

/** The errors of one resource that stands in no file. */
export function checkItem(
  kind: Checked,
  item: unknown,
  checks: Checks,
): Pick<Violation, 'path' | 'what'>[] {
  const found = inspect(item, schemaFor(item, kind.input), checkOf(kind, {}, checks));
  return [...found.unknownKeys, ...found.violations];
}

function inspect(value: unknown, schema: SchemaNode, check: (value: unknown) => void) {
  const unknownKeys = findUnknownKeys(value, schema, []);
  const violations = findViolations(withoutKeys(value, unknownKeys), schema, check).filter(
    (violation) => !followsFrom(violation, unknownKeys),
  );
  return { unknownKeys, violations };
}

/** A missing key next to a misspelt one is probably the same mistake. */
function followsFrom(violation: Violation, unknownKeys: readonly UnknownKey[]): boolean {
  const isInside = (parent: Path) =>
    unknownKeys.some(({ path }) => path.slice(0, -1).join('/') === parent.join('/'));
  return violation.isMissing ? isInside(violation.path.slice(0, -1)) : isInside(violation.path);
}

function withoutKeys(value: unknown, keys: readonly UnknownKey[]): unknown {
  const copy = copyDeeply(value);
  for (const { path } of keys) {
    const parent = at(copy, path.slice(0, -1)) as object;
    Reflect.deleteProperty(parent, path.at(-1) ?? '');
  }
  return copy;
}
