/** The types of alert routing. All times are Unix time in ms, from one clock. */
import type {
  Dependency,
  HOLD_KINDS,
  QuietHours,
  Routing,
  Selectable,
  Selector,
  Verdict,
} from '@trustmonitor/protocol';
import type { Life } from '../life/life.ts';
import type { Severity } from '../severity.ts';

/** A monitor's own channels, which bypass the routing tree. */
export interface OwnRoute {
  readonly notify: string;
  readonly afterMs: number;
  readonly remindEveryMs: number | null;
  readonly onResolve: boolean;
}

/** The settings that alerts of one monitor, or of one SLO, go by. */
export interface Subject {
  /** Another one whenever anything here has changed. */
  readonly revision: string;
  readonly life: Life;
  /** Null of an SLO: its monitors are in the facts. */
  readonly monitor: Selectable | null;
  /** What it cannot work without. */
  readonly dependsOn: readonly Dependency[];
  /** How long its recovery takes to be seen, once what it depends on is up again; null of an SLO. */
  readonly settleMs: number | null;
  /** Null: the tree says who is notified. */
  readonly alerts: readonly OwnRoute[] | null;
}

/**
 * An alert's facts at the time of an event. Its settings are a snapshot, overridden by
 * `RoutingConfig.subjects`.
 */
export interface AlertFacts {
  /** The same from its beginning to its end: the id of an incident, `flapping/MONITOR`, ... */
  readonly key: string;
  /** `incident`: opened and resolved by decisions. Only these depend on others, and flap. */
  readonly kind: string;
  /** Null if the alert is not about a monitor. */
  readonly monitor: Selectable | null;
  readonly severity: Severity;
  /** For an incident: the latest verdict. */
  readonly verdict: Verdict | null;
  readonly regionsDown: readonly string[];
  readonly dependsOn: readonly Dependency[];
  readonly settleMs: number;
  readonly alerts: readonly OwnRoute[] | null;
  /** For an SLO: the key of its settings in `subjects`; absent: the monitor's id. */
  readonly subject?: string;
  /** For an SLO: the monitors that spend its budget. It is held if all of them are. */
  readonly about?: readonly string[];
}

/** An event of an alert. `id` is increasing and identifies the event's message. */
export interface News {
  readonly id: number;
  readonly step: 'opened' | 'updated' | 'acknowledged' | 'resolved';
  readonly facts: AlertFacts;
}

/** A moment: the time that it is, and what was heard since the last one, in order. */
export interface Moment {
  readonly atMs: number;
  readonly news: readonly News[];
}

/** Why a notification is held back. */
export interface Hold {
  readonly kind: (typeof HOLD_KINDS)[number];
  /** In words. */
  readonly why: string;
  /** What holds it: a silence's id, a monitor, a region. */
  readonly by: string | null;
  /** When it expires; null if only an event ends it. */
  readonly untilMs: number | null;
}

/** The notification state of one channel for one alert: see `route.ts`. */
export interface Track {
  readonly channel: string;
  /** Messages of one group are put together. */
  readonly group: string;
  /** The escalation delay. Unless 0, the channel is notified only while the alert is unacknowledged. */
  readonly afterMs: number;
  readonly remindEveryMs: number | null;
  readonly onResolve: boolean;
  readonly quietHours: QuietHours | null;
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly knows: 'nothing' | 'open' | 'over';
  /**
   * The latest event notified, and the times of the first and last notification. These names are
   * stored.
   */
  readonly told: number | null;
  readonly firstToldAtMs: number | null;
  readonly toldAtMs: number | null;
  /** Whether it was notified of the acknowledgement. */
  readonly knowsAck: boolean;
  readonly held: Hold | null;
  /** Where its messages go: a channel with another name and the same receiver takes its place. */
  readonly receiver?: string | undefined;
  /** No settings name it for this alert now: it is notified of the end, and of nothing else. */
  readonly isLeft?: boolean;
  /**
   * Where its delay starts, if later than the alert: when it was added, when earlier channels were
   * notified under the same rule, or when it had to wait for others again.
   */
  readonly namedAtMs?: number;
}

export interface Acknowledged {
  readonly id: number;
  readonly atMs: number;
  /** How bad it was then; earlier releases did not note it. */
  readonly severity?: Severity;
}

export interface AlertState {
  readonly facts: AlertFacts;
  /** The settings that its tracks were made by; absent from what earlier releases have stored. */
  readonly settings?: string;
  readonly openedAtMs: number;
  /** The newest news that says how it is. */
  readonly newest: number;
  /** Null as well when it has become worse than `severity` since. */
  readonly acknowledged: Acknowledged | null;
  /** Null while it is open. */
  readonly over: { readonly id: number; readonly atMs: number } | null;
  readonly tracks: readonly Track[];
}

/** What is remembered of a monitor beyond its incidents: see `flapping.ts`. */
export interface MonitorMemory {
  /** Changes of its incidents within the last hour, oldest first; `isTurn`: one began or ended. */
  readonly changes: readonly { readonly atMs: number; readonly isTurn: boolean }[];
  readonly flappingSinceMs: number | null;
  /** The news by which an incident changed last; null where none is known. */
  readonly lastTurn: number | null;
  /** Notifications of the last hour since it began to flap. */
  readonly notices: readonly { readonly channel: string; readonly atMs: number }[];
  /** When it ceased to be down; null: not for long. */
  readonly recoveredAtMs: number | null;
}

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
}

/** Notifications that one channel gets together. */
export interface GroupState {
  readonly channel: string;
  /** See `Track`. */
  readonly receiver?: string | undefined;
  readonly waitMs: number;
  readonly intervalMs: number;
  readonly sentAtMs: number | null;
  /** When what is pending may be sent; null while nothing is. */
  readonly readyAtMs: number | null;
  readonly pending: readonly Item[];
}

export interface RoutingState {
  /** Open alerts, and ended ones whose end is not notified yet. */
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly groups: ReadonlyMap<string, GroupState>;
  readonly monitors: ReadonlyMap<string, MonitorMemory>;
}

export const NO_ALERTS: RoutingState = {
  alerts: new Map(),
  groups: new Map(),
  monitors: new Map(),
};

/** One message to one channel, with one item or several. */
export interface Send {
  readonly channel: string;
  readonly items: readonly Item[];
}

export interface Routed {
  readonly state: RoutingState;
  readonly sends: readonly Send[];
  /** The final state of alerts that need no more notifications. */
  readonly ended: readonly AlertState[];
  /** When time alone changes something; null: never. */
  readonly nextAtMs: number | null;
}

export interface Silence {
  readonly id: string;
  readonly match: Selector;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly reason: string;
}

/** Something planned that keeps a monitor quiet. */
export interface Mute {
  readonly kind: 'maintenance';
  /** The window. */
  readonly by: string;
  readonly untilMs: number;
  readonly why: string;
}

export interface ChannelFacts {
  /** How many alerts one message may be about. */
  readonly maxItems: number;
  /** The same for two channels that reach the same people in the same way; absent or null: not known. */
  readonly receiver?: string | null;
}

/** The router's configuration at one moment. */
export interface RoutingConfig {
  /** Another one whenever `tree` or `channels` have changed. */
  readonly version: string;
  readonly tree: Routing;
  /** All channels. */
  readonly channels: ReadonlyMap<string, ChannelFacts>;
  /** By monitor, and by SLO: of all that alerts are open of. */
  readonly subjects: ReadonlyMap<string, Subject>;
  readonly silences: readonly Silence[];
  /** Regions that cannot judge now, and why. */
  readonly regionsOut: ReadonlyMap<string, string>;
  readonly mutesOf: (monitor: Selectable, atMs: number) => readonly Mute[];
}
