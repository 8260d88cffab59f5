/** Credentials of leaf servers, API tokens and join tokens that expire within 30 days. */
import type { SystemResource } from '../api/system.ts';
import { DAY_MS } from '../values/duration.ts';
import { fail, warn, type Finding } from './finding.ts';

const WARN_MS = 30 * DAY_MS;

const KINDS = [
  {
    prefix: 'credential of ',
    subject: 'leaf servers',
    advice: 'create a new one with `trustmonitor keys leaf`, and restart the leaf server',
    expired: fail,
  },
  {
    prefix: 'API token ',
    subject: 'API tokens',
    advice: 'create a new token if it is still needed, and revoke this one',
    // Monitoring does not depend on API tokens.
    expired: warn,
  },
  {
    prefix: 'join token ',
    subject: 'join tokens',
    advice: 'give the agents a new one, and then run `trustmonitor agents tokens delete ID`',
    // Its agents go on running.
    expired: warn,
  },
];

export function credentialFindings({
  endings,
  at,
}: Pick<SystemResource, 'endings' | 'at'>): Finding[] {
  return endings.flatMap(({ name, endsAt }) => {
    const kind = KINDS.find(({ prefix }) => name.startsWith(prefix));
    const leftMs = Date.parse(endsAt) - Date.parse(at);
    if (kind === undefined || leftMs > WARN_MS) return [];
    const seen = `${name}: ${leftMs > 0 ? 'expires' : 'expired'} on ${endsAt.slice(0, 10)}`;
    return [(leftMs > 0 ? warn : kind.expired)(kind.subject, seen, kind.advice)];
  });
}
