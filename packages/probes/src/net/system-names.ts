/** Local name configuration: /etc/hosts, the name servers and the search list. */
import { Resolver } from 'node:dns';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { codeOf, isExhausted, ProbeFailure } from '../failure.ts';
import { isLocalhost, isPublicName } from './host-name.ts';
import { chooseServers, readSplitDns } from './split-dns.ts';

/** These files rarely change. DNS answers, by contrast, are never cached: that would hide a DNS outage. */
const CACHE_MS = 5_000;

const hostsOf = cachedFile(parseHosts);
const searchListOf = cachedFile(parseSearchList);
const nameServersOf = cachedFile(parseNameServers);
// In a function, so that a bundle loads that module only on macOS.
const splitDns = cached(() => readSplitDns());

export const hostsPath = (): string =>
  process.platform === 'win32'
    ? `${process.env['SystemRoot'] ?? 'C:\\Windows'}\\System32\\drivers\\etc\\hosts`
    : '/etc/hosts';

/** The servers to ask for `name`. Each is `address` or `address:port`. */
export const systemNameServers = async (name: string): Promise<readonly string[]> =>
  (await domainNameServers(name)) ?? nameServersOf('/etc/resolv.conf');

/** Undefined unless the system has other servers for the domain of `name` than for the rest. */
export const domainNameServers = async (name: string): Promise<readonly string[] | undefined> =>
  process.platform === 'darwin' ? chooseServers(await splitDns('scutil'), name) : undefined;

/** `localhost` always gets both loopback addresses (RFC 6761). */
export async function addressesFromHosts(name: string, path: string | null): Promise<string[]> {
  const found = path === null ? [] : ((await hostsOf(path)).get(name) ?? []);
  return [...new Set([...found, ...(isLocalhost(name) ? ['127.0.0.1', '::1'] : [])])];
}

function cachedFile<T>(parse: (text: string) => T): (path: string) => Promise<T> {
  return cached((path: string) => readText(path).then(parse));
}

function cached<K, T>(read: (key: K) => Promise<T>): (key: K) => Promise<T> {
  const cache = new Map<K, { readonly value: Promise<T>; readonly readAt: number }>();
  return (key) => {
    const entry = cache.get(key);
    if (entry !== undefined && performance.now() - entry.readAt < CACHE_MS) return entry.value;
    const value = read(key);
    cache.set(key, { value, readAt: performance.now() });
    value.catch(() => cache.delete(key));
    return value;
  };
}

/**
 * The names to query, in order, for `name` (resolv.conf(5), ndots:1). A name below a public top-level domain stands
 * alone here, because its completions count only under a condition: see `look-up.ts`.
 */
export async function candidateNames(name: string): Promise<string[]> {
  if (name.endsWith('.') || looksPublic(name)) return [name];
  const searched = (await searchList()).domains.map((domain) => `${name}.${domain}`);
  return name.includes('.') ? [name, ...searched] : [...searched, name];
}

export const looksPublic = (name: string): boolean => name.includes('.') && isPublicName(name);

interface SearchList {
  readonly domains: readonly string[];
  /** A name with fewer dots is completed before it is tried as it is. */
  readonly ndots: number;
}

export const searchList = (): Promise<SearchList> => searchListOf('/etc/resolv.conf');

function parseHosts(text: string): ReadonlyMap<string, readonly string[]> {
  const names = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [address = '', ...aliases] = line.replace(/#.*/, '').trim().split(/\s+/);
    if (isIP(address) === 0) continue;
    for (const alias of aliases) {
      const name = alias.toLowerCase();
      names.getOrInsert(name, []).push(address);
    }
  }
  return names;
}

/** The file keeps the zone of a link-local address. Systems without one are asked through Node. */
function parseNameServers(text: string): readonly string[] {
  const listed = [...text.matchAll(/^\s*nameserver\s+([^\s#;]+)/gm)].map(([, one = '']) => one);
  const areAddresses = listed.length > 0 && listed.every((one) => isIP(one) !== 0);
  return areAddresses ? listed : new Resolver().getServers();
}

function parseSearchList(text: string): SearchList {
  const lines = text.split('\n').filter((line) => /^\s*(?:search|domain)\s/.test(line));
  // The last line counts (resolv.conf(5)).
  const domains = lines.at(-1)?.trim().split(/\s+/).slice(1) ?? [];
  const ndots = Number(/^\s*options\s.*\bndots:(\d+)/m.exec(text)?.[1] ?? 1);
  return { domains: domains.filter((domain) => domain !== '.').slice(0, 6), ndots };
}

/** Empty if the file is missing. Throws on a temporary error, since the file may contain the name. */
async function readText(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    const code = codeOf(error);
    if (!isExhausted(code) && code !== 'EIO') return '';
    throw new ProbeFailure('agent_overloaded', `${path} cannot be read: ${code}`);
  }
}
