/** The notification about agents that vote against the quorum. */
import { formatTimestamp } from '@trustmonitor/protocol';
import { pagesOf } from '../messages/links.ts';
import { runbookUrl } from '../messages/runbooks.ts';
import type { StoredTrust } from '../../fleet/trust/trust-table.ts';
import { agreementOf, doubtfulMonitors } from '../../fleet/trust/score.ts';
import type { FlagMessage } from '../messages/payloads.ts';

export function flagMessageOf(
  flagged: readonly StoredTrust[],
  nowMs: number,
  apiUrl: string,
): FlagMessage {
  const names = flagged.map(({ agent }) => agent).join(', ');
  const isForging = flagged.some(({ score }) => score.forged >= 1);
  return {
    type: 'monitoring.agents_flagged',
    at: formatTimestamp(nowMs),
    summary:
      `Check ${names}: their results disagree with the quorum. ` +
      (isForging
        ? 'Batches in their name fail verification, so they may be broken or compromised'
        : 'Their network may be at fault, or the targets answer them differently'),
    agents: flagged.map(({ agent, score }) => ({
      agent,
      agreement: agreementOf(score),
      monitors: doubtfulMonitors(score),
    })),
    links: {
      agents: pagesOf(apiUrl).regions,
      runbook: runbookUrl(apiUrl, 'monitoring.agents_flagged'),
    },
  };
}
