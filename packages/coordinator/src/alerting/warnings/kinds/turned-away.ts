/** The target refuses to be measured: it answers with a bot challenge, with 429, or with a feed that cannot be read. */
import { checkKindOf, type Result } from '@trustmonitor/protocol';
import { listSome } from '../../../platform/runtime/text.ts';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { lasting } from '../lasting.ts';

export const BLOCKED = lasting({
  name: 'blocked',
  look: (seen) =>
    checkKindOf(seen.monitor.check).type === 'vendor'
      ? lookFor('feed_unreadable', seen, () => ({
          summary: `${seen.monitor.name} cannot be read, so the vendor's status is unknown`,
          advice: "Open the status page, and compare it with the monitor's url and components.",
        }))
      : lookFor('blocked', seen, (checks) => ({
          summary: `${seen.monitor.name} answers ${checks} with a bot challenge, so they measure nothing`,
          advice:
            'In the firewall or CDN, skip the challenge for a secret header that the monitor sends ' +
            `(http.headers), or for ${agentsIn(seen)}.`,
        })),
});

export const RATE_LIMITED = lasting({
  name: 'rateLimited',
  opensAfterRounds: 1,
  // A limit lets some checks through.
  endsAfterRounds: 4,
  look: (seen) =>
    lookFor('rate_limited', seen, (checks) => ({
      summary: `${seen.monitor.name} answers ${checks} with 429, so they measure nothing`,
      advice:
        'If users get it too, add the assertion `status != 429`. Otherwise check less often, ' +
        `or lift the rate limit for ${agentsIn(seen)}.`,
    })),
});

function agentsIn({ addresses }: SeenRound): string {
  const all = [...new Set(addresses?.())].toSorted();
  const listed = all.length === 0 ? '' : `: ${listSome(all, 12)}`;
  return `the agents' addresses${listed} (see \`trustmonitor agents\`)`;
}

function lookFor(
  failureClass: string,
  { results }: SeenRound,
  words: (checks: string) => Pick<WarningDetails, 'summary' | 'advice'>,
): WarningDetails[] | undefined {
  const refused = results.filter((result) => isRefused(result, failureClass));
  const reason = refused[0]?.failure?.detail;
  const isMeasured = results.some(({ outcome }) => outcome !== 'abstain');
  if (reason === undefined) return isMeasured ? [] : undefined;
  const regions = refused.map(({ region }) => region).toSorted();
  const checks = isMeasured ? `checks from ${regions.join(', ')}` : 'checks';
  return [{ ...words(checks), reason, regions }];
}

function isRefused({ final, outcome, failure, response }: Result, failureClass: string): boolean {
  // Only a crowded check abstains on a 503, and the pacer deals with that.
  if (failureClass === 'rate_limited' && response?.status === 503) return false;
  return final && outcome === 'abstain' && failure?.class === failureClass;
}
