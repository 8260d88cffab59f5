/** The record of a night: what was really down, what people did, and what each inbox got. */
import type { Send } from '@trustmonitor/alerting';

export interface Outage {
  readonly key: string;
  readonly sinceMs: number;
  /** The same for the outages of a target that fails again and again. Otherwise its key. */
  readonly episode: string;
  /** What broke and took it down, the oldest first. */
  readonly faults: readonly string[];
}

export interface Target {
  readonly id: string;
  /** The client whose site it is, which is also the name of their inbox. */
  readonly client?: string | undefined;
  team: string;
  /** Its alert is no outage, such as that of a burning budget. */
  isWarning?: boolean;
  /** It fails again and again. */
  isFlapping?: boolean;
  /** Its route names the pager, at least at night. */
  hasPager?: boolean;
  /** It fails only where nobody can judge it. */
  isDrained?: boolean;
  down?: Outage | undefined;
  isUnobserved?: boolean;
  /** What it needs, what it consists of, and whose symptom it is. */
  needs: readonly string[];
  members: readonly string[];
  symptomOf?: string;
  /** How many people are to be woken for it at this time, one after the other, unless one answers. */
  toWake?: number;
  /** People have silenced or planned it. */
  isMuted?: boolean;
  /** A person has acknowledged a message that showed it. `binding`: and nothing has happened that may end that. */
  ack?: 'binding' | 'given' | undefined;
}

export interface Message {
  readonly inbox: string;
  readonly by: 'text' | 'call' | 'pager' | 'chat';
  /** The owner of a phone. */
  readonly person: string | undefined;
  /** `taken`: somebody has acknowledged it. `other`: a flapping monitor is up for now. */
  readonly says: 'down' | 'taken' | 'up' | 'other';
  readonly key: string;
  /** The targets that it names as down, the first as its subject, and how many it counts. */
  readonly names: readonly string[];
  readonly size: number;
  readonly isOfSeveral: boolean;
  /** It only says that the outage has grown. */
  readonly isSummary: boolean;
  readonly saysWhoHasIt: boolean;
  /** It closes a pager's alert before it opens it. */
  readonly reopens: boolean;
}

export interface Moment {
  readonly atMs: number;
  readonly targets: readonly Target[];
  readonly messages: readonly Message[];
  /** As the router gives them to the coordinator. */
  readonly toClients: readonly Send[];
  /** How often something has happened so far that may be worth waking a person again, such as a handover. */
  readonly changes: number;
  readonly onCall: string;
  /** When the server last came back. Nothing can be sent while it is away. */
  readonly backAtMs: number;
  /** People have asked for every alert to go to the chat alone at this time. */
  readonly isDay: boolean;
}

export interface Night {
  /** What people have asked for: the time between two steps, and between two reminders. */
  readonly stepMs: number;
  readonly remindEveryMs: number;
  /** The time between a person's text and their call. */
  readonly callMs: number;
  /** How long a message may wait for others, with which it is sent together. */
  readonly batchMs: number;
  readonly moments: readonly Moment[];
}

/** How long people put up with hearing nothing. A flapping monitor waits the longest. */
export const PATIENCE_MS = 7 * 60_000;

export const find = ({ targets }: Moment, id = '') => targets.find((one) => one.id === id);

/** A pager shows each message about an open alert, but rings only for the first. */
export const isWaking = ({ by, says }: Message): boolean => says === 'down' && by !== 'chat';

/** The earliest time at which a message of this moment can have become due. It may have waited for its batch, and that for the server. */
export function findEarliestDue({ moments, batchMs }: Night, i: number): number {
  const { atMs, backAtMs } = moments[i]!;
  const hasBeenAway = batchMs > 0 && atMs === backAtMs;
  return (hasBeenAway ? (moments[i - 1]?.atMs ?? atMs) : atMs) - batchMs;
}
