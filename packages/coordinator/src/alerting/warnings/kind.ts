/** The description of a kind of warning. To add one, add a file to `kinds/` and a line to its index. */
import {
  warningLimitMs,
  type Monitor,
  type Result,
  type WarningName,
} from '@trustmonitor/protocol';
import type { ClosedRound, MonitorState } from '@trustmonitor/quorum';
import type { AlertFacts, Tally } from '@trustmonitor/alerting';

/** What is wrong with a monitor, in the words of its warning. */
export interface WarningDetails {
  /** One sentence that stands alone: `Shop is slow`. */
  readonly summary: string;
  /** What was seen. */
  readonly reason: string;
  /** What to do about it. */
  readonly advice?: string | undefined;
  readonly regions?: readonly string[];
  /** Monitors with the same subject share one warning. Default: the monitor has its own. */
  readonly subject?: string | undefined;
  /** A higher stage is notified again. Default: 0. */
  readonly stage?: number;
  /** It is routed, grouped and acknowledged like an incident, until it resolves. Its stages count again from the start. */
  readonly isRegionalOutage?: true;
  readonly onset?: Onset;
  /** If this differs, the open warning gets its new words at once, without a notification. */
  readonly wording?: string | undefined;
}

/** Something that happened, and has no end. It is notified once. */
export interface WarningEvent extends Pick<
  WarningDetails,
  'summary' | 'reason' | 'advice' | 'regions'
> {
  /** As the API lists it. */
  readonly kind: string;
}

/** How and when a regional outage began, which decides its incident group. */
export type Onset = Pick<AlertFacts, 'signs' | 'passedAtMs'> & { readonly failedAtMs: number };

/** One committed round of one monitor. */
export interface SeenRound {
  readonly monitor: Monitor;
  /** The engine's state after the round. */
  readonly state: MonitorState;
  readonly round: ClosedRound;
  /** The round's attempts; those that are `final` voted. Also values that came too late for an earlier round. */
  readonly results: readonly Result[];
  /** While regions have states: the latest failing vote of each, also a late one. */
  readonly failures?: readonly Result[] | undefined;
  /** While any address fails: what each region saw there last. */
  readonly tallies?: readonly Tally[] | undefined;
  /** The round was judged before, and late votes have changed `state` since. */
  readonly isRepeated?: boolean | undefined;
  /** This kind's open problems, also from before a restart. */
  readonly open: readonly WarningDetails[];
  /** `open` was loaded while `state` showed no regional failure, as after a time without the database. */
  readonly isAhead?: boolean | undefined;
  /** The addresses from which agents check. */
  readonly addresses?: (() => readonly string[]) | undefined;
  /** The monitor's setting for this kind. */
  readonly limitMs: number;
}

export interface Judgement<Memory> {
  /** Passed to the next round. Keep none for a healthy monitor: there may be 50,000. */
  readonly memory?: Memory | undefined;
  /** All of the kind's problems now, so an empty list resolves. Absent: the round tells nothing. */
  readonly problems?: readonly WarningDetails[] | undefined;
  /** Why there are none, unless they have passed. */
  readonly resolution?: string | undefined;
  /** Stored in one transaction with the memory, so that a restart neither loses nor repeats them. */
  readonly events?: readonly WarningEvent[];
}

export interface WarningKind<Memory = unknown> {
  readonly name: WarningName;
  /** `outage`: routed like an incident that is down, so it pages. */
  readonly route?: 'outage';
  /** It can be routed like an outage, so it is also judged without the database. */
  readonly canPage?: true;
  /** It is also judged when late votes change the regions' states. */
  readonly takesLateVotes?: true;
  /** Null: it is off. Default: the monitor's setting. */
  limitMs?(monitor: Monitor): number | null;
  /** What outlives a restart or an edit, until the check changes. It is JSON, and is written whenever it differs. */
  stored?(memory: Memory | undefined): Memory | undefined;
  /** Default: every monitor. */
  appliesTo?(monitor: Monitor): boolean;
  /** Pure, and runs for every round. A kind without it calls `reportProblems` from its own task. */
  judge?(seen: SeenRound, memory: Memory | undefined): Judgement<Memory>;
}

export const warningKind = <Memory = never>(kind: WarningKind<Memory>): WarningKind<Memory> => kind;

export const findLimitMs = (kind: WarningKind, monitor: Monitor): number | null =>
  kind.limitMs === undefined ? warningLimitMs(monitor, kind.name) : kind.limitMs(monitor);
