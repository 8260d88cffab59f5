/**
 * The engine's state. What goes in and comes out is in `events.ts`.
 *
 * Everything here is plain data that survives `JSON.parse(JSON.stringify(x))` unchanged. All
 * times are milliseconds since the epoch by the coordinator's clock.
 */
import type {
  DecisionPolicy,
  Member,
  RelayedVote,
  Uuid7,
  Verdict,
  Vote,
} from '@trustmonitor/protocol';

/** The settings of a monitor revision that the engine uses. */
export interface EngineConfig {
  readonly policy: DecisionPolicy;
  /** `rotate`: steady `up` asks one region per round. `all`: every round asks every region. */
  readonly mode: 'rotate' | 'all';
  /** How long a job may take, all retries included. */
  readonly jobMs: number;
  /** Allowance for transport, after `jobMs`. */
  readonly settleMs: number;
  /** How long a decided round waits for outstanding votes. */
  readonly lingerMs: number;
  /** Whether a late round asks for more without waiting: see `overlap-timeouts.ts`. */
  readonly overlaps?: boolean;
  /** The pause between rounds after a failure has passed. Absent: `intermittent.ts` is off. */
  readonly lookMs?: number;
  /** Every round asks one region, and the next waits this long. Needs a quorum of one. */
  readonly spacingMs?: number;
  /** Whether each region has a state: see `regions.ts`. */
  readonly followsRegions?: boolean;
  /** Its votes follow from states that are confirmed already, so one round shows or ends `degraded`. */
  readonly isDerived?: boolean;
}

/** A region's vote that was counted: the first final one of its region in the round. */
export interface CountedVote {
  readonly agent: string;
  readonly region: string;
  readonly vote: Vote;
  /** `up`, but above the monitor's latency limit. */
  readonly slow: boolean;
  /** How long an `up` took, which its arrival does not tell if it was held. Rounds do not keep it. */
  readonly tookMs?: number;
  /** `up` at only some addresses. */
  readonly partly?: boolean;
  /** `up`, after an attempt that failed. */
  readonly retried?: boolean;
  /** The kind of reason for a `down`: see `reason.ts`. */
  readonly failure?: string;
  /** `down`, because the target denies access: see `refusals.ts`. */
  readonly denied?: true;
  /** A `down` on an answer under the target's valid certificate, which is never held against the agent. */
  readonly certified?: true;
  /** Where a browser's `down` failed. Votes agree only at the same step. */
  readonly step?: number;
  /** Why the vote abstains, if the target refused to be measured: see `turned-away.ts`. */
  readonly turnedAway?: 'blocked' | 'rate_limited' | 'feed_unreadable';
  /** The region is outside the target's private network: see `outside-regions.ts`. */
  readonly outside?: true;
  /** Where the own agent finds the target, or that another got its answer there: see `lan.ts`. Rounds do not keep it. */
  readonly finds?: Lan['finds'] | 'public';
  /** How long a 429 asks all regions to wait. */
  readonly retryAfterMs?: number;
  /** How long a 503 asks to wait. It delays only the extra rounds of `intermittent.ts`. */
  readonly unavailableMs?: number;
  /** The vote abstains because there is nothing to judge yet: a job before its first ping. */
  readonly waits?: true;
}

/** `primary`: one region was asked. `verify`: all members were. */
export type Phase = 'primary' | 'verify';

/** The places that a round may borrow: see `second-opinion.ts`. */
export interface Borrowed {
  /** Functions, which sign their votes. */
  readonly members: readonly Member[];
  readonly relays: boolean;
  /** How long they may take. */
  readonly waitMs: number;
}

/** The places that a round waits for, after its own regions decided `own`. */
export interface Borrowing extends Omit<Borrowed, 'waitMs'> {
  readonly own: Verdict;
}

/** What the borrowed places said, apart from the signed votes. */
export interface Opinion {
  readonly relayed: readonly (Omit<RelayedVote, 'round'> & { readonly detail: string })[];
  /** Why places did not vote. */
  readonly why: string;
  /** The failure is likely that of this machine's link. */
  readonly isOwnLink?: boolean;
}

export interface SecondOpinion extends Omit<Opinion, 'isOwnLink'> {
  readonly outcome: 'confirmed' | 'unconfirmed' | 'overruled' | 'own_link';
  /** What the own regions saw. */
  readonly own: 'up' | 'down';
  /** The quorum of all groups is down, and that of the signed votes is not. */
  readonly outvotesFunctions?: true;
}

/** A change that the own regions keep seeing, and that a second opinion vetoes. */
export interface Overruled {
  readonly second: SecondOpinion;
  readonly since: number;
  /** When `second` was given. */
  readonly heardAt: number;
  /** No borrowed place is asked before this. */
  readonly askAt: number;
}

/** Which votes may wait in their agents: see `unchanged.ts`. */
export interface Hold {
  /** A `down` of this kind; null for a slow `up`; absent for a plain one. */
  readonly failure?: string | null;
  /** From the round's opening, when an agent without a result says so. Absent if none will. */
  readonly overdueAfterMs?: number;
  /** From the round's opening; 0 once the hold has been ended. */
  readonly forMs: number;
  /** When held votes should have arrived. */
  readonly dueAt: number;
}

/** The round being decided. */
export interface OpenRound {
  readonly id: Uuid7;
  readonly openedAt: number;
  /** During an incident: how long it had waited for its server. */
  readonly waitedMs?: number;
  /** Fixed when the round opens, and sorted by region. Includes silent regions. */
  readonly members: readonly Member[];
  /** k; larger than the number of groups when the quorum cannot be reached. */
  readonly required: number;
  readonly phase: Phase;
  /** Quarantined or drained members, which abstain. */
  readonly unasked: readonly string[];
  /** Regions that were sent a job. */
  readonly asked: readonly string[];
  /** In the order in which they were counted. */
  readonly votes: readonly CountedVote[];
  /** When jobs are resent to silent regions; null if no resend is pending. */
  readonly resendAt: number | null;
  /** The last instant at which a vote of this phase counts. */
  readonly deadlineAt: number;
  /** When the latest of `asked` were sent their jobs. */
  readonly askedAt: number;
  /** How long the first `up` took to arrive. */
  readonly answeredInMs?: number;
  /** How many regions were asked because the primary was late. */
  readonly hedged?: number;
  /** Confirming rounds that were asked before they open. Their `openedAt` is the earliest they may. */
  readonly ahead?: readonly OpenRound[];
  /** It was late and got no spare id, or only its agent was late, so it waits for its deadline. */
  readonly patient?: boolean;
  /** It closely followed other requests to its server: see `turned-away.ts`. */
  readonly isCrowded?: true;
  /** Its regions are asked one by one, because their server takes only so many requests at once. */
  readonly apartMs?: number;
  readonly hold?: Hold;
  readonly borrowed?: Borrowed | undefined;
  readonly borrowing?: Borrowing;
}

/** What is usual for a target: see `late-answers.ts`. */
export interface Pace {
  readonly usualMs: number;
  readonly debt: number;
}

/** A decided round, with enough data to replay it. */
export interface ClosedRound {
  readonly id: Uuid7;
  readonly openedAt: number;
  readonly closedAt: number;
  /** As for the open round. */
  readonly waitedMs?: number;
  readonly verdict: Verdict;
  readonly required: number;
  readonly members: readonly Member[];
  readonly votes: readonly CountedVote[];
  /** How far the round went. `primary`: one region's `up` was enough. */
  readonly phase: Phase;
  /** When its jobs were sent, if that was long before it closed. */
  readonly askedAt?: number;
  /** Present if borrowed places had a say. */
  readonly second?: SecondOpinion;
  /** What the other regions saw, if only refusals make it `partial`: see `refusals.ts`. */
  readonly countsAs?: Verdict;
}

/** See `confirmed-state.ts`. */
export type ConfirmedState = 'up' | 'partial' | 'down';

/** Consecutive decided rounds that are all worse, or all better, than the confirmed state. */
export interface Streak {
  /** The latest round's verdict: the candidate for the next confirmed state. */
  readonly towards: ConfirmedState;
  /** Oldest first. Bounded: see `streak.ts`. */
  readonly rounds: readonly ClosedRound[];
  /** When the first round that agrees with `towards` closed. */
  readonly firstAt: number;
}

export interface OpenIncident {
  /** The id of the round that confirmed it. */
  readonly id: Uuid7;
  /** An `update` changes it. */
  readonly kind: 'down' | 'partial';
  readonly openedAt: number;
}

/** Failures that came and went without being confirmed: see `grey-failure.ts`. */
export interface Grey {
  readonly score: number;
  readonly on: boolean;
}

/** See `intermittent.ts`. */
export interface Intermittent {
  readonly score: number;
  readonly on: boolean;
  /** The regions that failed in the last round. */
  readonly failing: readonly string[];
  /** No extra round before this, as the target asked. */
  readonly quietUntil?: number;
}

/** Why the open incident fails: see `reason.ts`. */
export interface Reason {
  /** Each kind that it has had, the present one last. */
  readonly kinds: readonly string[];
  /** Another kind that is not confirmed yet. */
  readonly next?: { readonly kind: string; readonly since: number };
  /** How often an earlier kind has returned. */
  readonly returns?: number;
}

/** An episode of rounds that could not be decided. */
export interface UnknownEpisode {
  /** When its first round opened. */
  readonly since: number;
  readonly rounds: number;
  /** Whether `monitoring.unknown` was emitted. */
  readonly alerted: boolean;
  /** Whether the target turned the latest round away. */
  readonly turnedAway?: boolean;
  /** Whether a region failed in the latest round. */
  readonly failing?: boolean;
}

/** A target that may exist only in the own agent's network: see `lan.ts`. */
export interface Lan {
  readonly finds: 'private' | 'redirected';
  /** The other regions that have seen it up. */
  readonly reached: readonly string[];
}

/** What a vote says about its region. */
export type Sight = 'up' | 'down' | 'refused';

export interface RegionChange {
  readonly region: string;
  readonly state: Sight | 'unobserved' | null;
  /** The first round that showed the state. */
  readonly round: Uuid7;
}

/** See `region-state.ts`. */
export interface RegionState extends RegionChange {
  readonly group: string;
  /** Its latest votes in a row that differ from the state, and the round of the first. */
  readonly streak?: {
    readonly towards: Sight;
    readonly votes: number;
    readonly round: Uuid7;
    readonly firstAt: number;
  };
  /** When the round of its latest vote closed, and how many have closed since. */
  readonly heardAt: number;
  readonly missed: number;
  /** Since when each of its votes has failed, and how many those are. */
  readonly failing?: { readonly since: number; readonly votes: number };
  /** It was down, and its latest vote is not. */
  readonly sawEnd?: true;
  /** It became unobserved in an earlier outage than the latest. */
  readonly isPast?: true;
}

export type RoundTimes = Pick<ClosedRound, 'id' | 'openedAt' | 'closedAt'>;

/** A closed round, with the regions whose votes may still come. */
export interface AwaitedRound extends RoundTimes {
  readonly regions: readonly string[];
}

/** See `regions.ts`, and read it through `affected.ts`. */
export interface Regional {
  readonly regions: readonly RegionState[];
  readonly awaited: readonly AwaitedRound[];
  readonly isOutage: boolean;
}

/** One monitor's state, persisted as JSON after each step. */
export interface MonitorState {
  readonly revision: number;
  readonly config: EngineConfig;
  /** The latest time seen. Earlier events are treated as happening at this time. */
  readonly clock: number;
  /** The visible verdict; null before the first. */
  readonly verdict: Verdict | null;
  /** The confirmed state; null before the first. Read it through `confirmed-state.ts`. */
  readonly standing: ConfirmedState | null;
  readonly round: OpenRound | null;
  readonly streak: Streak | null;
  readonly incident: OpenIncident | null;
  /** Groups that keep failing in a confirmed `partial`; empty otherwise. */
  readonly upheldBy: readonly string[];
  readonly grey: Grey;
  readonly pace?: Pace | undefined;
  readonly intermittent?: Intermittent | undefined;
  readonly reason?: Reason | undefined;
  readonly overruled?: Overruled | undefined;
  readonly unknown: UnknownEpisode | null;
  /** Counts rotating rounds; modulo the membership it is the next primary. */
  readonly rotation: number;
  /** Asks for a round sooner than the schedule; null when the schedule will do. */
  readonly wantsRoundAt: number | null;
  /** No round opens before this, as the target asked. */
  readonly pausedUntil?: number;
  /** Recent finished rounds, newest first, to distinguish late votes from foreign ones. */
  readonly pastRounds: readonly Uuid7[];
  /** Regions that are no members, and when they are asked again: see `outside-regions.ts`. */
  readonly outside?:
    | { readonly regions: readonly string[]; readonly askAt: number; readonly waitMs?: number }
    | undefined;
  readonly lan?: Lan | undefined;
  /** Absent while every region is up. */
  readonly regional?: Regional | undefined;
  /** The regions that have ever seen the target up. Absent if that is not known. */
  readonly reached?: readonly string[] | undefined;
}
