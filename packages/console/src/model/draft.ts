/** Converts between a monitor's form values and its file format, preserving fields that the form lacks. */
import {
  CHECK_KINDS,
  FIELD_ROWS,
  MONITOR_FIELDS,
  actionOf,
  defaultTimeoutMs,
  formatDuration,
  parseDuration,
  serviceTypeOf,
  usesField,
  withFirstNames,
  type CheckKind,
} from '@trustmonitor/protocol';
import { addressOf, urlOf } from './address.ts';
import { asFields, fieldText, isSame, omitUndefined, type Fields } from './fields.ts';

export type Draft = Readonly<typeof EMPTY>;

export const EMPTY = {
  name: '',
  type: MONITOR_FIELDS.type.default as string,
  /** URL, host, or the name of a plugin. */
  target: '',
  /** For a plugin: `host: db.example`, one per line. */
  arguments: '',
  port: '',
  interval: MONITOR_FIELDS.interval.default as string,
  timeout: MONITOR_FIELDS.timeout.default as string,
  /** Whether `period` or `cron` says when a heartbeat is due. */
  schedule: 'period',
  period: '',
  cron: '',
  timezone: '',
  grace: '',
  mode: MONITOR_FIELDS.mode.default as string,
  quorum: MONITOR_FIELDS.quorum.default as string,
  group: '',
  /** Comma-separated. */
  regions: '',
  /** One per line. */
  assertions: '',
  warn: '',
  slo: '',
};

/** Each type with its title and hint. */
export const KINDS = CHECK_KINDS.map(({ type, label, hint }) => [type, label, hint] as const);

/** Undefined while the YAML names a type that does not exist. */
export const kindOf = (type: string): CheckKind | undefined =>
  CHECK_KINDS.find((kind) => kind.type === type);

/** The field that names a type's target; undefined if no single field does. */
export const targetField = (type: string) => kindOf(type)?.target?.field;

/** The types for which a target is enough to run a check. */
export const ONE_OFF_KINDS = KINDS.filter(([type]) => targetField(type) !== undefined);

export const isPlugin = (type: string): boolean => targetField(type) === 'plugin';

/** A heartbeat or a composite has no target, regions or assertions. */
export const isUnprobed = (type: string): boolean => kindOf(type)?.isPushed === true;

/** Null if the port is required; undefined if the type takes none. */
export function defaultPort(type: string): string | null | undefined {
  const port = kindOf(type)?.target?.port;
  return port === 'required' ? null : port?.toString();
}

/** The timeout in force if none is written. */
function defaultTimeout({ interval, type }: Pick<Draft, 'interval' | 'type'>): string {
  try {
    return formatDuration(defaultTimeoutMs(parseDuration(interval, '/interval'), kindOf(type)));
  } catch {
    return EMPTY.timeout;
  }
}

function defaultInterval(type: string): string {
  const spacingMs = kindOf(type)?.spacingMs;
  return spacingMs === undefined ? EMPTY.interval : formatDuration(spacingMs);
}

/** An interval that was left at its default follows the type, and such a timeout follows both. */
export function changedDraft(draft: Draft, changes: Partial<Draft>): Draft {
  const isDefault = draft.timeout === defaultTimeout(draft);
  const timeout = isDefault ? defaultTimeout({ ...draft, ...changes }) : draft.timeout;
  const isUsual = draft.interval === defaultInterval(draft.type);
  const interval = isUsual ? defaultInterval(changes.type ?? draft.type) : draft.interval;
  return { ...draft, interval, timeout, ...changes };
}

/** A field that is written under both of its names is left for the server to report. */
function renamed(written: Fields): Fields {
  try {
    return withFirstNames(written);
  } catch {
    return written;
  }
}

/** Drops the fields that only other types have. */
function fieldsOfType(written: Fields, type: string): Fields {
  const kind = kindOf(type);
  if (kind === undefined) return written;
  const foreign = [
    ...CHECK_KINDS.flatMap((other) => (other.type === type ? [] : Object.keys(other.input))),
    ...FIELD_ROWS.flatMap(([name]) => (usesField(kind, name) ? [] : [name])),
  ];
  return Object.fromEntries(
    Object.entries(written).filter(([name]) => name in kind.input || !foreign.includes(name)),
  );
}

const lines = (value: unknown): string[] => (Array.isArray(value) ? value.map(fieldText) : []);

/** Missing fields get their defaults. */
export function draftOf(written: Fields): Draft {
  const implied = serviceTypeOf(fieldText(renamed(written)['url'])) ?? EMPTY.type;
  const type = fieldText(written['type']) || implied;
  const interval = fieldText(written['interval']) || defaultInterval(type);
  const slo = written['slo'] as { target?: unknown } | null | undefined;
  const heartbeat = written['heartbeat'] as Fields | null | undefined;
  return {
    name: fieldText(written['name']),
    type,
    target: fieldText(renamed(written)[targetField(type) ?? 'host']),
    arguments: argumentLines(written['arguments']),
    port: fieldText(written['port']),
    interval,
    timeout: fieldText(written['timeout']) || defaultTimeout({ interval, type }),
    period: fieldText(heartbeat?.['period']),
    schedule: heartbeat?.['cron'] === undefined ? 'period' : 'cron',
    cron: fieldText(heartbeat?.['cron']),
    timezone: fieldText(heartbeat?.['timezone']),
    grace: fieldText(heartbeat?.['grace']),
    mode: fieldText(written['mode']) || EMPTY.mode,
    quorum: fieldText(written['quorum']) || EMPTY.quorum,
    group: fieldText(written['group']),
    regions: lines(written['regions']).join(', '),
    assertions: lines(written['assertions']).join('\n'),
    warn: lines(written['warn']).join('\n'),
    slo: fieldText(slo?.target),
  };
}

/** Applies the form's values to `written`. A field whose input is untouched stays as it is written. */
export function applyDraft(written: Fields, draft: Draft): Fields {
  const [stored, shown] = [renamed(written), draftOf(written)];
  const after = fieldsOfDraft(stored, draft);
  if (draft.type !== shown.type) return after;
  const before = fieldsOfDraft(stored, shown);
  const isTouched = (name: string): boolean =>
    !isSame(before[name], after[name]) || asFields(draft)[name] !== asFields(shown)[name];
  const touched = Object.keys({ ...stored, ...after }).filter(isTouched);
  return omitUndefined({
    ...stored,
    ...Object.fromEntries(touched.map((name) => [name, after[name]])),
  });
}

function fieldsOfDraft(written: Fields, draft: Draft): Fields {
  const { type } = draft;
  return omitUndefined({
    ...fieldsOfType(written, type),
    name: optional(draft.name) && draft.name,
    type: unless(type, EMPTY.type),
    ...targetFields(draft, written),
    steps: stepsFor(written, draft),
    group: optional(draft.group),
    interval: unless(draft.interval, defaultInterval(type)),
    timeout: unless(draft.timeout, defaultTimeout(draft)),
    mode: unless(draft.mode, EMPTY.mode),
    ...(type === 'heartbeat' && heartbeatFields(written, draft)),
    ...(!isUnprobed(type) && votingFields(written, draft)),
    slo: sloOf(written['slo'], draft.slo),
    ...Object.fromEntries(Object.keys(kindOf(type)?.fixed ?? {}).map((name) => [name, undefined])),
  });
}

/** A new journey starts with the URL already typed. Requests and a browser's steps do not convert. */
function stepsFor({ steps }: Fields, { type, target }: Draft): unknown {
  const list: readonly unknown[] = Array.isArray(steps) ? steps : [];
  const own = kindOf(type)?.editor?.steps;
  if (own === 'actions')
    return list.some((step) => 'request' in asFields(step)) ? undefined : steps;
  if (own === undefined) return undefined;
  if (steps !== undefined && !list.some((step) => actionOf(asFields(step)))) return steps;
  return [{ name: 'Step 1', request: { url: urlOf(target, []) || 'https://' } }];
}

function targetFields(draft: Draft, written: Fields): Fields {
  const { type, target, port } = draft;
  const noTarget = {
    url: undefined,
    host: undefined,
    port: undefined,
    plugin: undefined,
    arguments: undefined,
  };
  if (isPlugin(type)) {
    return { ...noTarget, plugin: target, arguments: argumentsOf(draft.arguments, written) };
  }
  const kind = kindOf(type);
  if (!kind?.target) return noTarget;
  // A connection string gets the first of its schemes.
  const schemes = kind.target.example ? kind.schemes.slice(0, 1) : kind.schemes;
  if (kind.target.field === 'url') return { ...noTarget, url: optional(urlOf(target, schemes)) };
  const address = addressOf(target);
  const given = defaultPort(type) === undefined ? '' : (address.port ?? port.trim());
  return { ...noTarget, host: address.host, port: given === '' ? undefined : Number(given) };
}

/** Omits the fields that the server rejects for heartbeats. */
function heartbeatFields({ heartbeat }: Fields, draft: Draft): Fields {
  const { schedule, period, cron, timezone, grace } = draft;
  return {
    quorum: undefined,
    regions: undefined,
    assertions: undefined,
    warn: undefined,
    heartbeat: omitUndefined({
      ...asFields(heartbeat),
      ...(schedule === 'cron'
        ? { period: undefined, cron: cron.trim(), timezone: optional(timezone) }
        : { period: optional(period), cron: undefined, timezone: undefined }),
      grace: optional(grace),
    }),
  };
}

function votingFields(written: Fields, draft: Draft): Fields {
  const linesOf = (name: 'assertions' | 'warn') =>
    keepsObjects(written[name]) ? written[name] : listOf(draft[name], '\n');
  return {
    quorum: quorumOf(draft.quorum),
    regions: listOf(draft.regions, ','),
    assertions: linesOf('assertions'),
    warn: linesOf('warn'),
  };
}

/** Assertions written as objects cannot be edited as lines. */
export const keepsObjects = (assertions: unknown): boolean =>
  Array.isArray(assertions) && assertions.some((assertion) => typeof assertion !== 'string');

/** The placeholder for a value that the server does not reveal. */
const STORED = '(stored)';

const argumentText = (value: unknown): string | undefined =>
  typeof value === 'object' || (typeof value === 'string' && value.includes('\n'))
    ? STORED
    : (value as string | number | boolean | undefined)?.toString().trim();

function argumentLines(written: unknown): string {
  return Object.entries(asFields(written))
    .map(([name, value]) => `${name}: ${argumentText(value) ?? ''}`)
    .join('\n');
}

function argumentsOf(lines: string, written: Fields): Fields | undefined {
  const before = (written['arguments'] ?? {}) as Fields;
  const given = (listOf(lines, '\n') ?? [])
    .map(splitAtColon)
    .map(
      ([name, value]) =>
        [name, value === argumentText(before[name]) ? before[name] : value] as const,
    );
  return given.length === 0 ? undefined : omitUndefined(Object.fromEntries(given));
}

export function splitAtColon(line: string): [name: string, value: string] {
  const [name = '', ...value] = line.split(':');
  return [name.trim(), value.join(':').trim()];
}

const optional = (value: string): string | undefined =>
  value.trim() === '' ? undefined : value.trim();

const unless = (value: string, usual: string): string | undefined =>
  value.trim() === usual ? undefined : optional(value);

function quorumOf(value: string): string | number | undefined {
  const given = unless(value, EMPTY.quorum);
  return given !== undefined && /^\d+$/.test(given) ? Number(given) : given;
}

function listOf(value: string, separator: string): string[] | undefined {
  const parts = value.split(separator).map((part) => part.trim());
  const known = parts.filter(Boolean);
  return known.length === 0 ? undefined : known;
}

function sloOf(before: unknown, target: string): unknown {
  if (target.trim() === '') return undefined;
  const value = Number(target.replace('%', ''));
  return { ...asFields(before), target: Number.isNaN(value) ? target : value };
}

/** The one-off check for the form's values. */
export function checkOfDraft(draft: Draft): Fields {
  const { type, url, host, port, regions, quorum, assertions, ...rest } = applyDraft({}, draft);
  const { plugin, arguments: given } = rest;
  const target = { type, url, host, port, plugin, arguments: given };
  return omitUndefined({ ...target, regions, quorum, assertions });
}

/** The server assigns the copy a new id. It runs like any new monitor, even if the original is paused. */
export function cloneOf(written: Fields): Fields {
  return omitUndefined({
    ...written,
    id: undefined,
    enabled: undefined,
    name: `${fieldText(written['name'])} (copy)`,
  });
}
