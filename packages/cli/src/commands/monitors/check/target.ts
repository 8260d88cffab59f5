/** Turns command-line arguments into the check to run. */
import {
  CHECK_KINDS,
  connectionAdviceFor,
  DEFAULT_CHECK_TYPE,
  maskAddress,
  matchRegions,
  serviceTypeOf,
  type CheckInput,
  TrustMonitorError,
  type Member,
} from '@trustmonitor/protocol';

const EXAMPLES =
  'https://shop.example/, tcp://db.example:5432, tls://shop.example, dns://shop.example';

type Target = Pick<CheckInput, 'type' | 'url' | 'host' | 'port'>;

/** A bare host name means https. `say` reports the parts that the check ignores. Throws `input.malformed`. */
export function targetFrom(text: string, say?: (line: string) => void): Target {
  // The server reads a connection string, which need not be a valid URL.
  const service = serviceTypeOf(text);
  if (service !== undefined) return { type: service, url: text };
  const full = text.includes('://') ? text : `https://${text}`;
  const url = URL.canParse(full) ? new URL(full) : null;
  // `URL` takes `cache.example,password=x` for a host name, and `Server=x;Pwd=y@z` for a login.
  const isList = /^[^/?#:]*=/.test(text);
  if (url === null || url.hostname === '' || isList) throw unreadable(text);
  const scheme = url.protocol.slice(0, -1);
  const kind = CHECK_KINDS.find(({ schemes }) => schemes.includes(scheme));
  if (kind === undefined) throw unreadable(text);
  const type = kind.type === DEFAULT_CHECK_TYPE ? {} : { type: kind.type };
  if (kind.target?.field === 'url') return { ...type, url: full };
  const unused = Object.entries({
    login: url.username + url.password,
    path: url.pathname.slice(1),
    query: url.search,
  }).flatMap(([part, written]) => (written === '' ? [] : [`the ${part}`]));
  if (unused.length > 0) {
    say?.(
      `Left out of the address: ${unused.join(', ')}. Only ${scheme}://${url.host} is checked; write its options in a monitors file.`,
    );
  }
  return { ...type, host: url.hostname, ...(url.port === '' ? {} : { port: Number(url.port) }) };
}

export interface RegionFilter {
  readonly text: string;
  readonly patterns: readonly string[];
}

/** Turns `eu,us` into region patterns: a name matches itself and `name-*`. */
export function regionFiltersFrom(texts: readonly string[]): RegionFilter[] {
  const names = texts.flatMap((text) => text.split(',')).map((name) => name.trim());
  return names
    .filter((name) => name !== '')
    .map((text) => ({ text, patterns: text.includes('*') ? [text] : [text, `${text}-*`] }));
}

function unreadable(text: string): TrustMonitorError {
  return new TrustMonitorError('input.malformed', `"${maskAddress(text)}" is not a valid target`, {
    hint: connectionAdviceFor(text) ?? `write a URL, such as ${EXAMPLES}`,
  });
}

/** Ignoring an unknown region would silently weaken the check. */
export function requireRegions(filters: readonly RegionFilter[], members: readonly Member[]): void {
  const unmet = filters.find(({ patterns }) => matchRegions(patterns, members).length === 0);
  if (unmet === undefined) return;
  throw new TrustMonitorError('monitor.unknown_region', `no region matches ${unmet.text}`, {
    where: '--from',
    hint: '`trustmonitor regions` lists the available regions',
  });
}
