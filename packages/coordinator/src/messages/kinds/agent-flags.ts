/** Agents that vote against the quorum. Their votes still count; the quorum protects against them. */
import { formatTimestamp, type Timestamp } from '@trustmonitor/protocol';
import type { MessageKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import { fact, linksTo } from '../story-facts.ts';

export interface FlagMessage {
  readonly type: 'monitoring.agents_flagged';
  readonly at: Timestamp;
  readonly since: Timestamp;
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

export function writeFlags(
  { agents, isForging }: Pick<FlagMessage, 'agents'> & { readonly isForging: boolean },
  nowMs: number,
  apiUrl: string,
): FlagMessage {
  const names = agents.map(({ agent }) => agent).join(', ');
  return {
    type: 'monitoring.agents_flagged',
    at: formatTimestamp(nowMs),
    since: formatTimestamp(nowMs),
    summary:
      `Check ${names}: their results disagree with the quorum. ` +
      (isForging
        ? 'Batches in their name fail verification, so they may be broken or compromised'
        : 'Their network may be at fault, or the targets answer them differently'),
    agents,
    links: {
      agents: pagesOf(apiUrl).regions,
      runbook: runbookUrl(apiUrl, 'monitoring.agents_flagged'),
    },
  };
}

export const AGENT_FLAGS: MessageKind<FlagMessage> = {
  types: { 'monitoring.agents_flagged': 'flagged' },
  describe: (message) => ({
    facts: message.agents.map(({ agent, agreement: share, monitors }) => {
      const agrees = share === null ? 'sent forged results' : `agrees ${Math.round(share * 100)} %`;
      const where = monitors.length === 0 ? '' : `; disagrees most on ${monitors.join(', ')}`;
      return fact(agent, agrees + where);
    }),
    links: linksTo({ Agents: message.links.agents, Runbook: message.links.runbook }),
    severity: 'warning',
    // No recovery is sent when an agent is trusted again.
    alert: 'pulse',
    keys: message.agents.map(({ agent }) => `agent/${agent}`),
  }),
};
