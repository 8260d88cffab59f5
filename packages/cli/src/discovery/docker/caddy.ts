/** The routes in the labels of caddy-docker-proxy, where `caddy` or `caddy_N` starts a site. */
import { isHost, literalPath } from '../routes.ts';
import type { Deployed, Route } from '../source.ts';

const ADDRESS = /^(?:(https?):\/\/)?([^:/]*)(?::(\d{1,5}))?(\/.*)?$/;
/** A directive may have a number before it for order, and one after it to be repeated. */
const DIRECTIVE = /^\.(?:\d+_)?(?:reverse_proxy|handle|handle_path|route)(?:_\d+)?$/;

export function caddyRoutes(labels: Deployed['labels']): Pick<Deployed, 'routes' | 'skipped'> {
  const found = { routes: [] as Route[], skipped: [] as string[] };
  for (const [label, text] of Object.entries(labels)) {
    // Parentheses name a snippet.
    if (!/^caddy(?:_\d+)?$/.test(label) || text.trim().startsWith('(')) continue;
    const skip = (why: string) => found.skipped.push(`${label} is not checked: ${why}`);
    if (text.includes('{')) {
      skip('it is a template');
      continue;
    }
    for (const address of text.match(/[^\s,]+/g) ?? []) {
      const [, given, host = '', port, own] = ADDRESS.exec(address.toLowerCase()) ?? [];
      if (!isHost(host)) {
        skip(`${address} names no single host`);
        continue;
      }
      const scheme = given === 'http' || (given === undefined && port === '80') ? 'http' : 'https';
      const place = { scheme, host, port: port === undefined ? undefined : Number(port) } as const;
      for (const matcher of own === undefined
        ? matchersOf(label, labels)
        : [address.slice(-own.length)]) {
        const path = literalPath(matcher);
        if (path === null) skip(`${address} needs the matcher ${matcher}`);
        else found.routes.push({ ...place, path });
      }
    }
  }
  return found;
}

/** What requests the site's directives take. Containers may share a host, each with its paths. */
function matchersOf(site: string, labels: Deployed['labels']): string[] {
  const matchers = Object.entries(labels)
    .filter(([label]) => label.startsWith(site) && DIRECTIVE.test(label.slice(site.length)))
    .map(([, text]) => /^[/@]\S*/.exec(text.trim())?.[0] ?? '/');
  return matchers.length === 0 || matchers.includes('/') ? ['/'] : matchers;
}
