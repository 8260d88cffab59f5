/** What the router keeps about an alert, and about a monitor between its incidents. */
import type { Selectable, Verdict } from '@trustmonitor/protocol';
import type { Relation } from '../../incident-groups/relate.ts';
import type { Severity } from '../../severity.ts';
import type { AckScope, AlertFacts } from './facts.ts';
import { isFiring, isPending, isResponder, type Receiver, type Responder } from './receiver.ts';

export interface AlertState {
  readonly facts: AlertFacts;
  /** The settings version of its receivers. Without it, the next turn rebuilds them. */
  readonly settings?: string;
  /** For a spare: the id of the composite that inhibited it when its receivers were found. */
  readonly standIn?: string | undefined;
  readonly openedAtMs: number;
  /** The id of the latest `opened` or `updated` event. */
  readonly newest: number;
  /** Reset to null when it ends: see `escalation/acknowledgement.ts`. */
  readonly acknowledged: Acknowledged | null;
  /** When it was last escalated by hand, to which step, and its latest event by then. */
  readonly escalated?:
    | { readonly atMs: number; readonly stepMs: number; readonly news: number }
    | undefined;
  /** Since when its escalation stands still, and whether for a silence or maintenance: see `holds/pause.ts`. */
  readonly pause?: { readonly atMs: number; readonly isMuted: boolean } | undefined;
  /** The last step that has begun again after a silence or maintenance. */
  readonly repeatedStepMs?: number | undefined;
  /** For an outage of a flapping monitor: the start of the episode's escalation. See `turn/episode.ts`. */
  readonly escalatesFromMs?: number | undefined;
  /** When the page of a dependency, which stood for its own first page, was sent. See `holds/cover-clock.ts`. */
  readonly coveredFromMs?: number | undefined;
  /** It opened during maintenance, so it does not count towards flapping. */
  readonly isPlanned?: true;
  /** When it last became more severe or spread, for which its dependencies are asked again. */
  readonly worsenedAtMs?: number | undefined;
  /** The dependency that fails in all of its regions, or did until `endedAtMs`. */
  readonly regionalCause?:
    | { readonly monitor: string; readonly endedAtMs: number | null }
    | undefined;
  /** It has fallen below `error`, so its escalation goes on if it rises again. */
  readonly wasUrgent?: true | undefined;
  /** When unsigned votes showed a recovery that signed ones have yet to confirm: see `stored/carry-over.ts`. */
  readonly recoveredAtMs?: number | undefined;
  /** For a warning: the key of the incident that has taken its place. See `turn/continuation.ts`. */
  readonly continuedAs?: string | undefined;
  /** What its monitor was called when it opened, if that was renamed since. */
  readonly formerName?: string;
  /** Its monitor as it was before each move to other teams, or away from a limited channel. */
  readonly movedFrom?: readonly Selectable[];
  /** When it is an alert of its own again, once that incident has ended. */
  readonly resumesAtMs?: number | undefined;
  /** For an incident: the key of the warning whose escalation it has taken over, and when that opened. */
  readonly continues?: string;
  readonly warnedAtMs?: number;
  /** Absent while it is alone; null once a person has split it off. */
  readonly member?: Membership | null | undefined;
  /** Its latest event, routed or not, when it was split off. */
  readonly splitAfter?: number | undefined;
  /** When its monitor last became `unknown`, or known again: see `grouping/observed.ts`. */
  readonly sight?: { readonly isLost: boolean; readonly atMs: number };
  /** For a spare: the receivers that its outage would have. Only people read them. */
  readonly spared?: readonly Receiver[] | undefined;
  /** The event that resolved it; null while it is firing. */
  readonly over: { readonly id: number; readonly atMs: number; readonly how?: Ending } | null;
  /** One for each destination. */
  readonly receivers: readonly Receiver[];
}

export interface Acknowledged extends AckScope {
  readonly id: number;
  /** When the escalation stopped. An acknowledgement that replaces another keeps it. */
  readonly atMs: number;
  /** The severity at that time. */
  readonly severity: Severity;
  /** Who made it, as in the audit log. */
  readonly by?: string;
  /** It answers only a spare's warning, so it ends when the outage pages: see `holds/spares.ts`. */
  readonly isOfSpare?: true | undefined;
  /** Its author acknowledged the outage of its composite, which names this member. */
  readonly isOfComposite?: true | undefined;
  /** The key of the warning or earlier outage that it was made for, until the store has recorded it for this alert too. */
  readonly carriedFrom?: string | undefined;
}

/** An incident's place in its incident group: see `grouping/incident-groups.ts`. */
export interface Membership extends Relation {
  readonly group: string;
  /** When the group's first outage opened. */
  readonly sinceMs: number;
  /** When the first check of that outage failed. */
  readonly failedAtMs?: number | undefined;
  /** How often it has outlasted the others. Members are paged together only within one wave. */
  readonly wave: number;
  /** The start of the escalation that it has joined. */
  readonly escalatesFromMs?: number | undefined;
  /** Noted, because the peers that have recovered are not carried over from memory. */
  readonly faultEndedAtMs?: number | undefined;
  /** It has had an acknowledgement, so it inherits none. */
  readonly wasAcknowledged?: true;
}

/** How an alert ends without a recovery. */
export type Ending = 'paused' | 'deleted' | 'closed' | 'unobserved';

export interface IncidentChange {
  readonly atMs: number;
  /** The incident began or ended. */
  readonly isTurn: boolean;
  /** Earlier releases did not store it. */
  readonly incident?: string | undefined;
}

/** Per-monitor state that outlives incidents: see `holds/flapping.ts`. */
export interface MonitorMemory {
  /** Changes of its incidents within the last hour, oldest first. */
  readonly changes: readonly IncidentChange[];
  readonly flappingSinceMs: number | null;
  /** The id of the last event that changed an incident, if known. */
  readonly lastTurn: number | null;
  /** Notifications of the last hour since it began to flap. */
  readonly notices: readonly { readonly channel: string; readonly atMs: number }[];
  /** When it last recovered; null if not recently. */
  readonly recoveredAtMs: number | null;
  /** That outage woke nobody and was not answered, so no page waits after it. */
  readonly wasUnnoticed?: boolean;
  /** When its last incident ended, in whatever way. */
  readonly incidentEndedAtMs?: number;
  /** One for each channel that was notified of the flapping. */
  readonly lastWords?: readonly LastWord[];
}

export interface LastWord {
  readonly channel: string;
  /** The verdict in its last message. */
  readonly verdict: Verdict;
  /** If that was about an incident, and the channel keeps each alert under its own key: the verdict of its flapping alert. */
  readonly ofFlapping?: Verdict | undefined;
}

export const withReceivers = (alert: AlertState, receivers: readonly Receiver[]): AlertState => ({
  ...alert,
  receivers,
});

export const mapReceivers = (
  alert: AlertState,
  change: (receiver: Receiver) => Receiver,
): AlertState => withReceivers(alert, alert.receivers.map(change));

/** None for an alert that is not known. */
export const receiversOf = (alert: AlertState | null | undefined): readonly Receiver[] =>
  alert?.receivers ?? [];

export const listResponders = (alert: AlertState | null | undefined): Responder[] =>
  receiversOf(alert).filter(isResponder);

export const findReceiver = (alert: AlertState, channel: string): Receiver | undefined =>
  alert.receivers.find((one) => one.channel === channel);

/** Whether no receiver awaits another message. */
export function isDone({ facts, over, receivers }: AlertState): boolean {
  if (facts.isOneOff) return !receivers.some(isPending);
  return over !== null && !receivers.some(isFiring);
}
