/** What the router sends, and what waits to be sent. */
import type { Verdict } from '@trustmonitor/protocol';
import type { Relation } from '../../incident-groups/relate.ts';
import type { Ending } from './alert.ts';

export type ItemStep =
  | 'opened'
  | 'escalated'
  | 'updated'
  | 'acknowledged'
  | 'reminder'
  | 'resolved';

/** One notification about one alert; `news` identifies its message. */
export interface Item {
  readonly alert: string;
  readonly step: ItemStep;
  readonly news: number;
  /** For flapping: the monitor's state. Earlier releases did not store it. */
  readonly verdict?: Verdict;
  readonly group?: Relation & { readonly id: string };
  readonly others?: OtherMembers | undefined;
  readonly end?: SharedEnd | undefined;
  /** Both as in its receiver. */
  readonly knownAs?: string;
  readonly onlyTo?: readonly string[];
  /** Only while it waits: its channel has had no message of this alert before, and the alert was acknowledged already. */
  readonly isFirst?: true;
  readonly isAnswered?: true;
  /** The keys of the members of its group whose own pages, or recoveries, were left out for this one. */
  readonly standsFor?: readonly string[];
  /** Its only news is that others have joined. */
  readonly isSummary?: true;
  /** The event of the acknowledgement that is in force when it is sent. */
  readonly ack?: number;
  /** The pager holds the alert as acknowledged, and must ring again. */
  readonly reopens?: true;
  readonly formerName?: string;
  /** It only warns, because this composite pages for its monitor. */
  readonly composite?: { readonly id: string; readonly name: string };
  /** Its monitor depends on this one, whose outage inhibits no page. */
  readonly dependency?: { readonly id: string; readonly name: string };
}

export const isPage = ({ step, verdict }: Item): boolean =>
  step !== 'acknowledged' && step !== 'resolved' && verdict !== 'up';

/** The other monitors that one message stands for. */
export interface OtherMembers {
  readonly down: number;
  readonly recovered: number;
  /** The first of those that are down. */
  readonly monitors: readonly { readonly id: string; readonly name: string }[];
}

/** The end of an outage that was more than this alert: a group, or an incident and the warning before it. */
export interface SharedEnd {
  readonly sinceMs: number;
  /** How long it went on after this alert. */
  readonly laterMs: number;
  /** The alert's own monitor comes first. */
  readonly monitors: readonly {
    readonly how: Ending | 'recovered';
    readonly count: number;
    readonly first: { readonly id: string; readonly name: string };
  }[];
}

/** Notifications that one channel gets together. */
export interface GroupState {
  readonly channel: string;
  /** See `Receiver`. */
  readonly destination?: string | undefined;
  readonly former?: string | undefined;
  /** It holds the alerts of a source. */
  readonly isInbound?: true;
  readonly waitMs: number;
  readonly intervalMs: number;
  readonly sentAtMs: number | null;
  /** When the pending items are due; null if there are none. */
  readonly readyAtMs: number | null;
  readonly pending: readonly Item[];
}

/** One message to one channel, with one item or several. */
export interface Send {
  readonly channel: string;
  readonly items: readonly Item[];
}
