/** What the router is told about an alert. All times are Unix time in ms, from one clock. */
import type { Dependency, Selectable, Verdict } from '@trustmonitor/protocol';
import type { Sign } from '../../incident-groups/relate.ts';
import type { Severity } from '../../severity.ts';
import type { OwnRoute } from './config.ts';

/**
 * `incident`: opened and resolved by decisions; only incidents flap. `warning`: also an anomaly, the alert of a source, or an
 * outage in some regions. `flapping`: opened by the router itself. `notice`: a problem of the monitoring.
 */
export type AlertKind = 'incident' | 'warning' | 'flapping' | 'slo' | 'notice' | 'self-check';

/**
 * An alert's facts at the time of an event. Its settings are a snapshot, overridden by
 * `RoutingConfig.subjects`.
 */
export interface AlertFacts {
  /** Stable for the alert's lifetime: an incident id, `flapping/MONITOR`, ... */
  readonly key: string;
  /** The key that its messages have, if that is another: an outage without an incident is sent as a notice. */
  readonly sentAs?: string;
  readonly kind: AlertKind;
  /** The source that sent it. Its alerts share no message with others, so that none waits for a storm. */
  readonly source?: string;
  /** Null if the alert is not about a monitor. */
  readonly monitor: Selectable | null;
  readonly severity: Severity;
  /** For an incident: the latest verdict. */
  readonly verdict: Verdict | null;
  /** For an incident, and for the warning of a regional failure. */
  readonly regionsDown: readonly string[];
  /** When the first of the rounds that confirmed an incident closed. */
  readonly failedAtMs?: number | undefined;
  /** When its monitor last passed a check before it opened, if that is known. */
  readonly passedAtMs?: number | undefined;
  readonly dependsOn: readonly Dependency[];
  readonly settleMs: number;
  readonly alerts: readonly OwnRoute[] | null;
  /** For an SLO or a shared warning: the key of its settings in `subjects`; absent: the monitor's id. */
  readonly subject?: string;
  /** The monitors that spend an SLO's budget, or share a warning. It is suppressed if all of them are. */
  readonly about?: readonly string[];
  /**
   * All monitors of an SLO of several, or all that have had a shared warning. Its details are for those
   * who see them all. Absent: `monitor` and `about`.
   */
  readonly covers?: readonly string[];
  /**
   * Which routes may page with it: those that ask for warnings and name the channel, or any that
   * names the channel. Absent: all, as for an outage.
   */
  readonly pagesBy?: 'warning-route' | 'any-route';
  /** For a symptom of outages: how long after its end an incident can still explain it. */
  readonly lookbackMs?: number;
  /** For a problem of the monitoring itself, whose `covers` are the monitors that it blinds: see `receivers/notices.ts`. */
  readonly notice?: {
    /** Those that get it unless a route names it. */
    readonly channels: readonly string[];
    /** They got it before the router did. */
    readonly isSent?: boolean;
  };
  /** A single message, without reminders, escalation or recovery. */
  readonly isOneOff?: true;
  /** The warning of a failure that too few regions can confirm. */
  readonly isUnconfirmed?: true;
  /** Only in the event of its end: the regions that saw it have stopped voting. */
  readonly isUnobserved?: true;
  /** For an outage: what it may have in common with others. */
  readonly signs?: readonly Sign[] | undefined;
  /** Only in the event of an acknowledgement. */
  readonly ack?: AckScope & { readonly by?: string };
}

/** What an acknowledgement was given for. */
export interface AckScope {
  /** It also answers for incidents that join the group: see `grouping/group-acks.ts`. */
  readonly isForGroup?: boolean;
  /** Its author was not told of this outage, but acknowledged others of its group. It ends with those. */
  readonly isInherited?: true | undefined;
}

/** An event of an alert. `id` is increasing and identifies the event's message. */
export interface AlertChange {
  readonly id: number;
  readonly step: 'opened' | 'updated' | 'acknowledged' | 'resolved';
  readonly facts: AlertFacts;
  /** The incident group into which a person has put it before it was routed. */
  readonly mergedInto?: string | undefined;
}

/** The current time, and the events since the last turn, in order. */
export interface Moment {
  readonly atMs: number;
  /** Oldest first. Elsewhere, `news` is one event's id. */
  readonly news: readonly AlertChange[];
}
