/** The routes in Traefik's labels and IngressRoutes, with the rule syntax of its versions 2 and 3. */
import { isHost } from './routes.ts';
import type { Deployed, Route } from './source.ts';

/** One way to satisfy a rule. */
interface Way {
  readonly host?: string;
  readonly path?: string;
  /** A matcher that a plain GET does not satisfy. */
  readonly needs?: string;
}

const TOKEN = /&&|\|\||[!(),]|`[^`]*`|"[^"]*"|\w+|\S/g;
const MAX_RULE_CHARS = 4_096;
const MAX_WAYS = 100;

export function traefikRoutes(written: Deployed['labels']): Pick<Deployed, 'routes' | 'skipped'> {
  // Traefik ignores the case of labels.
  const labels = new Map(Object.entries(written).map(([key, text]) => [key.toLowerCase(), text]));
  const found = { routes: [] as Route[], skipped: [] as string[] };
  if (labels.get('traefik.enable')?.toLowerCase() === 'false') return found;
  for (const [label, rule] of labels) {
    const [, router, protocol] = /^(traefik\.(\w+)\.routers\.[^.]+)\.rule$/.exec(label) ?? [];
    if (router === undefined) continue;
    const { routes, skipped } =
      protocol === 'http'
        ? readRule(label, rule, schemeOf(router, labels))
        : { routes: [], skipped: [`${label} is not checked: it needs a protocol other than HTTP`] };
    found.routes.push(...routes);
    found.skipped.push(...skipped);
  }
  if (labels.has('traefik.enable') && found.routes.length + found.skipped.length === 0)
    found.skipped.push(
      'traefik.enable is not checked: only Traefik knows its default rule; set trustmonitor.url',
    );
  return found;
}

export function readRule(
  name: string,
  rule: string,
  scheme: Route['scheme'],
): Pick<Deployed, 'routes' | 'skipped'> {
  const found = { routes: [] as Route[], skipped: [] as string[] };
  const skip = (why: string) => found.skipped.push(`${name} is not checked: ${why}`);
  const ways = parseRule(rule);
  if (ways === null) skip('the rule cannot be read');
  for (const { host, path = '/', needs } of ways ?? []) {
    if (needs !== undefined) skip(`it needs ${needs}`);
    else if (host === undefined || !isHost(host)) skip('it names no single host');
    else if (!/^\/[^{\s]*$/.test(path)) skip('its path is a pattern');
    else found.routes.push({ scheme, host: host.toLowerCase(), path });
  }
  return found;
}

export const soundsSecure = (entryPoints: string): boolean =>
  /(?<!in)secure|https|443/i.test(entryPoints);

/** TLS may also be set on the entry point, of which labels show only the name. */
function schemeOf(router: string, labels: ReadonlyMap<string, string>): 'http' | 'https' {
  const tls = labels.get(`${router}.tls`)?.toLowerCase();
  const hasOptions = [...labels.keys()].some((label) => label.startsWith(`${router}.tls.`));
  const isSecure = soundsSecure(labels.get(`${router}.entrypoints`) ?? '');
  return tls !== 'false' && (tls !== undefined || hasOptions || isSecure) ? 'https' : 'http';
}

/** Null for a rule that is malformed or too large. */
function parseRule(rule: string): Way[] | null {
  if (rule.length > MAX_RULE_CHARS) return null;
  const tokens: string[] = rule.match(TOKEN) ?? [];
  const skip = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined;
  const demand = (isSo: boolean): void => {
    if (!isSo) throw new RangeError('not a rule');
  };

  function either(): Way[] {
    const ways = both();
    while (skip('||')) ways.push(...both());
    return ways;
  }
  function both(): Way[] {
    let ways = single();
    while (skip('&&')) {
      const others = single();
      demand(ways.length * others.length <= MAX_WAYS);
      ways = ways.flatMap((way) => others.map((other) => ({ ...way, ...other })));
    }
    return ways;
  }
  function single(): Way[] {
    // What a rule excludes adds no address.
    if (skip('!'))
      return single()
        .slice(0, 1)
        .map(() => ({}));
    const name = tokens[0] === '(' ? null : (tokens.shift() ?? '');
    demand(skip('('));
    const ways = name === null ? either() : waysOf(name, values());
    demand(skip(')'));
    return ways;
  }
  function values(): string[] {
    const texts: string[] = [];
    do texts.push(tokens.shift() ?? '');
    while (skip(','));
    demand(texts.every((text) => /^[`"]./s.test(text)));
    return texts.map((text) => text.slice(1, -1));
  }

  try {
    const ways = either();
    return tokens.length === 0 ? ways : null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function waysOf(matcher: string, values: readonly string[]): Way[] {
  const name = matcher.toLowerCase();
  if (name === 'host' || name === 'hostheader') return values.map((host) => ({ host }));
  if (name === 'path' || name === 'pathprefix') return values.map((path) => ({ path }));
  const isGet = name === 'method' && values.some((method) => method.toUpperCase() === 'GET');
  return [isGet ? {} : { needs: matcher }];
}
