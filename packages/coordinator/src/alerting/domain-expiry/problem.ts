/** Which domains a monitor depends on, and when a registration is a problem. */
import { registeredDomain } from '@trustmonitor/probes';
import { checkKindOf, DAY_MS, type CheckDefinition } from '@trustmonitor/protocol';
import type { WarningDetails } from '../warnings/index.ts';
import type { StoredDomain } from './domains-table.ts';

/** The warning is notified again as the time left falls below each of these. */
const STAGES_MS = [7 * DAY_MS, DAY_MS, 0];

export function listDomains(check: CheckDefinition): string[] {
  const urls = 'url' in check ? [check.url] : (checkKindOf(check).urlsOf?.(check) ?? []);
  const hosts =
    'host' in check
      ? [check.host]
      : urls.flatMap((url) => (URL.canParse(url) ? new URL(url).hostname : []));
  return [...new Set(hosts.flatMap((host) => registeredDomain(host) ?? []))];
}

export function findProblem(
  { domain, expiresAt, holds }: StoredDomain,
  limitMs: number,
  nowMs: number,
): Required<Omit<WarningDetails, 'regions'>> | null {
  if (holds.length > 0) {
    return {
      subject: domain,
      summary: `The domain ${domain} is on hold`,
      reason: `Its registry reports ${holds.join(' and ')}, which takes it out of the DNS`,
      advice: 'Ask your registrar to restore it.',
      stage: STAGES_MS.length + 1,
    };
  }
  if (expiresAt === null) return null;
  const leftMs = expiresAt.getTime() - nowMs;
  if (leftMs >= limitMs) return null;
  const day = expiresAt.toISOString().slice(0, 10);
  return {
    subject: domain,
    summary: `The domain ${domain} ${leftMs > 0 ? 'expires' : 'expired'} on ${day}`,
    reason: `Its registry gives ${day} as the end of the registration`,
    advice: 'Renew it with your registrar.',
    stage: STAGES_MS.filter((ms) => leftMs <= ms).length,
  };
}
