/** Recognises a URL or a host name in a cell. */
import { CHECK_KINDS, DEFAULT_CHECK_TYPE, serviceTypeOf } from '@trustmonitor/protocol';
import { given, type Fields } from '../values.ts';

export interface Target {
  readonly scheme: string | null;
  /** Everything after the scheme. */
  readonly rest: string;
  readonly host: string;
  readonly port: number | null;
  readonly hasPath: boolean;
}

const ADDRESS =
  /^(?:([a-z][a-z\d+]*):\/\/([^\s/?#@]*@)?)?((\[[\da-f:.]+\]|[\p{L}\p{N}_.-]{1,253})(?::(\d{1,5}))?([/?#]\S*)?)$/iu;
/** A connection string with several hosts, up to the end of the first. */
const CLUSTER =
  /^([a-z+]+:\/\/(?:[^\s/?#@]*@)?[^\s/?#@,]+)(?:,(?:\[[\da-f:.]+\]|[\w.-]+)(?::\d+)?)+(?:[/?]\S*)?$/i;
const DOMAIN = /[\p{L}\p{N}]\.(?:\p{L}{2,}|xn--[a-z\d-]+)\.?$/u;
const IP = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[.*\])$/;

/** With `::` or all eight groups, unlike a time of day or a MAC address. */
const BARE_IPV6 = /^(?=.*[\da-f])(?=.*::|(?:[^:]*:){7})[\da-f:]{3,39}$/i;
const NETWORK = /^\d{1,3}(?:\.\d{1,3}){3}\/\d{1,2}$/;

/** Puts a bare IPv6 address in brackets. */
export const bracketed = (text: string): string =>
  text.length < 40 && BARE_IPV6.test(text) ? `[${text}]` : text;

/** Null for other text, such as a network. Without a scheme, it takes a name with a dot, or an IP address. */
export function targetOf(text: string): Target | null {
  if (NETWORK.test(text)) return null;
  const [, first] = (serviceTypeOf(text) && CLUSTER.exec(text)) ?? [];
  if (first !== undefined) {
    const target = targetOf(first);
    return target && { ...target, rest: text.slice(text.indexOf('://') + 3) };
  }
  const [, scheme, userinfo = '', rest = '', host = '', port, path] =
    ADDRESS.exec(bracketed(text)) ?? [];
  if (scheme === undefined && !DOMAIN.test(host) && !IP.test(host)) return null;
  return {
    scheme: scheme?.toLowerCase() ?? null,
    rest: userinfo + rest,
    host,
    port: port === undefined ? null : Number(port),
    hasPath: path !== undefined,
  };
}

const WEB_PORTS: Readonly<Record<number, string>> = {
  80: 'http',
  8080: 'http',
  443: 'https',
  8443: 'https',
};

/** A bare name is a web site, a bare IP address is pinged, and another port is connected to. */
function usualScheme({ host, port, hasPath }: Target): string {
  if (port !== null) return WEB_PORTS[port] ?? (hasPath ? 'http' : 'tcp');
  if (!IP.test(host)) return 'https';
  return hasPath ? 'http' : 'icmp';
}

/** The type and target of a monitor; null if no check type has the scheme. `type` replaces the scheme. */
export function inputOf(target: Target, type: string | null): Fields | null {
  const own = target.scheme ?? usualScheme(target);
  const kind = CHECK_KINDS.find(({ schemes }) => schemes.some((one) => one === (type ?? own)));
  if (kind === undefined) return null;
  const schemes: readonly string[] = kind.schemes;
  const typed = kind.type === DEFAULT_CHECK_TYPE ? {} : { type: kind.type };
  if (kind.target?.field === 'url') {
    return { ...typed, url: `${schemes.includes(own) ? own : (type ?? own)}://${target.rest}` };
  }
  return given({ ...typed, host: target.host.replace(/^\[|\]$/g, ''), port: target.port });
}
