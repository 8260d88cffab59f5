/** Chooses the proxy for a URL from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, in either case. */
import { BlockList, isIP } from 'node:net';
import { endpoint, OutboundError } from './failure.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const variable = (env: Environment, name: string): string =>
  (env[name.toLowerCase()] || env[name] || '').trim();

/** A proxy would take these for its own machine. */
const LOOPBACK = ['localhost', '127.0.0.0/8', '::1'];

/** Null for a direct connection. Throws `OutboundError` for a proxy that cannot be used. */
export function chooseProxy(url: URL, env: Environment): URL | null {
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text = variable(env, name);
  if (text === '') return null;
  const { host, port } = endpoint(url);
  const exceptions = variable(env, 'NO_PROXY')
    .toLowerCase()
    .split(/[\s,]+/);
  if ([...LOOPBACK, ...exceptions].some((entry) => covers(entry, host, port))) return null;
  const full = text.includes('://') ? text : `http://${text}`;
  if (/^https?:/i.test(full) && URL.canParse(full)) return new URL(full);
  // The value may hold a password.
  throw new OutboundError(
    'EPROXY',
    `${name} is not an http or https URL; write it as http://proxy.example:3128`,
  );
}

/** An entry is `*`, a network, or an address or a domain with an optional port. */
function covers(entry: string, host: string, port: number): boolean {
  if (entry === '*') return true;
  const withPort = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry);
  const pattern = withPort?.[1] ?? withPort?.[2] ?? entry;
  if (withPort?.[3] !== undefined && Number(withPort[3]) !== port) return false;
  if (isIP(host) !== 0) return inNetwork(pattern, host);
  const domain = pattern.replace(/^\*?\.|\.$/g, '');
  return domain !== '' && `.${host.replace(/\.$/, '')}`.endsWith(`.${domain}`);
}

function inNetwork(network: string, host: string): boolean {
  const [address = '', prefix] = network.split('/');
  if (isIP(address) !== isIP(host)) return false;
  const [family, length] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  if (prefix !== undefined && !(/^\d+$/.test(prefix) && Number(prefix) <= length)) return false;
  const list = new BlockList();
  list.addSubnet(address, Number(prefix ?? length), family);
  return list.check(host, family);
}

/** The header `name` for a URL's user name and password (RFC 7617); empty without them. */
export function credentialsHeader(
  name: string,
  { username, password }: URL,
): Record<string, string> {
  if (username + password === '') return {};
  // Unlike `decodeURIComponent`, this keeps a stray percent sign.
  const bytes = `${username}:${password}`.replace(/%([0-9a-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return { [name]: `Basic ${Buffer.from(bytes, 'latin1').toString('base64')}` };
}
