/** The types `http`, `keyword` and `json-query` of Uptime Kuma, as server/model/monitor.js calls them. */
import { concealUrl, login } from '../conceal-url.ts';
import type { Extra, Probed, Say } from '../draft.ts';
import { sentHeaders } from '../headers.ts';
import {
  fieldsOf,
  given,
  isTrue,
  jsonOf,
  listOf,
  numberOf,
  orNull,
  textOf,
  type Fields,
} from '../values.ts';
import { keywordOf, queryOf } from './content.ts';

export function draftHttp(type: string, monitor: Fields, say: Say): Probed {
  const http = orNull(httpOf(monitor, say));
  const input = concealUrl({ url: textOf(monitor['url']) ?? '', ...given({ http }) });
  const codes = codesOf(monitor);
  if (codes.length === 0) return { why: 'no status code is accepted, so that it is never up' };
  const ranges = codes.map((code) => code.replace(/\s*-\s*/, '..')).join(', ');
  const assertions = [
    { text: `status in ${ranges}`, source: `accepted status codes ${codes.join(', ')}` },
  ];
  if (type === 'keyword') assertions.push(...keywordOf(monitor));
  if (type === 'json-query') assertions.push(...queryOf(monitor, say));
  if (isTrue(monitor['cache_bust'])) say('adds no parameter against caches to its address');
  return { input, assertions, extras: [...proxyOf(monitor), ...digestOf(monitor)] };
}

function httpOf(monitor: Fields, say: Say): Fields {
  const method = textOf(monitor['method'])?.toUpperCase() ?? 'GET';
  const redirects = numberOf(monitor['maxredirects']) ?? 10;
  const headers = headersOf(monitor, say);
  return given({
    method: method === 'GET' ? null : method,
    headers,
    body: textOf(monitor['body']),
    // A header of the monitor's own wins over its authentication.
    auth: headers !== null && 'authorization' in headers ? null : authOf(monitor, say),
    followRedirects: redirects === 0 ? false : null,
    maxRedirects: redirects === 0 || redirects === 5 ? null : Math.min(20, redirects),
    ipFamily: familyOf(monitor),
    tls: orNull(tlsOf(monitor)),
  });
}

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  xml: 'text/xml; charset=utf-8',
  form: 'application/x-www-form-urlencoded',
};

export function headersOf(monitor: Fields, say: Say, block = 'http'): Fields | null {
  const text = textOf(monitor['headers']);
  const own = fieldsOf(jsonOf(text));
  if (text !== null && Object.keys(own).length === 0 && text.trim() !== '{}') {
    say('its headers were left out: they are no JSON object of texts');
  }
  const encoding = CONTENT_TYPES[textOf(monitor['http_body_encoding']) ?? 'json'];
  const usual = textOf(monitor['body']) === null ? {} : { 'content-type': encoding };
  return orNull(given({ ...usual, ...sentHeaders(Object.entries(own), block) }));
}

export function familyOf({ ip_family: family }: Fields): string | null {
  return family === 'ipv4' || family === 'ipv6' ? family : null;
}

/** Only what the method says: a user and a password may be left from before. */
function authOf(monitor: Fields, say: Say): Fields | null {
  const username = textOf(monitor['basic_auth_user']) ?? '';
  // Before there were methods, a user was enough.
  const isOld = monitor['auth_method'] === undefined && username !== '';
  switch (isOld ? 'basic' : textOf(monitor['auth_method'])) {
    case 'basic':
      return { basic: login(username) };
    case 'bearer':
      return { bearer: { secretRef: 'http.auth.token' } };
    case 'oauth2-cc':
    case 'ntlm':
      say(
        `its authentication (${String(monitor['auth_method'])}) was left out: give a token as http.auth.bearer`,
      );
      return null;
    default:
      return null;
  }
}

function digestOf(monitor: Fields): Extra[] {
  if (textOf(monitor['auth_method']) !== 'digest') return [];
  const digest = login(textOf(monitor['basic_auth_user']) ?? '');
  return [{ set: { http: { auth: { digest } } }, otherwise: 'digest authentication was left out' }];
}

function proxyOf({ proxy }: Fields): Extra[] {
  if (typeof proxy !== 'object' || proxy === null) return [];
  const { protocol, host, port, auth, username, active } = proxy as Fields;
  if (active !== undefined && !isTrue(active)) return [];
  const otherwise = 'its proxy was left out: run an agent where the target can be reached';
  const url = `${textOf(protocol) ?? 'http'}://${textOf(host) ?? ''}:${textOf(port) ?? ''}`;
  const credentials = isTrue(auth)
    ? { username: textOf(username), password: { secretRef: 'http.proxy.password' } }
    : {};
  return [{ set: { http: { proxy: { url, ...credentials } } }, otherwise }];
}

export function tlsOf(monitor: Fields, block = 'http'): Fields {
  const certificate = textOf(monitor['tls_cert']);
  const isMutual = textOf(monitor['auth_method']) === 'mtls' && certificate !== null;
  return given({
    verify: isTrue(monitor['ignore_tls']) ? false : null,
    ca: isMutual ? textOf(monitor['tls_ca']) : null,
    client: isMutual ? { certificate, key: { secretRef: `${block}.tls.client.key` } } : null,
  });
}

/** `["200-299", "304"]`, as a list or as JSON text. */
export function codesOf(monitor: Fields, usual = '200-299'): string[] {
  const list = jsonOf(monitor['accepted_statuscodes'] ?? monitor['accepted_statuscodes_json']);
  return Array.isArray(list) ? listOf(list).map(String) : [usual];
}
