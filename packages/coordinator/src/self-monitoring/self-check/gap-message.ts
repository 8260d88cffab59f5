/** The message that follows a time without watching. */
import type { Timestamp } from '@trustmonitor/protocol';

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
