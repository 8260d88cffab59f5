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

/** `shop.example` alone is https. Throws `input.malformed`. */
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

/**
 * Turns `eu,us` into region patterns, in order and with their source text. A name matches that
 * region, or all that start with it and a dash.
 */
export function wishesFrom(texts: readonly string[]): { text: string; patterns: string[] }[] {
  const names = texts.flatMap((text) => text.split(',')).map((name) => name.trim());
  return names
    .filter((name) => name !== '')
    .map((text) => ({ text, patterns: text.includes('*') ? [text] : [text, `${text}-*`] }));
}

function unreadable(text: string): TrustMonitorError {
  return new TrustMonitorError('input.malformed', `"${text}" is not something to check`, {
    hint: `write a URL, such as ${EXAMPLES}`,
  });
}

/** Asking fewer regions than were named would be a weaker check than was asked for. */
export function requireRegions(
  wishes: readonly { readonly text: string; readonly patterns: readonly string[] }[],
  members: readonly Member[],
): void {
  const unmet = wishes.find(({ patterns }) => matchRegions(patterns, members).length === 0);
  if (unmet === undefined) return;
  throw new TrustMonitorError('monitor.unknown_region', `no region is called ${unmet.text}`, {
    where: '--from',
    hint: '`trustmonitor regions` lists the available regions',
  });
}
