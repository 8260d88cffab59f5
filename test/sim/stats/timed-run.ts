/** Runs the real engine against one target whose answers take time, with agents that hold steady results. */
import { completeMonitor, makeUuid7, type Vote } from '@trustmonitor/protocol';
import {
  initialState,
  nextWake,
  spareIdAt,
  step,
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
const TRANSPORT_MS = 50;

export interface Answer {
  readonly vote: Vote;
  /** Longer than the timeout: it is `down` at the timeout. */
  readonly afterMs: number;
  readonly retried?: boolean;
}

/** What a region's request at that time gets; null if its agent is dead. */
export type Answers = (region: number, atMs: number) => Answer | null;

export interface Setting {
  readonly config: EngineConfig;
  readonly regions: number;
  readonly intervalMs: number;
}

export class TimedRun {
  state: MonitorState;
  atMs = 0;
  requests = 0;
  excluded: Excluded = {};
  readonly incidents: Extract<Effect, { type: 'incident' }>[] = [];
  readonly #setting: Setting;
  readonly #answers: Answers;
  #votes: EngineEvent[] = [];
  /** The regions that took a job, by round: an agent refuses the same round again. */
  #taken = new Set<string>();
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
      const atMs = Math.max(this.atMs, Math.min(dueMs, vote?.at ?? Infinity));
      if (atMs > untilMs) return;
      this.atMs = atMs;
      if (vote !== undefined && vote.at <= atMs) this.#feed(this.#votes.shift() ?? vote);
      else if (this.state.round === null) this.#open();
      else this.#wake();
    }
  }

  #open(): void {
    const { regions, intervalMs } = this.#setting;
    const at = this.atMs;
    while (this.#nextTickMs <= at) this.#nextTickMs += intervalMs;
    this.#taken = new Set();
    this.#feed({
      type: 'round.due',
      at,
      round: this.#id(at),
      members: groups(regions),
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
      if (effect.type === 'ask') for (const region of effect.regions) this.#probe(effect, region);
    }
  }

  #probe(
    { round, phase, at, expiresInMs }: Extract<Effect, { type: 'ask' }>,
    region: string,
  ): void {
    if (this.#taken.has(round + region)) return;
    this.#taken.add(round + region);
    const answer = this.#answers(Number(region.slice(1)), at);
    if (answer === null) return;
    const { retried = false } = answer;
    this.requests += retried ? 2 : 1;
    const vote = answer.afterMs > expiresInMs ? 'down' : answer.vote;
    const isHeld = phase === 'primary' && vote === 'up' && !retried;
    const heldMs = isHeld ? holdMs(this.#setting.intervalMs, expiresInMs) : 0;
    const tookMs = Math.max(heldMs, Math.min(answer.afterMs, expiresInMs)) + TRANSPORT_MS;
    const cast = { agent: region, region, vote, slow: false, retried };
    this.#votes.push({ type: 'vote', at: at + Math.ceil(tookMs), round, ...cast });
    this.#votes.sort((a, b) => a.at - b.at);
  }
}

/** As the coordinator sets up a monitor with these settings. */
export function settingOf(regions: number, input: object = {}): Setting {
  const monitor = completeMonitor({ name: 'shop', url: 'https://example.test/', ...input });
  return { config: buildEngineConfig(monitor), regions, intervalMs: monitor.intervalMs };
}
