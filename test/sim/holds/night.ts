/** The record of a night: what was really down, what people did, and what each inbox got. */
import type { ItemStep, Send } from '@trustmonitor/alerting';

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
  /** The inboxes that its route names at this time, and how long after the first each is due. */
  inboxes?: ReadonlyMap<string, number>;
  hasOwnAlerts?: boolean;
  /** The key of its latest outage, which may have been too short for any moment to show. */
  lastOutage?: string;
  /** Quiet hours may put off the news of its end. An inbox that has left its route keeps those that it had. */
  holdsRecovery?: boolean;
  /** The host that it shares with others, or did before a person split it off. */
  site?: string | undefined;
  /** Where it fails, unless that is everywhere. */
  regions?: readonly string[] | undefined;
  /** The monitors that it is an alert of, if there are several. */
  about?: readonly string[];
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
  /** A silence stays in the settings after it has expired. */
  silencedUntilMs?: number;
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
  readonly step: ItemStep;
  readonly key: string;
  /** Under which a pager has it. */
  readonly pagerKey: string;
  /** The targets that it names as down, the first as its subject, and how many it counts. */
  readonly names: readonly string[];
  readonly size: number;
  readonly isOfSeveral: boolean;
  /** An earlier line of the same message has paged for this alert. */
  readonly isRepeated: boolean;
  /** It only says that the outage has grown. */
  readonly isSummary: boolean;
  readonly saysWhoHasIt: boolean;
  /** It closes a pager's alert before it opens it. */
  readonly reopens: boolean;
}

/** Something that may be worth waking a person again: to one target, or to all, as a handover does. */
export interface Change {
  readonly id: string | null;
  readonly atMs: number;
  /** A first page in the same moment does not stand for it. */
  readonly outlastsPage?: true;
  /** For a recovery: how much later the acknowledgement ends for what outlasts it. No page before that stands for it. */
  readonly waitMs?: number;
}

export interface Moment {
  readonly atMs: number;
  readonly targets: readonly Target[];
  readonly messages: readonly Message[];
  /** As the router gives them to the coordinator. */
  readonly toClients: readonly Send[];
  readonly toWebhook: readonly Message[];
  /** Since the moment before. */
  readonly changes: readonly Change[];
  /** The inboxes whose messages do not arrive. */
  readonly failing: readonly string[];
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

/** For a check of its dependencies. */
export const AT_ONCE_MS = 30_000;
/** What has just recovered may still explain another outage. */
export const SETTLE_MS = 3 * 60_000;
/** As the manual says: a flapping monitor's state is notified when it has lasted so long, and its outage as an incident after so long. */
export const STABLE_MS = 90_000;
export const LASTS_MS = 5 * 60_000;

/** Says which conditions have held for too long, while the server was there. */
export class Timers {
  readonly #limitMs: number;
  #sinceMs = new Map<string, number>();

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Call for each moment, with the names of the conditions that hold after it. One that has just ended can have been overdue too. */
  listOverdue({ atMs, backAtMs }: Moment, names: readonly string[]): string[] {
    const before = this.#sinceMs;
    this.#sinceMs = new Map(names.map((name) => [name, before.get(name) ?? atMs]));
    return [...before].flatMap(([name, ms]) =>
      atMs - Math.max(ms, backAtMs) > this.#limitMs ? name : [],
    );
  }
}

/** Says whose outage can still explain another. One that ends while the server is away counts until it is back. */
export class RecentOutages {
  readonly #downAtMs = new Map<string, number>();
  #last: Moment | undefined;

  note(moment: Moment): void {
    for (const { id, down } of [...(this.#last?.targets ?? []), ...moment.targets])
      if (down) this.#downAtMs.set(id, moment.atMs);
    for (const { id, lastOutage } of moment.targets)
      if (lastOutage !== (this.#last && find(this.#last, id))?.lastOutage)
        this.#downAtMs.set(id, moment.atMs);
    this.#last = moment;
  }

  /** Whether none of `all` but itself has had one lately. */
  isAlone({ id }: Target, all: readonly Target[]): boolean {
    const sinceMs = this.#last!.atMs - SETTLE_MS;
    return all.every((one) => one.id === id || (this.#downAtMs.get(one.id) ?? 0) < sinceMs);
  }
}

export const find = ({ targets }: Moment, id = '') => targets.find((one) => one.id === id);

/** A pager shows each message about an open alert, but rings only for the first. */
export const isWaking = ({ by, says, isSummary }: Message): boolean =>
  says === 'down' && by !== 'chat' && !(by === 'pager' && isSummary);

/** The earliest time at which a message of this moment can have become due. It may have waited for its batch, and that for the server. */
export function findEarliestDue({ moments, batchMs }: Night, i: number): number {
  const { atMs, backAtMs } = moments[i]!;
  const hasBeenAway = batchMs > 0 && atMs === backAtMs;
  return (hasBeenAway ? (moments[i - 1]?.atMs ?? atMs) : atMs) - batchMs;
}
