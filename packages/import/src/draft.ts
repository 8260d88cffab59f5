/** Validates imported drafts and assembles them into a monitors file. */
import {
  betterAsWarnings,
  channelParser,
  completeMaintenance,
  completeMonitor,
  isTrustMonitorError,
  maintenanceInputParser,
  monitorInputParser,
  monitorNameOf,
  slugOf,
  type ChannelInput,
  type FiledMonitor,
  type MaintenanceInput,
  type MonitorDefaults,
  type MonitorInput,
  type StatusPage,
} from '@trustmonitor/protocol';
import { isFields, type Fields } from './values.ts';

/** A file of another tool. */
export interface SourceText {
  readonly file: string;
  readonly text: string;
}

/** Something that was dropped or changed: where, why, and what to do instead. */
export interface Note {
  /** `gatus.yaml:12:5 Shop`, `monitor 7 "Shop"`. */
  readonly where: string;
  readonly what: string;
}

/** A monitor that is not validated yet. */
export interface Draft extends Probe {
  readonly where: string;
  readonly input: Fields & { readonly name: string };
  /** Windows for this monitor only. */
  readonly maintenance?: readonly Fields[];
}

export interface DraftAssertion {
  readonly text: string;
  /** As the other tool wrote it. */
  readonly source: string;
}

export interface Extra {
  readonly set: Fields;
  /** The note to add if it cannot be set. */
  readonly otherwise: string;
  /** The verdict depends on it, so the monitor is dropped too. */
  readonly isNeeded?: boolean;
}

/** The type-specific part of a monitor. */
export interface Probe {
  readonly input: Fields;
  /** Validated one by one; those that the check type does not support are dropped with a note. */
  readonly assertions?: readonly DraftAssertion[];
  /** Settings that are dropped with their note if they do not validate. */
  readonly extras?: readonly Extra[];
}

export type Probed = Probe | { readonly why: string };

/** Adds a note about the current item. */
export type AddNote = (what: string) => void;

export const NEW_PING_URL = 'reports to another address now: see `pingUrl` of the monitor';

/** Notes why a monitor is not imported, and returns no draft. */
export function skip(why: string, note: AddNote): [] {
  note(`was left out: ${why}`);
  return [];
}

/** Imported objects other than monitors, not validated yet. */
export interface Related {
  readonly defaults?: MonitorDefaults;
  readonly channels?: readonly { readonly where: string; readonly input: Fields }[];
  readonly maintenance?: readonly { readonly where: string; readonly input: Fields }[];
}

export interface Imported {
  readonly defaults: MonitorDefaults;
  readonly monitors: readonly FiledMonitor[];
  readonly channels: readonly ChannelInput[];
  readonly maintenance: readonly MaintenanceInput[];
  readonly statusPages: readonly StatusPage[];
  readonly notes: readonly Note[];
}

/** Adds the id that each monitor got, keyed by its draft's position. */
export interface Settled extends Imported {
  readonly idAt: ReadonlyMap<string, string>;
}

/**
 * Turns each draft into a monitor with a unique id that `validate` accepts, and notes what is
 * dropped. `standIn` supplies placeholders for values not known yet.
 */
export function settle(
  drafts: readonly Draft[],
  notes: readonly Note[],
  around: Related = {},
  standIn: (input: unknown) => unknown = (input) => input,
): Settled {
  const allNotes: Note[] = [...notes];
  const { defaults = {}, channels = [], maintenance = [] } = around;
  const keep = <T>(items: Related['channels'] & object, check: (input: unknown) => void) =>
    items.flatMap(({ where, input }): T[] => {
      const fault = faultOf(() => check(standIn(input)));
      if (fault === null) return [input as T];
      allNotes.push({ where, what: `was left out: ${fault}` });
      return [];
    });
  const kept = keep<ChannelInput>(channels, (input) => channelParser.parse(input));
  const known = new Set(kept.map(({ id }) => id));
  const ids = new Set<string>();
  const idAt = new Map<string, string>();
  const monitors = drafts.flatMap((draft) => {
    const settled = settleOne(draft, defaults, allNotes, standIn);
    if (settled === null) return [];
    const monitor = withUniqueId(withChannels(settled, known), ids);
    idAt.set(draft.where, monitor.id ?? '');
    const windows = (draft.maintenance ?? []) as FiledMonitor['maintenance'] & object;
    return [windows.length === 0 ? monitor : { ...monitor, maintenance: windows }];
  });
  return {
    defaults,
    monitors,
    channels: kept,
    maintenance: keep<MaintenanceInput>(maintenance, (input) =>
      completeMaintenance(maintenanceInputParser.parse(input)),
    ),
    statusPages: [],
    notes: allNotes,
    idAt,
  };
}

function settleOne(
  { where, input, assertions = [], extras = [] }: Draft,
  defaults: MonitorDefaults,
  allNotes: Note[],
  standIn: (input: unknown) => unknown,
): MonitorInput | null {
  const faultIn = (written: object) =>
    faultOf(() => completeMonitor(monitorInputParser.parse(standIn(written)), defaults));
  const leaveOut = (what: string) => {
    allNotes.push({ where, what: `was left out: ${what}` });
    return null;
  };
  const fault = faultIn(input);
  if (fault !== null) return leaveOut(fault);
  let written: Fields = input;
  for (const { set, otherwise, isNeeded } of extras) {
    const more = merged(written, set);
    if (faultIn(more) === null) written = more;
    else if (isNeeded === true) return leaveOut(otherwise);
    else allNotes.push({ where, what: otherwise });
  }
  const valid = assertions.filter(({ text, source }) => {
    const wrong = faultIn({ ...written, assertions: [text] });
    if (wrong !== null) allNotes.push({ where, what: `"${source}" was left out: ${wrong}` });
    return wrong === null;
  });
  const texts = [...new Set(valid.map(({ text }) => text))];
  for (const text of betterAsWarnings(texts)) {
    allNotes.push({
      where,
      what: `is down unless ${text}: to be warned instead, move that to warn`,
    });
  }
  const whole = texts.some((text) => /^(?:body|json)\b/.test(text)) ? READ_WHOLE : {};
  const isHttp = (written['type'] ?? 'http') === 'http';
  return {
    ...(isHttp ? merged(written, whole) : written),
    ...(texts.length === 0 ? {} : { assertions: texts }),
  };
}

/** Other tools read bodies of any size; our default limit is 1 MiB. */
const READ_WHOLE = { http: { maxBodyBytes: 16_777_216 } };

/** A deep merge: objects are merged, other values replaced. */
function merged(input: Fields, set: Fields): Fields {
  const entries = Object.entries(set).map(([name, value]): [string, unknown] => {
    const before = input[name];
    return [name, isFields(before) && isFields(value) ? merged(before, value) : value];
  });
  return { ...input, ...Object.fromEntries(entries) };
}

function faultOf(check: () => unknown): string | null {
  try {
    check();
    return null;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const [field] = error.fields;
    const what =
      field === undefined ? error.message : `${field.pointer.slice(1)} ${field.detail}`.trim();
    return [what, error.hint].filter(Boolean).join('. ');
  }
}

/** Drops references to channels that were not imported. */
function withChannels(monitor: MonitorInput, known: ReadonlySet<string>): MonitorInput {
  if (monitor.alerts === undefined) return monitor;
  return { ...monitor, alerts: monitor.alerts.filter(({ notify }) => known.has(notify)) };
}

/** Derives the id from the name. On a collision, prefixes the group, then adds a number. */
function withUniqueId(monitor: MonitorInput, ids: Set<string>): MonitorInput {
  const { group } = monitor;
  const name = monitorNameOf(monitor);
  const plain = monitor.id ?? slugOf(name);
  const grouped = group === undefined ? plain : slugOf(`${group} ${name}`);
  return { id: claimId(ids.has(plain) ? grouped : plain, ids), ...monitor };
}

/** Adds a numeric suffix if `wanted` is taken, and marks the result as taken. */
export function claimId(wanted: string, taken: Set<string>): string {
  let id = wanted;
  for (let i = 2; taken.has(id); i++) id = `${wanted.slice(0, 59)}-${i}`;
  taken.add(id);
  return id;
}

/** Whole seconds, clamped to between a second and a day. */
export function intervalOf(seconds: number): string {
  return `${Math.min(86_400, Math.max(1, Math.round(seconds)))}s`;
}
