/** Narrows monitors files to some of their monitors, so that the rest needs no variables. */
import {
  cleanText,
  mapValues,
  MONITOR_KIND,
  RESOURCE_KINDS,
  pickApiDefaults,
  pickFitting,
} from '@trustmonitor/protocol';
import { isMap, type Document } from 'yaml';
import { fieldsOf, isFields, listOf, type Fields } from '../values.ts';
import type { SourceDocument } from './document.ts';
import type { Fault } from './fault.ts';
import { findNames } from './find-names.ts';
import type { Select } from './host.ts';
import { inheritDefaults } from './inherit.ts';
import { at, type Path } from './pointer.ts';

const { section: MONITORS } = MONITOR_KIND;

/** Without their values, nobody can tell whether a monitor is selected. */
const SELECTING = new Set(['id', 'name', 'group', 'labels']);

export function dropOtherSections({ contents }: Document): void {
  if (!isMap(contents)) return;
  const others = RESOURCE_KINDS.map(({ section }) => section).filter((one) => one !== MONITORS);
  for (const name of ['owner', ...others]) contents.delete(name);
}

export interface Selection {
  /** The written monitors that are not selected. */
  readonly skipped: ReadonlySet<unknown>;
  /** The names of the defaults that no selected monitor takes, and that lack a variable or a file. */
  readonly unusable: ReadonlySet<string>;
  /** The variables and files that the selected monitors lack. */
  readonly faults: readonly Fault[];
}

export function selectMonitors(
  sources: readonly SourceDocument[],
  defaults: Fields,
  select: Select,
): Selection {
  const written = sources.flatMap(({ value }) => listOf(at(value, [MONITORS])));
  const skipped = new Set(
    written.filter((one) => !isWanted(inheritDefaults(one, defaults), select)),
  );
  const selected = written.filter((one) => !skipped.has(one)).filter(isFields);
  const taken = new Set(
    [pickApiDefaults(defaults), ...selected.map((one) => pickFitting(defaults, one))].flatMap(
      Object.keys,
    ),
  );
  const isNeeded = ({ value }: SourceDocument, [section, first = '', second = '']: Path) => {
    if (section === 'defaults') return SELECTING.has(first) || taken.has(first);
    if (section !== MONITORS) return true;
    return SELECTING.has(second) || !skipped.has(at(value, [section, first]));
  };
  const unresolved = sources.flatMap((source) =>
    source.unresolved.map((one) => ({ ...one, isNeeded: isNeeded(source, one.path) })),
  );
  return {
    skipped,
    unusable: new Set(
      unresolved.flatMap(({ path: [section, name = ''] }) => (section === 'defaults' ? name : [])),
    ),
    faults: unresolved.filter((one) => one.isNeeded).map(({ fault }) => fault),
  };
}

/** A monitor that is too faulty to be judged is kept, so that its faults are reported. */
function isWanted(monitor: unknown, select: Select): boolean {
  const names = findNames(monitor);
  if (names === null) return true;
  const { group = null, labels = {} } = fieldsOf(monitor);
  const texts = [names.id, names.name, group ?? '', ...Object.values(fieldsOf(labels))];
  if (!isFields(labels) || texts.some((one) => typeof one !== 'string')) return true;
  // As the server stores them: an editor may save an accent as a separate character.
  const clean = (text: unknown) => cleanText(text as string);
  const described = {
    id: names.id,
    name: clean(names.name),
    group: group === null ? null : clean(group),
    labels: mapValues(labels, clean),
  };
  return select(described, fieldsOf(monitor));
}
