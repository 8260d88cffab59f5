/** `--base-url`: points the web checks of a suite at a preview. */
import {
  checkKindOf,
  isObject,
  mapValues,
  maskAddress,
  pickBy,
  TrustMonitorError,
  type CheckInput,
} from '@trustmonitor/protocol';
import { completeCheck, listTargets, type PlannedCheck } from './plan.ts';
import { listIds } from './select.ts';

export interface BaseUrl {
  /** The origin that it replaces; null for that of every selected site. */
  readonly from: string | null;
  readonly to: URL;
}

/** The base URL that replaces each origin. */
type Moves = ReadonlyMap<string, URL>;

const FLAG = '--base-url';
const WEB_SCHEMES = ['http', 'ws'];
/** The scheme, the login and the host of a URL within a text. */
const URL_START =
  /\b((?:http|ws)s?):\/\/([^\s/?#"']*@)?((?:[\p{L}\p{N}._-]+|\[[\da-f:.]+\])(?::\d+)?)/giu;
/** Values that are no address of the site, even if they hold its origin. */
const UNTOUCHED = new Set(['secret', 'proxy', 'name']);

const refuse = (message: string, hint: string) =>
  new TrustMonitorError('input.malformed', message, { where: FLAG, hint });

/** Reads `URL` or `ORIGIN=URL`. Throws `input.malformed`. */
export function parseBaseUrls(texts: readonly string[]): BaseUrl[] {
  const bases = texts.map((text) => {
    const [, from, to = text] = /^([^?]*?)=(https?:.*)$/is.exec(text) ?? [];
    return { from: from === undefined ? null : parseBase(from).origin, to: parseBase(to) };
  });
  if (new Set(bases.map(({ from }) => from)).size === bases.length) return bases;
  throw refuse(
    `two values of ${FLAG} replace the same origin`,
    `say what each replaces: ${FLAG} https://api.example.com=https://api.pr-42.example.com`,
  );
}

function parseBase(text: string): URL {
  const url = /^https?:\/\//i.test(text) ? URL.parse(text) : null;
  if (url !== null && url.href === url.origin + url.pathname) return url;
  throw refuse(
    `"${maskAddress(text)}" is not a base URL`,
    'write a scheme, a host and at most a path, such as https://pr-42.example.com',
  );
}

export interface Rebased {
  readonly checks: readonly PlannedCheck[];
  readonly moves: Moves;
  /** Those of the checks that go to a base URL. */
  readonly moved: readonly PlannedCheck[];
}

/** Throws `input.malformed` if a base URL would change nothing, or get a secret without `sendsSecrets`. */
export function rebase(
  written: readonly PlannedCheck[],
  bases: readonly BaseUrl[],
  sendsSecrets: boolean,
): Rebased {
  const origins = new Map(written.map((one) => [one, listOrigins(one.body)]));
  const moves = planMoves(origins, bases);
  const previews = new Set(moves.values().map(({ origin }) => origin));
  const replaced = new Set(moves.keys()).difference(previews);
  const moved = new Map<PlannedCheck, PlannedCheck>();
  const exposed: PlannedCheck[] = [];
  for (const [one, own] of origins) {
    if (!own.some((origin) => moves.has(origin))) continue;
    const body = moveValue(one.body, moves) as CheckInput;
    const firstUrl = listTargets(body).find((url) => previews.has(URL.parse(url)?.origin ?? ''));
    moved.set(one, { ...one, body, preview: { replaced, firstUrl } });
    // A secret's session flows on to later steps, so one at any step counts.
    const leaves = own.some((origin) => (moves.get(origin)?.origin ?? origin) !== origin);
    if (leaves && Object.keys(completeCheck(one.body).secrets).length > 0) exposed.push(one);
  }
  if (exposed.length > 0 && !sendsSecrets) {
    throw refuse(
      `these monitors would send their secrets to the base URL: ${listIds(exposed)}`,
      'add --send-secrets if you trust the code that runs there, or select other monitors',
    );
  }
  return { checks: written.map((one) => moved.get(one) ?? one), moves, moved: [...moved.values()] };
}

/** A WebSocket has the origin of its site. */
const readOrigin = (url: string): string | undefined =>
  URL.parse(url.replace(/^ws/i, 'http'))?.origin;

function listOrigins(body: CheckInput): string[] {
  const kind = checkKindOf(body);
  if (!('urlsOf' in kind) && !kind.schemes.some((one) => WEB_SCHEMES.includes(one))) return [];
  return [...new Set(listTargets(body).flatMap((url) => readOrigin(url) ?? []))];
}

/**
 * A site is the only origin of some check. A journey's other origins, such as its identity provider, stay. A journey
 * without any such site is refused, because a wrong guess would run its steps in production.
 */
function planMoves(
  origins: ReadonlyMap<PlannedCheck, readonly string[]>,
  bases: readonly BaseUrl[],
): Moves {
  const used = new Set([...origins.values()].flat());
  const sites = [...origins.values()].filter(({ length }) => length === 1).flat();
  const moves = new Map<string, URL>();
  for (const { from, to } of bases) {
    if (from === null ? used.size === 0 : !used.has(from)) {
      throw refuse(
        `no selected monitor opens ${from ?? 'a web address'}`,
        used.size === 0
          ? 'select a web check, a journey or a browser check'
          : `name one of these: ${[...used].join(', ')}`,
      );
    }
    if (from !== null) moves.set(from, to);
    else for (const site of sites) moves.getOrInsert(site, to);
  }
  const plain = bases.find(({ from }) => from === null);
  for (const [{ id }, own] of origins) {
    if (plain === undefined || own.length === 0 || own.some((one) => moves.has(one))) continue;
    throw refuse(
      `${id} opens several origins: ${own.join(', ')}`,
      `say which one the preview replaces: ${FLAG} ${own.at(-1)}=${plain.to.href}`,
    );
  }
  return moves;
}

/** Moves every mention, so that an `origin` header and an expected redirect follow the URL. */
function moveValue(value: unknown, moves: Moves, block = ''): unknown {
  if (typeof value === 'string') return moveText(value, moves);
  if (Array.isArray(value)) return value.map((item) => moveValue(item, moves));
  if (!isObject(value)) return value;
  return mapValues(
    pickBy(value, (field, name) => !namesOldHost(`${block}.${name}`, field, moves)),
    (field, name) => (UNTOUCHED.has(name) ? field : moveValue(field, moves, name)),
  );
}

/** A `Host` header or a TLS server name would lead a shared proxy back to production. */
const namesOldHost = (path: string, value: unknown, moves: Moves): boolean =>
  /^(?:headers\.host|tls\.serverName)$/i.test(path) &&
  moves.keys().some((one) => new URL(one).host === value);

function moveText(text: string, moves: Moves): string {
  return text.replace(URL_START, (whole, scheme: string, login: string = '', host: string) => {
    const to = moves.get(readOrigin(`${scheme}://${host}`) ?? '');
    if (to === undefined) return whole;
    const protocol = /^ws/i.test(scheme) ? to.protocol.replace('http', 'ws') : to.protocol;
    return `${protocol}//${login}${to.host}${to.pathname.replace(/\/$/, '')}`;
  });
}
