/** Converts between a monitor's form values and its file format, preserving fields that the form lacks. */

export type Fields = Readonly<Record<string, unknown>>;

export type Draft = Readonly<typeof EMPTY>;

export const EMPTY = {
  name: '',
  type: 'http',
  /** URL, host, or the name of a plugin. */
  target: 'https://',
  /** For a plugin: `host: db.example`, one per line. */
  arguments: '',
  port: '',
  interval: '30s',
  timeout: '10s',
  period: '',
  grace: '',
  mode: 'rotate',
  quorum: 'majority',
  group: '',
  /** Comma-separated. */
  regions: '',
  /** One per line. */
  assertions: '',
  slo: '',
};

/** Types that support one-off checks, with title and hint. */
export const ONE_OFF_KINDS = [
  ['http', 'Website', 'HTTP or HTTPS'],
  ['icmp', 'Ping', 'ICMP'],
  ['tcp', 'Port', 'TCP'],
  ['dns', 'DNS', 'records of a name'],
  ['tls', 'Certificate', 'TLS and its expiry'],
  ['smtp', 'Mail server', 'SMTP'],
  ['grpc', 'gRPC', 'health service'],
  ['websocket', 'WebSocket', 'ws or wss'],
  ['plugin', 'Plugin', 'databases, SNMP and more'],
] as const;

export const KINDS = [
  ...ONE_OFF_KINDS,
  ['journey', 'Journey', 'requests in a row, such as a login'],
  ['heartbeat', 'Heartbeat', 'cron jobs, backups'],
] as const;

export const hasUrl = (type: string): boolean => type === 'http' || type === 'websocket';

export const isPlugin = (type: string): boolean => type === 'plugin';

/** A heartbeat has no target, regions or assertions. */
export const isHeartbeat = (type: string): boolean => type === 'heartbeat';

/** A journey's targets are in its steps. */
export const isJourney = (type: string): boolean => type === 'journey';

/** Types that take a port, with its default; null if it is required. */
const PORTS: ReadonlyMap<string, string | null> = new Map([
  ['tcp', null],
  ['tls', '443'],
  ['grpc', '443'],
  ['smtp', '25'],
]);

/** `undefined`: the kind takes no port. */
export const defaultPort = (type: string): string | null | undefined => PORTS.get(type);

/** An incomplete target is replaced by the new type's prefix. */
export function ofKind({ target }: Draft, type: string): Pick<Draft, 'type' | 'target'> {
  if (hasUrl(type) || isJourney(type)) {
    return { type, target: target.trim() === '' ? EMPTY.target : target };
  }
  return { type, target: target === EMPTY.target ? '' : target };
}

/** Numbers are unquoted in YAML, but text in a form field. */
export const fieldText = (value: unknown): string =>
  typeof value === 'string' ? value : typeof value === 'number' ? String(value) : '';

const lines = (value: unknown): string[] => (Array.isArray(value) ? value.map(fieldText) : []);

/** Empty unless `value` is an object. */
export const asFields = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};

/** Missing fields get their defaults. */
export function draftOf(written: Fields): Draft {
  const type = fieldText(written['type']) || 'http';
  const slo = written['slo'] as { target?: unknown } | null | undefined;
  const heartbeat = written['heartbeat'] as Fields | null | undefined;
  return {
    name: fieldText(written['name']),
    type,
    target: fieldText(written[hasUrl(type) ? 'url' : isPlugin(type) ? 'plugin' : 'host']),
    arguments: argumentLines(written['arguments']),
    port: fieldText(written['port']),
    interval: fieldText(written['interval']) || EMPTY.interval,
    timeout: fieldText(written['timeout']) || EMPTY.timeout,
    period: fieldText(heartbeat?.['period']),
    grace: fieldText(heartbeat?.['grace']),
    mode: fieldText(written['mode']) || EMPTY.mode,
    quorum: fieldText(written['quorum']) || EMPTY.quorum,
    group: fieldText(written['group']),
    regions: lines(written['regions']).join(', '),
    assertions: lines(written['assertions']).join('\n'),
    slo: fieldText(slo?.target),
  };
}

/** Applies the form's values to `written`. */
export function applyDraft(written: Fields, draft: Draft): Fields {
  const { type } = draft;
  return omitUndefined({
    ...written,
    name: draft.name,
    type: type === 'http' ? undefined : type,
    ...targetFields(draft, written),
    steps: isJourney(type) ? stepsFor(written, draft) : undefined,
    group: optional(draft.group),
    interval: unless(draft.interval, EMPTY.interval),
    timeout: unless(draft.timeout, EMPTY.timeout),
    mode: unless(draft.mode, EMPTY.mode),
    ...(isHeartbeat(type) ? heartbeatFields(written, draft) : votingFields(written, draft)),
    slo: sloOf(written['slo'], draft.slo),
  });
}

/** A new journey starts with the URL already typed. */
function stepsFor({ steps }: Fields, { target }: Draft): unknown {
  if (steps !== undefined) return steps;
  return [{ name: 'Step 1', request: { url: target.includes('://') ? target : EMPTY.target } }];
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
  if (isHeartbeat(type) || isJourney(type)) return noTarget;
  if (hasUrl(type)) return { ...noTarget, url: target };
  const given = defaultPort(type) === undefined ? '' : port.trim();
  return { ...noTarget, host: target, port: given === '' ? undefined : Number(given) };
}

/** Omits the fields that the server rejects for heartbeats. */
function heartbeatFields({ heartbeat }: Fields, { period, grace }: Draft): Fields {
  return {
    quorum: undefined,
    regions: undefined,
    assertions: undefined,
    heartbeat: omitUndefined({
      ...asFields(heartbeat),
      period: optional(period),
      grace: optional(grace),
    }),
  };
}

function votingFields(written: Fields, { quorum, regions, assertions }: Draft): Fields {
  return {
    heartbeat: undefined,
    quorum: quorumOf(quorum),
    regions: listOf(regions, ','),
    // Assertions written as objects cannot be edited as lines.
    assertions: keepsObjects(written) ? written['assertions'] : listOf(assertions, '\n'),
  };
}

export const keepsObjects = (written: Fields): boolean =>
  Array.isArray(written['assertions']) &&
  written['assertions'].some((assertion) => typeof assertion !== 'string');

/** The placeholder for a value that the server does not reveal. */
const STORED = '(stored)';

function argumentLines(written: unknown): string {
  return Object.entries(asFields(written) as Record<string, string | number | boolean | object>)
    .map(([name, value]) => `${name}: ${typeof value === 'object' ? STORED : String(value)}`)
    .join('\n');
}

function argumentsOf(lines: string, written: Fields): Fields | undefined {
  const before = (written['arguments'] ?? {}) as Fields;
  const given = (listOf(lines, '\n') ?? [])
    .map(splitAtColon)
    .map(([name, value]) => [name, value === STORED ? before[name] : value] as const);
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

function omitUndefined(fields: Record<string, unknown>): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** The one-off check for the form's values. */
export function checkOfDraft(draft: Draft): Fields {
  const { type, url, host, port, regions, quorum, assertions, ...rest } = applyDraft({}, draft);
  const { plugin, arguments: given } = rest;
  const target = { type, url, host, port, plugin, arguments: given };
  return omitUndefined({ ...target, regions, quorum, assertions });
}

/** The server assigns the copy a new id. */
export function cloneOf(written: Fields): Fields {
  return omitUndefined({ ...written, id: undefined, name: `${fieldText(written['name'])} (copy)` });
}

export interface Alert {
  readonly notify: string;
}

export const asAlerts = ({ alerts }: Fields): readonly Alert[] =>
  Array.isArray(alerts) ? (alerts as readonly Alert[]) : [];

/** Adds or removes one channel. Undefined if none is left, so that routing rules apply. */
export function withChannel(
  alerts: readonly Alert[],
  id: string,
  isChosen: boolean,
): readonly Alert[] | undefined {
  const others = alerts.filter(({ notify }) => notify !== id);
  const next = isChosen ? [...others, { notify: id }] : others;
  return next.length === 0 ? undefined : next;
}

/** Merges `changes` into `written`; `undefined` removes a field. */
export const withFields = (written: Fields, changes: Fields): Fields =>
  omitUndefined({ ...written, ...changes });
