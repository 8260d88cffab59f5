/** Typed readers of environment variables. Each throws `config.invalid` with the variable's name. */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { decodeText } from '@trustmonitor/protocol';
import { SETTINGS, type DefaultedName, type SettingName } from '../settings-and-defaults.ts';
import { invalid } from './setting-problem.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Endpoint {
  readonly url: string;
  readonly authorization: string | null;
}

/** An empty variable counts as unset. */
export function given(env: Environment, name: SettingName): string | undefined {
  const value = env[name];
  return value === '' ? undefined : value;
}

export const valueOf = (env: Environment, name: DefaultedName): string =>
  given(env, name) ?? SETTINGS[name].fallback;

export function required(env: Environment, name: SettingName): string {
  const value = given(env, name);
  if (value === undefined) throw invalid(name, 'is not set');
  return value;
}

export function optionalFile(env: Environment, name: SettingName): string | null {
  const path = given(env, name);
  if (path === undefined) return null;
  try {
    return decodeText(readFileSync(path)).trim();
  } catch (cause) {
    throw invalid(name, `names ${path}, which cannot be read`, cause);
  }
}

export function oneOf(env: Environment, name: DefaultedName, values: readonly string[]): string {
  const value = valueOf(env, name);
  if (!values.includes(value)) throw invalid(name, `must be one of ${values.join(', ')}`);
  return value;
}

/** From `least` to `most`. */
export function wholeNumber(
  env: Environment,
  name: DefaultedName,
  most: number,
  least = 0,
): number {
  const value = valueOf(env, name);
  if (/^\d{1,15}$/.test(value) && Number(value) >= least && Number(value) <= most)
    return Number(value);
  throw invalid(name, `is "${value}", not a whole number from ${least} to ${most}`);
}

export function intervalMsOf(env: Environment, name: DefaultedName, most: number): number {
  const seconds = valueOf(env, name);
  const interval = /^\d{1,5}$/.test(seconds) ? Number(seconds) : 0;
  if (interval >= 1 && interval <= most) return interval * 1_000;
  throw invalid(name, `is "${seconds}", not a number of seconds from 1 to ${most}`);
}

/** `host:port`, with an IPv6 host in brackets. Port 0 picks a free port. */
export function address(name: SettingName, value: string, example: string): [string, number] {
  const match = /^(\[[0-9a-fA-F:]+\]|[^:]+):(\d{1,5})$/.exec(value);
  const port = Number(match?.[2]);
  if (match?.[1] === undefined || port > 65_535) {
    throw invalid(name, `is "${value}", not host:port such as ${example}`);
  }
  return [match[1].replace(/^\[|\]$/g, ''), port];
}

/** Addresses and CIDR blocks, separated by commas. */
export function addressBlocks(env: Environment, name: SettingName): string[] {
  const blocks = (given(env, name) ?? '').split(',').map((part) => part.trim());
  return blocks.filter(Boolean).map((block) => {
    const [, address = '', bits = '0'] = /^([0-9a-fA-F.:]+)(?:\/(\d{1,3}))?$/.exec(block) ?? [];
    const mostBits = { 0: -1, 4: 32, 6: 128 }[isIP(address)] ?? -1;
    if (Number(bits) <= mostBits) return block;
    throw invalid(name, `has "${block}", not an address or a CIDR block such as 10.0.0.0/8`);
  });
}

/** `https://app.example`, separated by commas: exactly as a browser sends them. */
export function origins(env: Environment, name: SettingName): string[] {
  const parts = (given(env, name) ?? '').split(',').map((part) => part.trim());
  return parts.filter(Boolean).map((part) => {
    if (URL.canParse(part) && new URL(part).origin === part) return part;
    throw invalid(name, `has "${part}", not an origin such as https://app.example`);
  });
}

/** An http or https base URL, without a trailing slash. */
export function httpUrl(name: SettingName, value: string): string {
  if (!/^https?:\/\//.test(value) || !URL.canParse(value)) {
    throw invalid(name, `is "${value}", not an http or https URL`);
  }
  return value.replace(/\/+$/, '');
}

export function urlTemplate(env: Environment, name: SettingName, place: string): string | null {
  const value = given(env, name);
  if (value === undefined) return null;
  if (/^https?:\/\/[^/]/.test(value) && value.includes(place)) return value;
  throw invalid(name, `is "${value}", not an http or https URL with ${place} in it`);
}

/** With at least one of these placeholders, and no other. */
export function urlTemplateAmong(
  env: Environment,
  name: SettingName,
  places: readonly string[],
): string | null {
  const used: readonly string[] = given(env, name)?.match(/\{\w+\}/g) ?? [];
  const unknown = used.find((one) => !places.includes(one));
  if (unknown !== undefined) throw invalid(name, `has ${unknown}, not one of ${places.join(', ')}`);
  return urlTemplate(env, name, used[0] ?? `one of ${places.join(', ')}`);
}

/** `name=https://host/path`, separated by commas. */
export function namedUrls(env: Environment, name: SettingName): Map<string, string> {
  const urls = new Map<string, string>();
  for (const part of (given(env, name) ?? '').split(',')) {
    if (part.trim() === '') continue;
    const [, key, url] = /^([^=\s]+)=(https?:\/\/\S+)$/.exec(part.trim()) ?? [];
    if (key === undefined || url === undefined || !URL.canParse(url)) {
      throw invalid(name, `has "${part.trim()}", not name=https://host/path`);
    }
    if (urls.has(key)) throw invalid(name, `names ${key} twice`);
    urls.set(key, url.replace(/\/+$/, ''));
  }
  return urls;
}

/** The URL without its credentials, and otherwise unchanged: its query may hold a secret. */
export function endpoint(env: Environment, name: SettingName): Endpoint | null {
  const url = given(env, name);
  if (url === undefined) return null;
  if (/^https?:\/\//.test(url) && URL.canParse(url))
    return withoutUser(url, (why) => invalid(name, why));
  throw invalid(name, 'is not an http or https URL');
}

/** `fetch` rejects URLs with credentials and echoes them, so use Basic auth (RFC 7617). */
export function withoutUser(text: string, refuse: (why: string) => Error): Endpoint {
  const url = new URL(text);
  if (url.username === '' && url.password === '') return { url: text, authorization: null };
  let pair: string;
  try {
    pair = [url.username, url.password].map(decodeURIComponent).join(':');
  } catch {
    throw refuse('has a user that is not percent-encoded properly');
  }
  url.username = '';
  url.password = '';
  return { url: url.href, authorization: `Basic ${Buffer.from(pair).toString('base64')}` };
}
