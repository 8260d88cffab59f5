/** The real scheduler, pacer and engine in simulated time, with agents that check servers which may limit their rate. */
import {
  fnv1a,
  LONGEST_LEAD_MS,
  makeUuid7,
  RESULT_BEAT_MS,
  type Monitor,
} from '@trustmonitor/protocol';
import { suspend } from '@trustmonitor/quorum';
import {
  advanceMonitor,
  noteOverdue,
  openUpcoming,
} from '../../src/core/rounds/advance-monitor.ts';
import { Decisions } from '../../src/core/rounds/decisions.ts';
import type { Ask } from '../../src/core/rounds/effects.ts';
import { UNPACED } from '../../src/core/rounds/pacing/paced-monitor.ts';
import { Pacer } from '../../src/core/rounds/pacing/pacer.ts';
import { Scheduler } from '../../src/core/rounds/scheduler.ts';
import { TimerHeap } from '../../src/core/rounds/timer-heap.ts';
import { SecretBox } from '../../src/platform/runtime/secret-box.ts';
import { TICK_MS } from '../../src/platform/runtime/tick.ts';
import { monitorOf, T0 } from './scheduled.ts';

/** `busy` is a 503, from a limit or from a site that fails. */
export type Reply = 'up' | 'down' | 'busy' | 'hangs' | 'silent';

export interface Request {
  readonly monitor: string;
  readonly atMs: number;
  readonly reply: Reply;
}

interface Options {
  readonly regions: readonly string[];
  readonly reply: (monitor: string, atMs: number) => Reply;
  /** How many redirects a check follows. */
  readonly redirects?: (atMs: number) => number;
  readonly addressOf?: (monitor: string) => string;
  /** Each name has this address too. It answers every 503, and its twin all else. */
  readonly badAddress?: string;
  readonly ceiling?: number;
  readonly isUnpaced?: boolean;
  /** How many probes a second the region's agent has the CPU for. More wait in its queue. */
  readonly capacity?: (region: string) => number;
  /** Another coordinator has half of the monitors, and is asked for silence. */
  readonly peer?: (server: string, forMs: number) => void;
}

/** nginx's `limit_req` with `nodelay`: the excess leaks at the rate, and a request that would overfill it is refused. */
export function limitRate(perSecond: number, burst: number) {
  let [excess, lastMs] = [0, -Infinity];
  return (_monitor: string, atMs: number): Reply => {
    const next = Math.max(0, excess - ((atMs - lastMs) * perSecond) / 1_000 + 1);
    if (next > burst) return 'busy';
    [excess, lastMs] = [next, atMs];
    return 'up';
  };
}

export class PacedFleet {
  nowMs = T0;
  scheduler: Scheduler;
  readonly requests: Request[] = [];
  readonly opened: { monitor: string; atMs: number }[] = [];
  readonly closed: { monitor: string; openedAt: number }[] = [];
  readonly resolved: { monitor: string; atMs: number }[] = [];
  /** Signed failures, each of which an audit takes for downtime. */
  readonly failures: { monitor: string; atMs: number }[] = [];
  missedRounds = 0;
  jobs = 0;
  /** Those that sent jobs. */
  turns = 0;
  undecided = 0;
  readonly #options: Options;
  readonly #lastRoundAt = new Map<string, number>();
  readonly #taken = new Set<string>();
  readonly #events = new Map<string, (decisions: Decisions) => void>();
  readonly #freeAt = new Map<string, number>();
  /** Of the jobs that have waited in a queue. */
  readonly #selfChecks = new Map<string, { queued: number; loopDelayUs: number }>();
  #eventsAt = new TimerHeap();
  #ids = 0;
  #lookAheadAt = 0;

  constructor(options: Options) {
    this.#options = options;
    this.scheduler = this.#newScheduler();
  }

  add(count: number, settings: (i: number) => Record<string, unknown> = () => ({})): void {
    const first = this.scheduler.size;
    for (let i = first; i < first + count; i += 1) this.#watch(monitorOf(`site${i}`, settings(i)));
  }

  /** Open rounds are lost, and so are the addresses of servers without a limit. */
  restart(downMs: number): void {
    const all = [...this.scheduler.all()];
    const stored = this.scheduler.pacer.listLimited(this.nowMs);
    this.scheduler = this.#newScheduler();
    this.scheduler.pacer.recall(stored);
    this.pause(downMs);
    for (const { definition, state } of all)
      this.#watch(definition, suspend({ ...state, round: null }));
  }

  /** The loop stands still, and what agents sent meanwhile is lost. */
  pause(forMs: number): void {
    this.#eventsAt = new TimerHeap();
    this.nowMs += forMs;
  }

  run(forMs: number): void {
    const untilMs = this.nowMs + forMs;
    for (;;) {
      const dueAt = Math.min(
        this.scheduler.nextDueAt ?? untilMs,
        this.#lookAheadAt,
        this.#eventsAt.earliest ?? untilMs,
      );
      this.nowMs = Math.max(this.nowMs, Math.min(dueAt, untilMs));
      if (dueAt >= untilMs) return;
      this.#turn();
    }
  }

  #newScheduler(): Scheduler {
    const { ceiling = Infinity, isUnpaced = false, peer } = this.#options;
    const pacer = new Pacer({ ceiling, ...(peer && { share: () => 0.5, askForSilence: peer }) });
    if (isUnpaced) pacer.admit = () => UNPACED;
    return new Scheduler(new SecretBox(Buffer.alloc(32)), pacer);
  }

  #watch(definition: Monitor, state: unknown = null): void {
    const atMs = this.#lastRoundAt.get(definition.id);
    const lastRoundAt = atMs === undefined ? null : new Date(atMs);
    const stored = { definition, revision: 1, shard: 0, sealedSecrets: {}, state, lastRoundAt };
    this.scheduler.watch(stored as never, this.nowMs);
  }

  #turn(): void {
    const { scheduler, nowMs } = this;
    const decisions = new Decisions();
    for (const id of this.#eventsAt.takeDue(nowMs, Infinity)) {
      this.#events.get(id)?.(decisions);
      this.#events.delete(id);
    }
    const { regions } = this.#options;
    const deps = {
      scheduler,
      enrolled: regions.map((region) => ({ region, group: region })),
      reporting: regions,
      exclusions: {
        regions: new Set<string>(),
        drained: new Set<string>(),
        isProbation: () => false,
      },
      newRoundId: (atMs: number) => makeUuid7(atMs, this.#nextBytes()),
    };
    const due = scheduler.takeDue(nowMs, 500);
    for (const id of due) advanceMonitor(decisions, id, nowMs, deps);
    if (nowMs >= this.#lookAheadAt) {
      this.#lookAheadAt = nowMs + TICK_MS;
      const upcoming = scheduler.listUpcoming(nowMs + LONGEST_LEAD_MS);
      for (const id of upcoming) openUpcoming(decisions, id, nowMs, deps);
    }
    if (decisions.asks.length > 0) this.turns += 1;
    for (const [id, progress] of decisions.states) scheduler.adopt(id, progress);
    scheduler.pacer.observe(decisions, nowMs);
    this.missedRounds += decisions.counts.missedRounds;
    for (const { scheduled, effect } of decisions.asks)
      for (const region of effect.regions) this.#send(scheduled.definition.id, region, effect);
    for (const { effect } of decisions.endedHolds)
      for (const region of effect.regions) this.#release(effect.round + region);
    for (const { scheduled, effect } of decisions.rounds) {
      this.#lastRoundAt.set(scheduled.definition.id, nowMs);
      if (effect.round.verdict === 'unknown') this.undecided += 1;
      this.closed.push({ monitor: scheduled.definition.id, openedAt: effect.round.openedAt });
    }
    for (const { scheduled, effect } of decisions.incidents)
      if (effect.step !== 'update')
        (effect.step === 'open' ? this.opened : this.resolved).push({
          monitor: scheduled.definition.id,
          atMs: nowMs,
        });
  }

  #nextBytes(): Uint8Array {
    const bytes = new Uint8Array(10);
    new DataView(bytes.buffer).setUint32(6, (this.#ids += 1));
    return bytes;
  }

  #release(job: string): void {
    if (this.#events.has(`held ${job}`)) this.#eventsAt.set(`held ${job}`, this.nowMs + 40);
  }

  #at(atMs: number, event: (decisions: Decisions) => void, id = `${(this.#ids += 1)}`): void {
    this.#events.set(id, event);
    this.#eventsAt.set(id, atMs);
  }

  #send(monitor: string, region: string, ask: Ask): void {
    this.jobs += 1;
    const { round, at, expiresInMs } = ask;
    if (this.#taken.has(round + region)) return;
    this.#taken.add(round + region);
    const costMs = 1_000 / (this.#options.capacity?.(region) ?? Infinity);
    const startAt = costMs === 0 ? at : Math.max(at, this.#freeAt.get(region) ?? at);
    if (startAt > at) {
      const queued = Math.floor((startAt - at) / costMs);
      // An agent starts four probes in a turn of its event loop.
      const loopDelayUs = Math.min(queued, 4) * costMs * 1_000;
      this.#selfChecks.set(round + region, { queued, loopDelayUs });
    }
    if (startAt >= at + expiresInMs) return;
    this.#freeAt.set(region, startAt + costMs);
    if (startAt <= this.nowMs) this.#probe(monitor, region, ask);
    else this.#at(Math.ceil(startAt), () => this.#probe(monitor, region, ask));
  }

  #probe(monitor: string, region: string, ask: Ask): void {
    const { round, hold, expiresInMs, isCrowded } = ask;
    const { nowMs } = this;
    const wanted = this.#options.redirects?.(nowMs) ?? 0;
    let [reply, redirects] = [this.#options.reply(monitor, nowMs), 0];
    for (; reply === 'up' && redirects < wanted; redirects += 1)
      reply = this.#options.reply(monitor, nowMs);
    if (reply === 'silent') return;
    this.requests.push({ monitor, atMs: nowMs, reply });
    const overdueAfterMs = hold?.overdueAfterMs;
    if (reply === 'hangs' && overdueAfterMs !== undefined) {
      this.#at(nowMs + overdueAfterMs, (decisions) =>
        noteOverdue(decisions, { monitor, round }, this.nowMs, this),
      );
    }
    const doneAt = nowMs + (reply === 'hangs' ? expiresInMs : 10 + (fnv1a(round + region) % 30));
    const beatAt = Math.ceil(doneAt / RESULT_BEAT_MS) * RESULT_BEAT_MS;
    const isHeld = reply === 'up' && hold !== undefined && overdueAfterMs !== undefined;
    const cast = reply === 'up' ? 'up' : reply === 'busy' && isCrowded ? 'abstain' : 'down';
    if (cast === 'down') this.failures.push({ monitor, atMs: nowMs });
    const vote = (decisions: Decisions) =>
      this.#vote(
        decisions,
        { monitor, region, round },
        cast,
        redirects,
        reply === 'busy' ? 503 : null,
      );
    if (isHeld)
      this.#at(
        Math.min(beatAt, Math.max(doneAt, ask.at + hold.forMs)),
        vote,
        `held ${round}${region}`,
      );
    else this.#at(doneAt, vote);
  }

  #vote(
    decisions: Decisions,
    { monitor, region, round }: Record<'monitor' | 'region' | 'round', string>,
    vote: 'up' | 'down' | 'abstain',
    redirects: number,
    status: number | null,
  ): void {
    const turnedAway = vote === 'abstain' && ({ turnedAway: 'rate_limited' } as const);
    const cast = { agent: region, region, vote, slow: false, tookMs: 20, ...turnedAway };
    const event = { type: 'vote', at: this.nowMs, round, ...cast } as const;
    const effects = decisions.apply(this.scheduler.get(monitor)!, event);
    const address = this.#options.addressOf?.(monitor) ?? '192.0.2.1';
    const { badAddress = address } = this.#options;
    const response = {
      status,
      address: status === 503 ? badAddress : address,
      addresses: [...new Set([address, badAddress])],
      redirects: Array.from({ length: redirects }),
    };
    const failure = turnedAway ? { class: 'rate_limited' } : null;
    const selfCheck = this.#selfChecks.get(round + region) ?? { queued: 0, loopDelayUs: 0 };
    const seen = { outcome: vote, failure, response, selfCheck, durationMs: 20 };
    const result = { v: 2, monitor, region, round, ...seen };
    const counted = effects.some(({ type }) => type === 'vote.counted');
    decisions.results.push({ result, counted } as never);
  }
}
