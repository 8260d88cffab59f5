/** The top level of a monitors file, section by section. */
import { requireRuns } from '@trustmonitor/alerting';
import { validateMonitor } from '@trustmonitor/probes/validate';
import {
  ChannelInput,
  channelParser,
  completeRouting,
  completeSlo,
  FiledMonitor,
  MaintenanceInput,
  maintenanceInputParser,
  MonitorDefaults,
  monitorInputParser,
  OwnerName,
  parserOf,
  RESOURCE_KINDS,
  RoutingInput,
  routingInputParser,
  SloInput,
  sloInputParser,
  StatusPage,
  type CheckDefinition,
} from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Placed } from './duplicates.ts';
import type { Fault } from './fault.ts';
import { checkWindowsOf, monitorOf, validateWindow } from './filed-monitor.ts';
import { at, type Path } from './pointer.ts';
import { findViolations, type Violation } from './violations.ts';
import { branchesOf, type SchemaNode } from './schema-node.ts';
import { findUnknownKeys, unknown, type UnknownKey } from './unknown-keys.ts';

export const API_VERSION = 'trustmonitor/v1';

const SECTIONS = [
  'apiVersion',
  'owner',
  'defaults',
  'regions',
  ...RESOURCE_KINDS.map(({ section }) => section),
];

const ownerParser = parserOf(OwnerName);
const pageParser = parserOf(StatusPage);
const defaultsParser = parserOf(MonitorDefaults);

/** Returns false if the document is not a map. */
export function checkTopLevel(source: SourceDocument, faults: Fault[]): boolean {
  const { value } = source;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    faults.push(source.fault([], `must be a map with the keys ${SECTIONS.join(', ')}`));
    return false;
  }
  for (const key of Object.keys(value)) {
    if (!SECTIONS.includes(key)) faults.push(source.keyFault([key], unknown(key, SECTIONS)));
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

export function readOwner(source: SourceDocument, faults: Fault[]): OwnerName | null {
  return readValue(source, 'owner', OwnerName, faults, (value) => ownerParser.parse(value));
}

export function readDefaults(source: SourceDocument, faults: Fault[]): MonitorDefaults | null {
  return readValue(source, 'defaults', MonitorDefaults, faults, (value) => {
    const defaults = defaultsParser.parse(value);
    // Validate a dummy monitor to catch errors that the schema cannot. Its interval is long, so that
    // a default timeout is compared only with the intervals of real monitors.
    const interval = defaults.interval ?? '1d';
    validateMonitor({ name: 'x', url: 'http://x.invalid/', interval }, defaults);
    return defaults;
  });
}

export function readRouting(source: SourceDocument, faults: Fault[]): RoutingInput | null {
  return readValue(source, 'routing', RoutingInput, faults, (value) => {
    const routing = routingInputParser.parse(value);
    completeRouting(routing);
    return routing;
  });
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

export function readChannels(source: SourceDocument, faults: Fault[]): Placed<ChannelInput>[] {
  const channels = readList<ChannelInput>(source, 'notifications', faults);
  for (const { path, item } of channels) {
    checkValue(source, path, kindOf(item), faults, (value) => channelParser.parse(value));
  }
  return channels;
}

/** The schema for this channel type, so that keys of other types are reported as unknown. */
function kindOf(channel: unknown): SchemaNode {
  const type = at(channel, ['type']);
  const kinds = branchesOf(ChannelInput);
  return kinds.find(({ properties }) => properties?.['type']?.const === type) ?? ChannelInput;
}

export function readSlos(source: SourceDocument, faults: Fault[]): Placed<SloInput>[] {
  const slos = readList<SloInput>(source, 'slos', faults);
  const check = (value: unknown) => completeSlo(sloInputParser.parse(value));
  for (const { path } of slos) checkValue(source, path, SloInput, faults, check);
  return slos;
}

export function readMaintenance(
  source: SourceDocument,
  faults: Fault[],
): Placed<MaintenanceInput>[] {
  const windows = readList<MaintenanceInput>(source, 'maintenance', faults);
  const check = (value: unknown) => validateWindow(maintenanceInputParser.parse(value));
  for (const { path } of windows) checkValue(source, path, MaintenanceInput, faults, check);
  return windows;
}

export function readStatusPages(source: SourceDocument, faults: Fault[]): Placed<StatusPage>[] {
  const pages = readList<StatusPage>(source, 'statusPages', faults);
  const check = (value: unknown) => pageParser.parse(value);
  for (const { path } of pages) checkValue(source, path, StatusPage, faults, check);
  return pages;
}

function requireSchedule(check: CheckDefinition): void {
  if (check.type !== 'heartbeat' || !('cron' in check.heartbeat)) return;
  requireRuns(check.heartbeat, Date.now(), { pointer: '/heartbeat' });
}

export function readMonitors(
  source: SourceDocument,
  defaults: MonitorDefaults,
  faults: Fault[],
): Placed<FiledMonitor>[] {
  const monitors = readList<FiledMonitor>(source, 'monitors', faults);
  const check = (item: unknown) => {
    const written = item as FiledMonitor;
    const input = monitorInputParser.parse(monitorOf(written));
    const { monitor } = validateMonitor(input, defaults);
    requireSchedule(monitor.check);
    checkWindowsOf(written);
  };
  for (const { path } of monitors) checkValue(source, path, FiledMonitor, faults, check, defaults);
  return monitors;
}

/** The section's items as written, including invalid ones. */
function readList<T>(source: SourceDocument, section: string, faults: Fault[]): Placed<T>[] {
  const value = at(source.value, [section]) ?? [];
  if (Array.isArray(value)) {
    return value.map((item: T, i) => ({ source, path: [section, String(i)], item }));
  }
  faults.push(source.fault([section], 'must be a list, each item after a dash'));
  return [];
}

/** Reports unknown keys and the errors of `check` with their positions. Returns true if valid. */
export function checkValue(
  source: SourceDocument,
  path: Path,
  schema: object,
  faults: Fault[],
  check: (value: unknown) => void,
  defaults: MonitorDefaults = {},
): boolean {
  const value = at(source.value, path);
  const node = schema as SchemaNode;
  const unknownKeys = findUnknownKeys(value, node, []);
  for (const key of unknownKeys) faults.push(source.keyFault([...path, ...key.path], key.what));
  const violations = findViolations(withoutKeys(value, unknownKeys), node, check).filter(
    (violation) => !followsFrom(violation, unknownKeys),
  );
  for (const { path: inside, what } of violations) {
    const [key = ''] = inside;
    const isInherited = at(value, [key]) === undefined && key in defaults;
    const origin = isInherited ? ' (it comes from defaults)' : '';
    faults.push(source.fault([...path, ...inside], what + origin));
  }
  return unknownKeys.length + violations.length === 0;
}

/** A missing key next to a misspelt one is probably the same mistake. */
function followsFrom(violation: Violation, unknownKeys: readonly UnknownKey[]): boolean {
  const isInside = (parent: Path) =>
    unknownKeys.some(({ path }) => path.slice(0, -1).join('/') === parent.join('/'));
  return violation.isMissing ? isInside(violation.path.slice(0, -1)) : isInside(violation.path);
}

function withoutKeys(value: unknown, keys: readonly UnknownKey[]): unknown {
  const copy = structuredClone(value);
  for (const { path } of keys) {
    const parent = at(copy, path.slice(0, -1)) as object;
    Reflect.deleteProperty(parent, path.at(-1) ?? '');
  }
  return copy;
}
