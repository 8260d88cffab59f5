/** The notification about agents that vote against the quorum. */
import { formatTimestamp, type Timestamp } from '@trustmonitor/protocol';
import { pagesOf } from '../../alerts/links.ts';
import { runbookUrl } from '../../alerts/runbooks.ts';
import type { StoredTrust } from './trust-table.ts';
import { agreementOf, doubtfulMonitors } from './score.ts';

/** Flagged agents' votes still count; the quorum protects against them. */
export interface FlagMessage {
  readonly type: 'monitoring.agents_flagged';
  readonly at: Timestamp;
  readonly summary: string;
  readonly agents: readonly {
    readonly agent: string;
    /** Share of its recent votes that agreed with the quorum. */
    readonly agreement: number | null;
    /** The monitors that it disagrees on, worst first; empty for forged batches. */
    readonly monitors: readonly string[];
  }[];
  readonly links: { readonly agents: string; readonly runbook: string };
}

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
