/** What a valid target says in vain. Earlier releases took these, so they are named and not refused. */
import { checkKindOf, targetOf } from '../check-definitions/check.ts';
import { splitHost } from '../check-definitions/host-port.ts';
import { decodeCheck } from '../check-definitions/codec/index.ts';
import type { Monitor } from './monitor.ts';

export interface TargetFlaw {
  readonly reason: string;
  readonly advice: string;
}

/** `writtenUrl`: that of the input, where it is known. */
export function findTargetFlaw(
  { check }: Pick<Monitor, 'check'>,
  writtenUrl = '',
): TargetFlaw | null {
  const decoded = decodeCheck(check);
  if (
    decoded.type === 'vendor' &&
    /^[^#]*\?\w/.test(writtenUrl) &&
    !decoded.vendor.url.includes('?')
  ) {
    return {
      reason: 'the query of `url` is not sent',
      advice: 'Remove it, or give the address of the page’s RSS or Atom feed.',
    };
  }
  if (!('host' in check)) {
    const port = /^mongodb\+srv:\/\/[^/]+:(\d+)/.exec(targetOf(check))?.[1];
    if (port === undefined) return null;
    return {
      reason: `\`url\` names port ${port}, but the ports of its SRV records are checked`,
      advice: 'Remove the port, or write mongodb:// to use it.',
    };
  }
  const written = splitHost(check.host);
  if (written === null) return null;
  const names = `\`host\` names port ${written.port}`;
  const bare = `\`host: ${written.host}\``;
  if (!('port' in check)) {
    return {
      reason: `${names}, which ${checkKindOf(check).type} does not use`,
      advice: `Write ${bare}, or check that port with \`type: tcp\`.`,
    };
  }
  if (check.port === written.port) return null;
  return {
    reason: `${names}, but port ${check.port} is checked`,
    advice: `Write ${bare}, and the port that you mean as \`port\`.`,
  };
}
