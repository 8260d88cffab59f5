/** A time in which an outage would not have been notified. */
import { formatTimestamp, formatDuration, type Timestamp } from '@trustmonitor/protocol';
import type { MessageKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import { formatUtc, linksTo } from '../story-facts.ts';

export const GAP = 'monitoring.gap';

export interface GapMessage {
  readonly type: typeof GAP;
  /** The end of the gap. */
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly summary: string;
  readonly reason: string | null;
  readonly links: { readonly notices: string; readonly runbook: string };
}

interface GapEnd {
  readonly nowMs: number;
  /** Whether rounds ran that were not recorded. */
  readonly hadSpareRounds: boolean;
  readonly apiUrl: string;
}

export function writeGap(sinceMs: number, reason: string | null, now: GapEnd): GapMessage {
  const [since, at] = [formatTimestamp(sinceMs), formatTimestamp(now.nowMs)];
  const length = formatDuration(Math.round((now.nowMs - sinceMs) / 1_000) * 1_000);
  const why = reason === null ? '' : `: ${reason}`;
  const meanwhile = now.hadSpareRounds
    ? '. Outages that agents could confirm meanwhile were notified, but not recorded'
    : '';
  return {
    type: GAP,
    at,
    since,
    summary: `Not watching from ${formatUtc(since)} to ${formatUtc(at)} (${length})${why}${meanwhile}`,
    reason,
    links: { notices: pagesOf(now.apiUrl).overview, runbook: runbookUrl(now.apiUrl, GAP) },
  };
}

export const MONITORING_GAP: MessageKind<GapMessage> = {
  types: { [GAP]: 'not watched' },
  describe: ({ at, links }) => ({
    lead: 'Monitoring works again.',
    links: linksTo({ Runbook: links.runbook }),
    severity: 'warning',
    alert: 'pulse',
    keys: [GAP],
    since: at,
  }),
};
