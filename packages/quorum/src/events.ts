/** What the engine takes and emits: plain data, with times as in `types.ts`. */
import type { Member, Uuid7, Verdict } from '@trustmonitor/protocol';
import type {
  Borrowed,
  Borrowing,
  ClosedRound,
  CountedVote,
  EngineConfig,
  Hold,
  MonitorState,
  OpenIncident,
  Opinion,
  Phase,
  RegionChange,
  ConfirmedState,
} from './types.ts';

/** Members that are not to be asked. They remain members, so k is unchanged. */
export interface Excluded {
  /** Asked only if needed to reach k. */
  readonly quarantined?: readonly string[];
  /** Never asked. */
  readonly drained?: readonly string[];
}

export type EngineEvent =
  | ({
      readonly type: 'round.due';
      readonly at: number;
      readonly round: Uuid7;
      readonly members: readonly Member[];
      readonly borrowed?: Borrowed | undefined;
      /** Asks every region, although the monitor is healthy. */
      readonly asksAll?: boolean | undefined;
      /** Its server has few requests to spare, so a round that confirms nothing asks one region if it can. */
      readonly isSparing?: boolean | undefined;
      /** It repeats a refused round with as few requests as possible, also under `mode: all`. */
      readonly isAlone?: boolean | undefined;
      /** If it begins with all regions, it asks them one by one, this far apart. */
      readonly apartMs?: number | undefined;
      /** It closely follows other requests to its server: see `turned-away.ts`. */
      readonly isCrowded?: boolean | undefined;
      /** How long a vote that changes nothing may wait in its agent; absent if somebody awaits the round. */
      readonly longestHoldMs?: number | undefined;
      /** The regions whose agents say when a probe is overdue. */
      readonly reporting?: readonly string[] | undefined;
      /** How long it has waited for its server. */
      readonly waitedMs?: number | undefined;
    } & Excluded)
  /** The next round is wanted, or a probe is overdue, so the open round must not wait for held votes. */
  | { readonly type: 'hurry'; readonly at: number; readonly isOverdue?: boolean }
  /** All borrowed places have answered, and the functions' votes are cast. */
  | ({ readonly type: 'opinion'; readonly at: number; readonly round: Uuid7 } & Opinion)
  /** A region's final vote, verified. `region` comes from the signing key. */
  | ({ readonly type: 'vote'; readonly at: number; readonly round: Uuid7 } & CountedVote)
  | {
      /** Votes of one round that arrive together: all are counted before any can decide. */
      readonly type: 'votes';
      readonly at: number;
      readonly round: Uuid7;
      readonly votes: readonly CountedVote[];
    }
  | ({
      readonly type: 'time';
      readonly at: number;
      /** Lets a late round ask for more. An unused id, dated by `spareIdAt`. */
      readonly spare?: Uuid7;
    } & Excluded)
  | {
      readonly type: 'revised';
      readonly at: number;
      readonly revision: number;
      readonly config: EngineConfig;
      /** Absent if that is not known. */
      readonly isSameHost?: boolean | undefined;
    };

/**
 * `late`: its round is over. `foreign`: no such round is known. `duplicate`: its region has
 * voted. `not_a_member`: its region was not asked in the round.
 */
export type RefusalReason = 'late' | 'foreign' | 'duplicate' | 'not_a_member';

export type IncidentStep = 'open' | 'update' | 'resolve';

export interface AffectedRegions {
  readonly affected: readonly string[];
  readonly unobserved: readonly string[];
  readonly isOutage: boolean;
}

interface ReceivedVote extends Pick<CountedVote, 'agent' | 'region' | 'vote'> {
  readonly round: Uuid7;
  readonly at: number;
}

export type Effect =
  | {
      /** Send one job to each of `regions`. */
      readonly type: 'ask';
      readonly round: Uuid7;
      readonly phase: Phase;
      readonly regions: readonly string[];
      readonly at: number;
      readonly expiresInMs: number;
      /** `hedge`: the primary is late. `ahead`: the round has not opened yet. */
      readonly early?: 'hedge' | 'ahead';
      readonly hold?: Omit<Hold, 'dueAt'>;
      /** A refusal may be our own doing, so the agent is to abstain on it. */
      readonly isCrowded?: true;
    }
  /** Tell the agents of `regions` to send their votes without waiting. */
  | {
      readonly type: 'hold.ended';
      readonly round: Uuid7;
      readonly regions: readonly string[];
      readonly at: number;
    }
  /** Ask the borrowed places, and answer with `opinion` within `expiresInMs`. */
  | ({
      readonly type: 'borrow';
      readonly round: Uuid7;
      readonly at: number;
      readonly expiresInMs: number;
    } & Borrowing)
  | ({ readonly type: 'vote.counted' } & ReceivedVote)
  | ({ readonly type: 'vote.refused'; readonly reason: RefusalReason } & ReceivedVote)
  | {
      /** A round fell due while another was open. */
      readonly type: 'round.skipped';
      readonly round: Uuid7;
      readonly open: Uuid7;
      readonly at: number;
    }
  | { readonly type: 'round.closed'; readonly round: ClosedRound }
  | {
      readonly type: 'verdict.changed';
      readonly from: Verdict | null;
      readonly to: Verdict;
      readonly at: number;
      /** The round that settled it. */
      readonly round: Uuid7;
    }
  | {
      readonly type: 'incident';
      readonly step: IncidentStep;
      /** As it is after the step. */
      readonly incident: OpenIncident;
      readonly verdict: ConfirmedState;
      /** The agreeing rounds that decided it, oldest first: exactly what a record needs. */
      readonly rounds: readonly ClosedRound[];
      readonly at: number;
      /** An update that repeats the verdict: its round shows another kind of reason. */
      readonly isNewReason?: true;
      /** Present where regions have states: see `affected.ts`. */
      readonly regions?: AffectedRegions;
    }
  /** Without changes: a regional outage has begun or ended. */
  | {
      readonly type: 'regions.changed';
      readonly changes: readonly RegionChange[];
      readonly at: number;
    }
  | { readonly type: 'monitoring.unknown'; readonly since: number; readonly at: number }
  | { readonly type: 'monitoring.restored'; readonly at: number };

export interface Stepped {
  readonly state: MonitorState;
  /** In order of occurrence. */
  readonly effects: readonly Effect[];
}
