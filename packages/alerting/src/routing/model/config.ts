/** What the router is given: settings, and facts that change without an event. All times are Unix time in ms, from one clock. */
import type {
  CompositeRule,
  ConfinedSelector,
  Dependency,
  Routing,
  Selectable,
  Selector,
} from '@trustmonitor/protocol';
import type { Life } from '../../monitor-lifecycle/life.ts';

/** A monitor's own recipients, which bypass the routing tree. */
export interface OwnRoute {
  readonly notify: string;
  readonly afterMs: number;
  readonly remindEveryMs: number | null;
  readonly onResolve: boolean;
}

/** The alert settings of one monitor or SLO. */
export interface Subject {
  /** Changes whenever any other field does. */
  readonly revision: string;
  readonly life: Life;
  /** Null for an SLO, whose monitors are in the facts. */
  readonly monitor: Selectable | null;
  readonly dependsOn: readonly Dependency[];
  /** The time it needs to recover after its dependencies do; null for an SLO. */
  readonly settleMs: number | null;
  /** Null: use the routing tree. */
  readonly alerts: readonly OwnRoute[] | null;
  /** For a warning that monitors share: those that see it now. */
  readonly about?: readonly string[];
  /** And all that have had it: see `AlertFacts`. */
  readonly covers?: readonly string[];
  /** What tells a monitor from others of the same name: its group, or else its id. */
  readonly qualifier?: string | null;
  /** Of a monitor's check, for the words of its messages. */
  readonly type?: string;
  /** Only for a composite. */
  readonly rule?: CompositeRule | null;
}

/** A composite that has a current verdict, so that it will open an incident when too many members are down. */
export interface WatchingComposite {
  readonly monitor: Selectable;
  readonly alerts: readonly OwnRoute[] | null;
  /** The ids of those whose failures it answers for. */
  readonly members: ReadonlySet<string>;
  /** Its page would not arrive there. */
  readonly failingChannels: readonly string[];
}

/** The composite that inhibits a spare. */
export interface StandIn {
  readonly monitor: Selectable;
  /** The key of its own alert, if it has one. */
  readonly outage?: string;
}

/** What burns an error budget now. An alert's facts only say what did at its latest event. */
export interface BurnCauses {
  /** The monitors whose incidents account for the burn. None if the budget would burn without them. */
  readonly explainers: readonly string[];
  /** The monitors that burn it beside such incidents, if any do. Replaces `about` for suppression. */
  readonly burners: readonly string[] | null;
}

export interface Silence {
  readonly id: string;
  readonly match: ConfinedSelector;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly reason: string;
  readonly createdBy?: string;
}

/** Planned suppression of a monitor's notifications. */
export interface Mute {
  readonly kind: 'maintenance';
  /** The window. */
  readonly by: string;
  readonly untilMs: number;
  readonly why: string;
  /** The person who wrote it last. */
  readonly who?: string | undefined;
}

export interface ChannelFacts {
  /** The limit on alerts per message. */
  readonly maxItems: number;
  /** The same for the alerts of a source, which come by the thousand. */
  readonly maxInboundItems?: number;
  /** Equal for channels with the same destination; absent or null if unknown. */
  readonly receiver?: string | null;
  /** Whether it wakes people up. */
  readonly isPaging?: boolean;
  /** A person's own, which gets only what is routed to that person. */
  readonly isPersonal?: boolean;
  /** That person, as in the audit log. */
  readonly owner?: string | undefined;
  /** An SMS or a call, which leaves nothing open for a later message to close. */
  readonly isPhone?: boolean;
  /** A call, which rings and leaves nothing to read. */
  readonly isCall?: boolean;
  /** A webhook, which follows each incident and each warning from its opening to its end. */
  readonly isProgram?: boolean;
  /** What it gets for an incident group: one page and its size if it grows much, or a summary of all that join. Absent: each incident, or one for all if it pages. */
  readonly perGroup?: 'page' | 'summary' | undefined;
  /** A personal channel whose messages do not arrive. */
  readonly isFailing?: boolean;
  /** The selectors of the teams that it belongs to; absent if it is everybody's. */
  readonly teams?: readonly ConfinedSelector[];
  /** The monitors that it is limited to: see `receivers/listeners.ts`. */
  readonly only?: Selector;
}

/** Where a channel's messages went before it was changed or deleted: see `receivers/destinations.ts`. */
export interface FormerDestination extends Pick<ChannelFacts, 'perGroup'> {
  readonly channel: string;
  /** Increasing. */
  readonly number: number;
  /** Stands for it in place of a channel's id. Null if all of its recipients have stayed. */
  readonly address: string | null;
  /** If some of the recipients have stayed: those that are new. */
  readonly added: readonly string[] | null;
  /** The alerts of which nothing had arrived. Their messages are retried at the new destination. */
  readonly unheard: readonly string[];
}

/** A person who can be notified. */
export interface Contact {
  /** In their order. */
  readonly channels: readonly { readonly channel: string; readonly afterMs: number }[];
  /** The selectors of their teams; null if they see every monitor. */
  readonly sees: readonly ConfinedSelector[] | null;
  /** They stood in before there was a shared channel, and go on beside it. */
  readonly keepsPages?: true;
}

/** What the name of a person or a rotation in a route stands for now. */
export interface Callee {
  readonly onCall: readonly Contact[];
  /** For an alert that none of those can get: see `receivers/callees.ts`. */
  readonly fallback: readonly string[];
  readonly members: readonly Contact[];
  /** A rotation outside its hours. */
  readonly isOffHours?: true;
}

/** Asks for a check of one entry of `dependsOn` that begins at `sinceMs` or later. */
export interface DependencyQuestion {
  /** The same for all dependents that mean the same monitors. */
  readonly key: string;
  readonly dependency: Dependency;
  /** Those of the dependent. */
  readonly teams: readonly string[];
  readonly sinceMs: number;
  /** It is about a monitor that is down itself: see `escalation/recheck.ts`. */
  readonly isRecheck?: true;
}

export interface DependencyAnswer {
  /** Each of its monitors has had a check that began then or later, or can have none. */
  readonly checkedAtMs: number;
  /** Confirmed or not. `regions` is null for a monitor that is down. */
  readonly failing: readonly {
    readonly monitor: string;
    readonly regions: readonly string[] | null;
  }[];
  /** For a recheck: its last check passed. */
  readonly isRecovering?: true;
}

/** The router's configuration at one moment. */
export interface RoutingConfig {
  /** Changes whenever `tree`, `channels`, `callees` or `admins` do. */
  readonly version: string;
  /** With its hours applied: see `receivers/route-hours.ts`. */
  readonly tree: Routing;
  readonly channels: ReadonlyMap<string, ChannelFacts>;
  /** Oldest first. */
  readonly formers?: readonly FormerDestination[];
  /** While some routes are outside their hours: the tree in which those match too. */
  readonly treeOfAllHours?: Routing;
  /** By their names in `tree` and in the subjects' own routes. */
  readonly callees?: ReadonlyMap<string, Callee>;
  /** For an alert that reaches nobody else. */
  readonly admins?: readonly Contact[];
  /** Paged without a route: for every outage, or for the urgent alerts whose route names nobody. */
  readonly volunteers?: Readonly<Record<'all' | 'unrouted', readonly Contact[]>>;
  /** The settings of every monitor and SLO with an open alert. */
  readonly subjects: ReadonlyMap<string, Subject>;
  /** By alert key: replaces `lookbackMs`, since a burn moves to slower windows without an event. */
  readonly lookbacksMs?: ReadonlyMap<string, number>;
  /** By alert key, for the burn rate alerts of which it is known. */
  readonly burnCauses?: ReadonlyMap<string, BurnCauses>;
  /** By alert key: when its latest acknowledgement expires, or was taken back. */
  readonly ackEndsMs?: ReadonlyMap<string, number>;
  /** By the key of their question: see `holds/dependencies.ts`. */
  readonly answers?: ReadonlyMap<string, DependencyAnswer> | undefined;
  /** By alert key: replaces `regionsDown`, since regions recover and report late without an event. */
  readonly regionsDown?: ReadonlyMap<string, readonly string[]>;
  /** Incidents that people have marked as false alarms or as planned work. They do not count towards flapping. */
  readonly excused?: ReadonlySet<string>;
  /** Monitors whose last round was down, confirmed or not. */
  readonly failing?: ReadonlySet<string>;
  /** Monitors whose verdict is `unknown`. Absent: as in the last turn. */
  readonly unknown?: ReadonlySet<string>;
  /** Channels whose messages do not arrive. */
  readonly failingChannels?: readonly string[];
  readonly composites?: readonly WatchingComposite[];
  /** By monitor. Each turn derives it from `composites`: see `holds/spares.ts`. */
  readonly spares?: ReadonlyMap<string, StandIn>;
  /** By composite: one of its spares for each way in which they are routed. Derived with `spares`. */
  readonly sparesByRoute?: ReadonlyMap<string, readonly Selectable[]>;
  readonly silences: readonly Silence[];
  /** Regions that cannot judge now, and why. */
  readonly regionsOut: ReadonlyMap<string, string>;
  readonly mutesOf: (monitor: Selectable, atMs: number) => readonly Mute[];
}
