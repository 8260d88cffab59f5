/** The monitors that deployed objects ask for. */
import {
  DEFAULT_CHECK_TYPE,
  MONITOR_KIND,
  CHECK_KINDS,
  slugOf,
  type MonitorInput,
  type MonitorResource,
} from '@trustmonitor/protocol';
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Document, LineCounter } from 'yaml';
import { SourceDocument, type Fault, at, readSection } from '@trustmonitor/import/monitors-file';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { misspelledIn, readLabels, type Fields, type LabelSet } from './labels.ts';
import { addressOf, distinct, isPublic, USUAL_PORTS } from './routes.ts';
import { originOf, type Deployed, type Route } from './source.ts';

/** The label that names a monitor's object. Discovery touches no monitor without it. */
export const ORIGIN = 'discovered-from';
/** The label of a monitor whose object is gone. */
export const MISSING = 'discovery-missing';

export interface Wanted {
  readonly id: string;
  readonly object: Deployed;
  /** What the labels of its fields start with. */
  readonly prefix: string;
  readonly input: MonitorInput;
  /** False if only `--all` takes it. */
  readonly isAsked: boolean;
}

export interface Remark {
  readonly object: Deployed;
  readonly text: string;
}

export interface Findings {
  readonly wanted: Wanted[];
  /** An object with a problem keeps the monitors that it has. */
  readonly problems: Remark[];
  /** Routes that are not checked. */
  readonly notes: Remark[];
}

interface Choice {
  readonly prefix: string;
  readonly all: boolean;
  /** The owner's monitors, by id. */
  readonly stored: ReadonlyMap<string, MonitorResource>;
}

/** A login page shows that a route works; 404 is what proxies answer once its service is gone. */
const GUESSED_PATH = ['status in 200..403, 405'];

export function findMonitors(objects: readonly Deployed[], choice: Choice): Findings {
  const found: Findings = { wanted: [], problems: [], notes: [] };
  for (const object of objects.toSorted((a, b) => (originOf(a) < originOf(b) ? -1 : 1))) {
    if (object.isUnread) found.notes.push(...object.skipped.map((text) => ({ object, text })));
    else if (object.spec === undefined) addLabelled(object, choice, found);
    else if (object.faults?.length)
      found.problems.push(...object.faults.map((text) => ({ object, text })));
    else {
      const fields = { ...namesFrom(object.name, object.spec), ...object.spec };
      add({ object, prefix: 'spec.', isAsked: true }, fields, found);
    }
  }
  return { ...found, wanted: withDistinctIds(found, choice) };
}

/** Whether it has `discover: false`. */
export const isLeftOut = ({ labels }: Deployed, prefix: string): boolean =>
  /^\s*false\s*$/i.test(labels[`${prefix}discover`] ?? '');

function addLabelled(object: Deployed, { prefix, all, stored }: Choice, found: Findings): void {
  const { labels } = object;
  const isAsked = Object.keys(labels).some((label) => label.startsWith(prefix));
  if (isLeftOut(object, prefix)) return;
  found.problems.push(...misspelledIn(object, prefix).map((text) => ({ object, text })));
  if (!(isAsked || all)) return;
  // Many gRPC servers lack the health service, so `--all` would report them as down.
  const routes = object.routes.filter(({ host, isGrpc }) => isAsked || (isPublic(host) && !isGrpc));
  if (!isAsked && object.routes.some(({ isGrpc }) => isGrpc)) {
    const text = `is not checked; set ${prefix}discover if it serves the gRPC health service`;
    found.notes.push({ object, text });
  }
  for (const set of readLabels(labels, prefix)) {
    found.problems.push(...set.problems.map((text) => ({ object, text })));
    if (set.problems.length > 0) continue;
    const about = { object, prefix: set.prefix, isAsked };
    if (hasTarget(set.fields)) {
      const name = `${object.name} ${set.name}`.trim();
      add(about, { ...namesFrom(name, set.fields), ...set.fields }, found);
      continue;
    }
    found.notes.push(...object.skipped.map((text) => ({ object, text })));
    if (isAsked && routes.length === 0) {
      found.problems.push({ object, text: `has no route to check; set ${set.prefix}url` });
    }
    for (const fields of onRoutes(routes, withGrpc(set, routes))) {
      const isLeftOver = object.isStopped === true && !isAsked && !stored.has(String(fields.id));
      if (!isLeftOver) add(about, fields, found);
    }
  }
}

const kindOf = ({ type = DEFAULT_CHECK_TYPE }: Fields) =>
  CHECK_KINDS.find((kind) => kind.type === type);

/** Whether the fields need no route. Validation reports an unknown type. */
function hasTarget(fields: Fields): boolean {
  const isGiven = ['url', 'endpoint', 'host'].some((name) => name in fields);
  return isGiven || (kindOf(fields)?.target ?? null) === null;
}

function namesFrom(name: string, { id }: Fields): Fields {
  return { id: id ?? idFrom(name), name: name.slice(0, 200) };
}

/** A cut slug would be the same for long names that start alike. */
function idFrom(name: string): string {
  const slug = slugOf(name);
  if (name.length <= 63) return slug;
  return `${slug.slice(0, 54)}-${hash('sha256', name).slice(0, 8)}`;
}

/** An object's routes are all gRPC, or none is. */
function withGrpc(set: LabelSet, [first]: readonly Route[]): LabelSet {
  return first?.isGrpc ? { ...set, fields: { type: 'grpc', ...set.fields } } : set;
}

/** One monitor for each route. Its id ignores `path`, so that setting one keeps the history. */
function onRoutes(routes: readonly Route[], { name: setName, fields, route }: LabelSet): Fields[] {
  const takesUrl = kindOf(fields)?.target?.field === 'url';
  const byHost = route.path !== undefined || !takesUrl;
  const chosen = distinct(routes.map((one) => (byHost ? { ...one, path: '' } : one)));
  return chosen.map((one) => {
    const address = one.name ?? addressOf(one);
    const names = namesFrom(`${address} ${setName}`.trim(), {});
    const { id, name, port, ...others } = fields as Fields & { port?: number };
    const apart = (given: unknown) =>
      chosen.length > 1 && typeof given === 'string' ? `${given} ${address}` : null;
    const isPlainGrpc =
      one.isGrpc && fields['type'] === 'grpc' && (route.scheme ?? one.scheme) === 'http';
    const [ownId, ownName] = [apart(id), apart(name)];
    return {
      id: ownId === null ? (id ?? names.id) : idFrom(ownId),
      name: ownName ?? name ?? names.name,
      ...targetOf(one, route, port, others),
      ...others,
      ...(isPlainGrpc && { grpc: { tls: false, ...(others['grpc'] as object | undefined) } }),
    };
  });
}

function targetOf(
  found: Route,
  given: LabelSet['route'],
  port: number | undefined,
  fields: Fields,
): Fields {
  const { type } = fields;
  const isWeb = found.scheme !== 'tcp' || Object.keys(given).length > 0 || type !== undefined;
  const { target, schemes = [] } = kindOf(isWeb ? fields : { type: 'tcp' }) ?? {};
  if (target?.field !== 'url') {
    const usual = target?.port === 'required' ? USUAL_PORTS[found.scheme] : null;
    const chosen =
      port ?? (target?.port === undefined ? undefined : (found.port ?? usual ?? undefined));
    return { type: 'tcp', host: found.host, ...(chosen === undefined ? {} : { port: chosen }) };
  }
  const scheme = given.scheme ?? (found.scheme === 'https' ? 'https' : 'http');
  const isUsual = found.name === undefined && (found.port === 80 || found.port === 443);
  const place = { ...found, scheme, port: port ?? (isUsual ? undefined : found.port), path: '' };
  const [plain, secure] = schemes;
  const protocol = (scheme === 'https' ? secure : plain) ?? scheme;
  const url = `${protocol}://${addressOf(place)}${given.path ?? (found.path || '/')}`;
  const isJudged = ['assertions', 'expected_status'].some((name) => name in fields);
  const isGuess = given.path === undefined && !isJudged && protocol === scheme;
  return { url, ...(isGuess ? { assertions: GUESSED_PATH } : {}) };
}

function add(about: Omit<Wanted, 'id' | 'input'>, fields: Fields, found: Findings): void {
  const { object, prefix } = about;
  const texts = faultsIn(fields).map((text) => prefix + text);
  found.problems.push(...texts.map((text) => ({ object, text })));
  if (texts.length > 0) return;
  const written = fields as MonitorInput;
  const input = {
    ...(object.group === undefined ? {} : { group: object.group }),
    ...written,
    labels: { ...written.labels, [ORIGIN]: originOf(object) },
  };
  found.wanted.push({ ...about, id: String(fields.id), input });
}

/** What `trustmonitor validate` would say, each text starting with its field. */
function faultsIn(fields: Fields): string[] {
  if ('maintenance' in fields) return ['maintenance: belongs in a monitors file'];
  if (at(fields, ['labels', MISSING]) !== undefined) return [`labels.${MISSING}: is reserved`];
  const faults: Fault[] = [];
  const value = { monitors: [fields] };
  const nothing = { unsetSecrets: [], unmarked: new Map<string, string>() };
  readSection(
    MONITOR_KIND,
    new SourceDocument('', new Document(), new LineCounter(), value, nothing),
    {},
    faults,
    CHECKS,
  );
  return faults.map(({ field, what }) => `${field.replace(/^monitors\[0\]\.?/, '')}: ${what}`);
}

/** A labelled object comes before one that `--all` takes, then HTTPS, and then the one that has the monitor. */
function withDistinctIds({ wanted, problems, notes }: Findings, { stored }: Choice): Wanted[] {
  const secured = new Set(wanted.map(({ input }) => secureUrl(input)));
  const hasPlainTwin = ({ url = '' }: MonitorInput): boolean => secured.has(url);
  const rank = ({ id, object, isAsked, input }: Wanted) =>
    4 * Number(isAsked) +
    2 * Number(hasPlainTwin(input)) +
    Number(stored.get(id)?.labels[ORIGIN] === originOf(object));
  const byId = new Map<string, Wanted>();
  for (const one of wanted.toSorted((a, b) => rank(b) - rank(a))) {
    const first = byId.get(one.id);
    if (first === undefined) byId.set(one.id, one);
    else if (one.object.spec === undefined && secureUrl(one.input) === first.input.url) {
      const text = `${one.input.url} is not checked: ${originOf(first.object)} serves it over HTTPS`;
      notes.push({ object: one.object, text });
    } else if (!isCovered(one, first)) {
      const text = `${originOf(first.object)} has the monitor ${one.id}; set ${one.prefix}id`;
      problems.push({ object: one.object, text });
    }
  }
  return wanted.filter((one) => byId.get(one.id) === one);
}

/** Null unless it is plain HTTP. */
const secureUrl = ({ url }: MonitorInput): string | null =>
  url?.startsWith('http:') ? url.replace('http:', 'https:') : null;

const hostOf = ({ url = '', host }: MonitorInput) =>
  URL.canParse(url) ? new URL(url).hostname : host;

/** Several objects may serve one route, as a canary does. */
function isCovered({ input, isAsked, object }: Wanted, first: Wanted): boolean {
  if (object.spec !== undefined) return false;
  if (!isAsked && first.isAsked) return hostOf(input) === hostOf(first.input);
  if (!isAsked) return input.name === first.input.name;
  const plain = (one: MonitorInput) => ({
    ...one,
    group: '',
    labels: { ...one.labels, [ORIGIN]: '' },
  });
  return isDeepStrictEqual(plain(input), plain(first.input));
}
