/** Loads monitors files into a plan, or returns all their errors. */
import {
  MAINTENANCE_KIND,
  MONITOR_KIND,
  RESOURCE_KINDS,
  pickApiDefaults,
  type FiledDefaults,
  type FiledMonitor,
  type OwnerName,
  type PlanInput,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { cycles } from './cycles.ts';
import { SourceDocument } from './document.ts';
import { duplicates, type Placed } from './duplicates.ts';
import type { Checks, Host } from './host.ts';
import type { Substituted } from './substituted.ts';
import { inOrder, type Fault } from './fault.ts';
import { monitorOf, windowsOf } from './filed-monitor.ts';
import { parseSource } from './parse-source.ts';
import { at } from './pointer.ts';
import type { SourceText } from '../draft.ts';
import { fieldsOf } from '../values.ts';
import { selectMonitors, type Selection } from './select-monitors.ts';
import { readRegionSets, withRegionsOf } from './region-sets.ts';
import { checkTopLevel, readDefaults, readKeepOwners, readOwner, readSection } from './sections.ts';

/** The part of a plan that comes from files. */
export type PlanBody = Pick<PlanInput, 'owner' | 'keepOwners' | ResourceKind['planKey']> &
  Required<Pick<PlanInput, 'defaults' | 'channels' | 'slos' | 'maintenance'>>;

export interface LoadedMonitors extends Substituted {
  readonly body: PlanBody;
  readonly files: readonly string[];
  /** Source positions, for mapping the API's errors back to lines. */
  readonly origin: BodyOrigin;
}

type Sections = ReadonlyMap<ResourceKind, readonly Placed<unknown>[]>;

export interface BodyOrigin {
  readonly sections: Sections;
  readonly defaults: SourceDocument | null;
}

export type Loaded =
  | { readonly ok: true; readonly loaded: LoadedMonitors }
  | { readonly ok: false; readonly faults: readonly Fault[] };

/** The files count as one, like those of a folder. */
export function readMonitorsFiles(texts: readonly SourceText[], host: Host): Loaded {
  const faults: Fault[] = [];
  const parsed = texts.flatMap(({ file, text }) => {
    const result = parseSource(file, text, host);
    if (result instanceof SourceDocument) return [result];
    for (const fault of result) faults.push(fault);
    return [];
  });
  const sources = parsed.filter((source) => checkTopLevel(source, faults));

  const owner = onlyOwner(sources, faults);
  const keepOwners = sources.map((source) => readKeepOwners(source, faults)).includes(true);
  const sets = readRegionSets(sources, faults);
  const defaultsOrigin = onlyFileWithDefaults(sources, faults);
  const written = fieldsOf(at(defaultsOrigin?.value, ['defaults']));
  const selection = host.select && selectMonitors(sources, written, host.select);
  if (selection?.faults.length)
    return { ok: false, faults: inOrder([...faults, ...selection.faults]) };
  const defaults =
    (defaultsOrigin && readDefaults(defaultsOrigin, faults, host.checks, selection?.unusable)) ??
    {};
  const sections = readSections(sources, defaults, faults, host.checks, selection);
  if (faults.length > 0) return { ok: false, faults: inOrder(faults) };

  const body = {
    ...(owner === null ? {} : { owner }),
    ...(keepOwners ? { keepOwners } : {}),
    ...Object.fromEntries([...sections].flatMap(([kind, all]) => entryOf(kind, all, sources))),
    monitors: monitorsIn(sections).map(({ item }) => withRegionsOf(monitorOf(item), sets)),
    defaults: withRegionsOf(pickApiDefaults(defaults), sets),
  } as PlanBody;
  const origin = { sections, defaults: defaultsOrigin };
  const files = texts.map(({ file }) => file);
  return { ok: true, loaded: { body, origin, files, ...substitutedIn(sources) } };
}

function readSections(
  sources: readonly SourceDocument[],
  defaults: FiledDefaults,
  faults: Fault[],
  checks: Checks,
  selection: Selection | undefined,
): Sections {
  const sections = new Map<ResourceKind, readonly Placed<unknown>[]>();
  for (const kind of RESOURCE_KINDS) {
    const items = sources.flatMap((source) =>
      readSection(kind, source, defaults, faults, checks, selection?.skipped),
    );
    sections.set(kind, items);
  }
  if (faults.length === 0 && !selection?.skipped.size)
    faults.push(...nothingToDo(sources, [...sections.values()]));
  // The windows and dependencies of monitors can be read only if the monitors are valid.
  const isValid = faults.length + duplicates(MONITOR_KIND, monitorsIn(sections)).length === 0;
  if (isValid) faults.push(...cycles(monitorsIn(sections)));
  const inside = isValid ? windowsOf(monitorsIn(sections)) : [];
  sections.set(MAINTENANCE_KIND, [...(sections.get(MAINTENANCE_KIND) ?? []), ...inside]);
  for (const [kind, items] of sections) {
    faults.push(...(kind.isSingle ? repeated(kind, items) : duplicates(kind, items)));
  }
  return sections;
}

const monitorsIn = (sections: Sections) =>
  (sections.get(MONITOR_KIND) ?? []) as readonly Placed<FiledMonitor>[];

/** A list that is not implied is pruned only by files that have its section, even an empty one. */
function entryOf(
  { planKey, section, isSingle, isImplied }: ResourceKind,
  placed: readonly Placed<unknown>[],
  sources: readonly SourceDocument[],
): [string, unknown][] {
  const items = placed.map(({ item }) => item);
  if (isSingle) return items.map((item) => [planKey, item]);
  const isMentioned = sources.some(({ value }) => at(value, [section]) !== undefined);
  return isImplied === true || isMentioned ? [[planKey, items]] : [];
}

const substitutedIn = (sources: readonly SourceDocument[]): Substituted => ({
  unsetSecrets: [...new Set(sources.flatMap(({ substituted }) => substituted.unsetSecrets))],
  unmarked: new Map(sources.flatMap(({ substituted }) => [...substituted.unmarked])),
});

/** All files of a folder that set an owner must agree. */
function onlyOwner(sources: readonly SourceDocument[], faults: Fault[]): OwnerName | null {
  let first: { owner: OwnerName; file: string } | null = null;
  for (const source of sources) {
    const owner = readOwner(source, faults);
    if (owner === null) continue;
    first ??= { owner, file: source.file };
    if (owner === first.owner) continue;
    const what = `is "${owner}", and "${first.owner}" in ${first.file}; a folder has one owner`;
    faults.push(source.fault(['owner'], what));
  }
  return first?.owner ?? null;
}

/** Defaults apply to the whole folder, so only one file may define them. */
function onlyFileWithDefaults(
  sources: readonly SourceDocument[],
  faults: Fault[],
): SourceDocument | null {
  const [first, ...others] = sources.filter(({ value }) => at(value, ['defaults']) !== undefined);
  if (first === undefined) return null;
  const what = `are in ${first.file} already, and apply to every file of the folder`;
  for (const other of others) faults.push(other.keyFault(['defaults'], what));
  return first;
}

/** A single resource stands in one file of a folder. */
function repeated(kind: ResourceKind, [first, ...others]: readonly Placed<unknown>[]): Fault[] {
  if (first === undefined) return [];
  const what = `is in ${first.source.file} already; a folder has one ${kind.singular}`;
  return others.map(({ source, path }) => source.keyFault(path, what));
}

function nothingToDo(
  [source]: readonly SourceDocument[],
  sections: readonly (readonly unknown[])[],
): Fault[] {
  if (source === undefined || sections.some(({ length }) => length > 0)) return [];
  return [
    source.fault(
      ['monitors'],
      'is missing or empty: there is nothing to apply; delete the last monitors in the console',
    ),
  ];
}
