/** What is known around a time in which a monitor's agents were cut off. */
import type { Span } from '@trustmonitor/evidence';
import type { UnsignedPart } from '@trustmonitor/protocol';
import type { CountedVote, MonitorState } from '@trustmonitor/quorum';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import type { StoredIncident } from '../../platform/store/incidents.ts';
import type { MarkedSpan } from '../../platform/store/timeline.ts';
import type { StoredRound } from '../../platform/store/rounds/index.ts';

export interface Rule extends Pick<ScheduledMonitor, 'definition' | 'revision' | 'checkDigest'> {
  readonly sinceMs: number;
}

export interface GapRound extends Pick<
  StoredRound,
  'id' | 'openedAtMs' | 'closedAtMs' | 'members'
> {
  readonly rule: Rule;
  readonly votes: readonly (CountedVote & { readonly attempt?: number })[];
  /** Absent from a late round, which is yet to be decided. */
  readonly stored?: Pick<StoredRound, 'verdict' | 'required'>;
}

export interface SignedFailure {
  readonly atMs: number;
  readonly standing: 'down' | 'partial';
}

export interface KnownIncident extends Omit<StoredIncident, 'summary' | 'monitor'> {
  readonly regionsDown: readonly string[];
  /** Its first failed check. */
  readonly beganAtMs: number;
  /** What its opening and its updates have confirmed, oldest first. */
  readonly failures: readonly SignedFailure[];
  /** The last of those that stands, and its state. The time until then stays an outage. */
  readonly settledMs: number;
  readonly standing: SignedFailure['standing'];
  /** The first check of its recovery, or when it was closed without one. Null while it is open. */
  readonly endedAtMs: number | null;
  readonly unsigned: UnsignedPart | null;
}

export interface Gap {
  /** Nothing earlier was read. */
  readonly fromMs: number;
  /** Late and stored ones, oldest first. */
  readonly rounds: readonly GapRound[];
  /** Of the last late round, whether or not it can count. */
  readonly lastMs: number;
  readonly incidents: readonly KnownIncident[];
  /** As it is stored. */
  readonly timeline: readonly MarkedSpan[];
  readonly pauses: readonly Span[];
  /** What the live engine has learnt about who can reach the target. */
  readonly reach: Pick<MonitorState, 'lan' | 'reached'>;
  /** The loop may still write the timeline from here on. */
  readonly frontierMs: number;
}
