/** Turns command-line arguments into the check to run. */
import {
  matchRegions,
  TrustMonitorError,
  type CheckInput,
  type Member,
} from '@trustmonitor/protocol';

const EXAMPLES =
  'https://shop.example/, tcp://db.example:5432, tls://shop.example, dns://shop.example';

type Target = Pick<CheckInput, 'type' | 'url' | 'host' | 'port' | 'smtp'>;

/** A bare host name means https. Throws `input.malformed`. */
export function targetFrom(text: string): Target {
  const full = text.includes('://') ? text : `https://${text}`;
  const url = URL.canParse(full) ? new URL(full) : null;
  if (url === null || url.hostname === '') throw unreadable(text);
  const scheme = url.protocol.slice(0, -1);
  switch (scheme) {
    case 'http':
    case 'https':
      return { url: full };
    case 'ws':
    case 'wss':
      return { type: 'websocket', url: text };
    case 'tcp':
    case 'tls':
    case 'dns':
    case 'icmp':
    case 'grpc':
    case 'smtp':
      return {
        type: scheme,
        host: url.hostname,
        ...(url.port === '' ? {} : { port: Number(url.port) }),
      };
    default:
      throw unreadable(text);
  }
}

/** Turns `eu,us` into region patterns: a name matches itself and `name-*`. */
export function regionFiltersFrom(
  texts: readonly string[],
): { text: string; patterns: string[] }[] {
  const names = texts.flatMap((text) => text.split(',')).map((name) => name.trim());
  return names
    .filter((name) => name !== '')
    .map((text) => ({ text, patterns: text.includes('*') ? [text] : [text, `${text}-*`] }));
}

function unreadable(text: string): TrustMonitorError {
  return new TrustMonitorError('input.malformed', `"${text}" is not a valid target`, {
    hint: `write a URL, such as ${EXAMPLES}`,
  });
}

/** Ignoring an unknown region would silently weaken the check. */
export function requireRegions(
  filters: readonly { readonly text: string; readonly patterns: readonly string[] }[],
  members: readonly Member[],
): void {
  const unmet = filters.find(({ patterns }) => matchRegions(patterns, members).length === 0);
  if (unmet === undefined) return;
  throw new TrustMonitorError('monitor.unknown_region', `no region matches ${unmet.text}`, {
    where: '--from',
    hint: '`trustmonitor regions` lists the available regions',
  });
}
