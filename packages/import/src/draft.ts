/** Monitors of another tool on their way into a monitors file. */
import {
  channelParser,
  completeMaintenance,
  completeMonitor,
  isTrustMonitorError,
  maintenanceInputParser,
  monitorInputParser,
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

/** Something that could not be translated, or not quite: where, why, and what to do instead. */
export interface Note {
  /** `gatus.yaml:12:5 Shop`, `monitor 7 "Shop"`. */
  readonly where: string;
  readonly what: string;
}

/** A monitor as it will be written; values may still be wrong. */
export interface Draft extends Probe {
  readonly where: string;
  readonly input: Fields & { readonly name: string };
  /** Windows about this monitor alone. */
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
  /** Without it the verdict would be another: the monitor is left out too. */
  readonly isNeeded?: boolean;
}

/** What a kind adds to a monitor: type, target, block. */
export interface Probe {
  readonly input: Fields;
  /** Validated one by one; those that the check type does not support are dropped with a note. */
  readonly assertions?: readonly DraftAssertion[];
  /** Settings that are dropped with their note if they do not validate. */
  readonly extras?: readonly Extra[];
}

export type Probed = Probe | { readonly why: string };

/** Says what was left out of a monitor. */
export type Say = (what: string) => void;

export const NEW_PING_URL = 'reports to another address now: see `pingUrl` of the monitor';

/** Notes why a monitor is not imported, and returns no draft. */
export function skip(why: string, say: Say): [] {
  say(`was left out: ${why}`);
  return [];
}

/** What else a tool has beside its monitors; values may still be wrong. */
export interface Surroundings {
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
  around: Surroundings = {},
  standIn: (input: unknown) => unknown = (input) => input,
): Settled {
  const said: Note[] = [...notes];
  const { defaults = {}, channels = [], maintenance = [] } = around;
  const keep = <T>(items: Surroundings['channels'] & object, check: (input: unknown) => void) =>
    items.flatMap(({ where, input }): T[] => {
      const fault = faultOf(() => check(standIn(input)));
      if (fault === null) return [input as T];
      said.push({ where, what: `was left out: ${fault}` });
      return [];
    });
  const kept = keep<ChannelInput>(channels, (input) => channelParser.parse(input));
  const known = new Set(kept.map(({ id }) => id));
  const ids = new Set<string>();
  const idAt = new Map<string, string>();
  const monitors = drafts.flatMap((draft) => {
    const settled = settleOne(draft, defaults, said, standIn);
    if (settled === null) return [];
    const monitor = withOwnId(withChannels(settled, known), ids);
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
    notes: said,
    idAt,
  };
}

function settleOne(
  { where, input, assertions = [], extras = [] }: Draft,
  defaults: MonitorDefaults,
  said: Note[],
  standIn: (input: unknown) => unknown,
): MonitorInput | null {
  const faultIn = (written: object) =>
    faultOf(() => completeMonitor(monitorInputParser.parse(standIn(written)), defaults));
  const leaveOut = (what: string) => {
    said.push({ where, what: `was left out: ${what}` });
    return null;
  };
  const fault = faultIn(input);
  if (fault !== null) return leaveOut(fault);
  let written: Fields = input;
  for (const { set, otherwise, isNeeded } of extras) {
    const more = merged(written, set);
    if (faultIn(more) === null) written = more;
    else if (isNeeded === true) return leaveOut(otherwise);
    else said.push({ where, what: otherwise });
  }
  const holding = assertions.filter(({ text, source }) => {
    const wrong = faultIn({ ...written, assertions: [text] });
    if (wrong !== null) said.push({ where, what: `"${source}" was left out: ${wrong}` });
    return wrong === null;
  });
  const texts = [...new Set(holding.map(({ text }) => text))];
  const whole = texts.some((text) => /^(?:body|json)\b/.test(text)) ? READ_WHOLE : {};
  const isHttp = (written['type'] ?? 'http') === 'http';
  return {
    ...(isHttp ? merged(written, whole) : written),
    ...(texts.length === 0 ? {} : { assertions: texts }),
  } as MonitorInput;
}

/** Other tools look at content of any size; a check reads a MiB unless it says more. */
const READ_WHOLE = { http: { maxBodyBytes: 16_777_216 } };

/** Blocks are put together, everything else is replaced. */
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

/** From the name; with the group before it, or a number behind, where that is taken. */
function withOwnId(monitor: MonitorInput, ids: Set<string>): MonitorInput {
  const { name, group } = monitor;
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

/** A whole number of seconds in our words; at least a second, at most a day. */
export function intervalOf(seconds: number): string {
  return `${Math.min(86_400, Math.max(1, Math.round(seconds)))}s`;
}
