/** Runs the real engine against one target whose answers take time, with agents that hold steady results. */
import { completeMonitor, makeUuid7, type Vote } from '@trustmonitor/protocol';
import {
  initialState,
  nextWake,
  spareIdAt,
  step,
  type ClosedRound,
  type Effect,
  type EngineConfig,
  type EngineEvent,
  type Excluded,
  type MonitorState,
} from '@trustmonitor/quorum';
import { holdMs } from '../../../packages/coordinator/src/core/jobs/dispatch.ts';
import { buildEngineConfig } from '../../../packages/coordinator/src/core/rounds/engine-config.ts';
import { groups } from './engine-run.ts';

/** From the coordinator to an agent and back. */
export const TRANSPORT_MS = 50;

export interface Answer {
  readonly vote: Vote;
  /** Longer than the timeout: it is `down` at the timeout. */
  readonly afterMs: number;
  readonly retried?: boolean;
  readonly slow?: boolean;
  /** The kind of a `down`. */
  readonly failure?: string;
}

/** What a region's request at that time gets; null if its agent is dead. */
export type Answers = (region: number, atMs: number) => Answer | null;

export interface Setting {
  readonly config: EngineConfig;
  readonly regions: number;
  readonly intervalMs: number;
  /** How long a vote that changes nothing may wait. Agents use all of it, unless they ignore it as earlier releases do. */
  readonly longestHoldMs?: number;
  readonly ignoresHolds?: boolean;
  /** Agents say when a probe is overdue, and so may hold a plain `up` for seconds. */
  readonly reportsOverdue?: boolean;
}

export class TimedRun {
  state: MonitorState;
  atMs = 0;
  requests = 0;
  heldVotes = 0;
  excluded: Excluded = {};
  onRound: ((round: ClosedRound) => void) | null = null;
  readonly incidents: Extract<Effect, { type: 'incident' }>[] = [];
  readonly #setting: Setting;
  readonly #answers: Answers;
  /** `readyAt` is when a vote would arrive if it were not held. */
  #votes: (Extract<EngineEvent, { type: 'vote' }> & { readonly readyAt: number })[] = [];
  /** The regions that took a job, by round: an agent refuses the same round again. */
  #taken = new Set<string>();
  /** When agents will say that the open round's probe is overdue. */
  #overdueAt = Infinity;
  #nextTickMs = 0;
  #ids = 0;

  constructor(setting: Setting, answers: Answers) {
    this.state = initialState(1, setting.config);
    this.#setting = setting;
    this.#answers = answers;
  }

  /** Runs until `untilMs`, or until `isDone`. */
  run(untilMs: number, isDone: () => boolean = () => false): void {
    while (!isDone()) {
      const { wantsRoundAt } = this.state;
      const dueMs = nextWake(this.state) ?? Math.min(this.#nextTickMs, wantsRoundAt ?? Infinity);
      const [vote] = this.#votes;
      const atMs = Math.max(this.atMs, Math.min(dueMs, vote?.at ?? Infinity, this.#overdueAt));
      if (atMs > untilMs) return;
      this.atMs = atMs;
      if (vote !== undefined && vote.at <= atMs) this.#feed(this.#votes.shift() ?? vote);
      else if (this.#overdueAt <= atMs) this.#reportOverdue();
      else if (this.state.round === null) this.#open();
      else this.#wake();
    }
  }

  #reportOverdue(): void {
    this.#overdueAt = Infinity;
    this.#feed({ type: 'hurry', at: this.atMs, isOverdue: true });
  }

  #open(): void {
    const { regions, intervalMs, longestHoldMs, reportsOverdue } = this.#setting;
    const at = this.atMs;
    while (this.#nextTickMs <= at) this.#nextTickMs += intervalMs;
    this.#taken = new Set();
    this.#feed({
      type: 'round.due',
      at,
      round: this.#id(at),
      members: groups(regions),
      longestHoldMs,
      reporting: reportsOverdue === true ? groups(regions).map(({ region }) => region) : [],
      ...this.excluded,
    });
  }

  #wake(): void {
    const idAt = spareIdAt(this.state, this.atMs);
    const early = idAt !== null && { spare: this.#id(idAt), ...this.excluded };
    this.#feed({ type: 'time', at: this.atMs, ...early });
  }

  #id(atMs: number): string {
    const bytes = new Uint8Array(10);
    new DataView(bytes.buffer).setUint32(6, (this.#ids += 1));
    return makeUuid7(atMs, bytes);
  }

  #feed(event: EngineEvent): void {
    const { state, effects } = step(this.state, event);
    this.state = state;
    for (const effect of effects) {
      if (effect.type === 'incident') this.incidents.push(effect);
      if (effect.type === 'round.closed') this.#overdueAt = Infinity;
      if (effect.type === 'round.closed') this.onRound?.(effect.round);
      if (effect.type === 'hold.ended') this.#endHold(effect.round);
      if (effect.type === 'ask') for (const region of effect.regions) this.#probe(effect, region);
    }
  }

  #endHold(round: string): void {
    const soonest = this.atMs + TRANSPORT_MS;
    this.#votes = this.#votes
      .map((vote) =>
        vote.round === round
          ? { ...vote, at: Math.min(vote.at, Math.max(vote.readyAt, soonest)) }
          : vote,
      )
      .toSorted((a, b) => a.at - b.at);
  }

  #probe(
    { round, phase, at, expiresInMs, hold }: Extract<Effect, { type: 'ask' }>,
    region: string,
  ): void {
    if (this.#taken.has(round + region)) return;
    this.#taken.add(round + region);
    const answer = this.#answers(Number(region.slice(1)), at);
    if (answer === null) return;
    const { retried = false, slow = false, failure } = answer;
    this.requests += retried ? 2 : 1;
    const vote = answer.afterMs > expiresInMs ? 'down' : answer.vote;
    const isPlain = vote === 'up' && !retried && !slow;
    const isHeld = phase === 'primary' && isPlain && hold === undefined;
    const { overdueAfterMs = Infinity } = hold ?? {};
    if (Math.min(answer.afterMs, expiresInMs) > overdueAfterMs)
      this.#overdueAt = at + overdueAfterMs + TRANSPORT_MS;
    const heldMs = isHeld ? holdMs(this.#setting.intervalMs, expiresInMs) : 0;
    const tookMs = Math.max(heldMs, Math.min(answer.afterMs, expiresInMs)) + TRANSPORT_MS;
    const cast = {
      agent: region,
      region,
      vote,
      slow,
      retried,
      tookMs: answer.afterMs,
      ...(failure !== undefined && { failure }),
    };
    const readyAt = at + Math.ceil(tookMs);
    const waits =
      hold !== undefined &&
      (hold.failure === undefined ? isPlain : hold.failure === (slow ? null : failure)) &&
      this.#setting.ignoresHolds !== true;
    const arrivesAt = waits ? Math.max(readyAt, at + hold.forMs + TRANSPORT_MS) : readyAt;
    if (arrivesAt > readyAt) this.heldVotes += 1;
    this.#votes.push({ type: 'vote', at: arrivesAt, readyAt, round, ...cast });
    this.#votes.sort((a, b) => a.at - b.at);
  }
}

/** As the coordinator sets up a monitor with these settings. */
export function settingOf(regions: number, input: object = {}): Setting {
  const monitor = completeMonitor({ name: 'shop', url: 'https://example.test/', ...input });
  return { config: buildEngineConfig(monitor), regions, intervalMs: monitor.intervalMs };
}
