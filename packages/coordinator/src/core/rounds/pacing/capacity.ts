/**
 * Slows the routine rounds of regions whose agents cannot keep up. Without that, their jobs expire, and each undecided
 * round costs more jobs, batches and rows than the check would have.
 *
 *     unlimited -- every region is overloaded, in two samples in a row --> limited   below the rate that they achieved
 *     limited   -- every region is overloaded ---------------------------> limited   lower
 *     limited   -- one is not -------------------------------------------> limited   higher, by a step that grows while none is
 *     limited   -- no round waits, and half the rate is unused ----------> unlimited
 *
 * A sample judges only the rounds that opened since the last overload, so one stall counts once. Rounds that confirm a
 * change or were requested never wait here. While it is limited, a late round does not ask early (`advance-monitor.ts`).
 */
import {
  CPU_SHORTAGE,
  MINUTE_MS,
  uuid7Time,
  type Member,
  type Result,
  type Shortage,
} from '@trustmonitor/protocol';
import { Gate, Spacing, type Demand } from './gate.ts';

/** At least this long and this many votes. Held votes arrive every five seconds. */
const SAMPLE = { ms: 4_000, votes: 10 };
/** Of a region's votes. */
const OVERLOADED_SHARE = 1 / 3;
const OVERLOADED = { queued: 8, loopDelayMs: 250, shareOfProbe: 0.1 };
const DECREASE = 0.7;
/** Times the number of good samples in a row. The rate is then back after five, and ten times as high after thirteen. */
const INCREASE = 0.03;
/** Fewer checks cost less than the idle processes do. */
const LEAST_PER_SECOND = 5;
/** A shorter wait is not worth a notice. */
const LATE_MS = 5_000;

/** A probe that hangs sees every stall of its ten seconds, so a stall must also be a good part of it. */
function showsOverload({ selfCheck: { queued, loopDelayUs }, durationMs }: Result): boolean {
  const limitMs = Math.max(OVERLOADED.loopDelayMs, durationMs * OVERLOADED.shareOfProbe);
  return queued >= OVERLOADED.queued || loopDelayUs >= limitMs * 1_000;
}

/** Of one set of regions. Its key, such as `in eu, us`, is no server's. */
export class Capacity extends Gate {
  readonly #spacing = new Spacing();
  #perSecond = Infinity;
  /** The sample: its start, the probes that were made, and the votes that it judges by region. */
  #sinceMs = Infinity;
  #probes = 0;
  readonly #votes = new Map<string, { all: number; overloaded: number }>();
  #overloadedAtMs = -Infinity;
  /** In a row. */
  #goodSamples = 1;
  #lateAtMs = -Infinity;

  get isLimited(): boolean {
    return this.#perSecond < Infinity;
  }

  opensAt({ requests }: Demand, ahead: number, nowMs: number): number {
    const eachMs = 1_000 / this.#perSecond;
    // The clock may have been set back.
    this.#spacing.lastMs = Math.min(this.#spacing.lastMs, nowMs);
    return this.#spacing.freeAt(requests * eachMs, ahead * eachMs, nowMs);
  }

  noteOpened({ requests, dueAtMs }: Demand, nowMs: number): void {
    this.#spacing.take((requests * 1_000) / this.#perSecond, nowMs);
    if (nowMs - dueAtMs >= LATE_MS) this.#lateAtMs = nowMs;
  }

  noteVote(vote: Result): void {
    if (vote.outcome !== 'abstain') this.#probes += 1;
    if (uuid7Time(vote.round) < this.#overloadedAtMs) return;
    const votes = this.#votes.getOrInsertComputed(vote.region, () => ({ all: 0, overloaded: 0 }));
    votes.all += 1;
    if (showsOverload(vote)) votes.overloaded += 1;
  }

  /** Sets the rate, if the sample is complete. */
  adjust(nowMs: number): void {
    this.#sinceMs = Math.min(this.#sinceMs, nowMs);
    this.#overloadedAtMs = Math.min(this.#overloadedAtMs, nowMs);
    if (nowMs - this.#sinceMs < SAMPLE.ms) return;
    const regions = [...this.#votes.values()];
    if (regions.reduce((sum, { all }) => sum + all, 0) < SAMPLE.votes) return;
    const achieved = (this.#probes * 1_000) / (nowMs - this.#sinceMs);
    const behind = regions.filter(({ all, overloaded }) => overloaded >= all * OVERLOADED_SHARE);
    if (behind.length === regions.length) this.#slowDown(achieved, nowMs);
    else this.#speedUp(achieved, behind.length > 0);
    [this.#sinceMs, this.#probes] = [nowMs, 0];
    this.#votes.clear();
  }

  /** Present while rounds have waited within the last minute. */
  findShortage(nowMs: number): Shortage | null {
    if (Math.abs(nowMs - this.#lateAtMs) >= MINUTE_MS) return null;
    const detail =
      `checks are late, because the agents ${this.key.slice(0, 150)} cannot keep up. ` +
      'Give them more CPU, add agents, or use longer intervals';
    return { kind: CPU_SHORTAGE, detail };
  }

  #slowDown(achieved: number, nowMs: number): void {
    const borne = Math.min(this.#perSecond, achieved);
    if (this.isLimited || this.#goodSamples === 0)
      this.#perSecond = Math.max(LEAST_PER_SECOND, borne * DECREASE);
    this.#goodSamples = 0;
    this.#overloadedAtMs = nowMs;
  }

  #speedUp(achieved: number, isAnyBehind: boolean): void {
    this.#goodSamples = isAnyBehind ? 1 : this.#goodSamples + 1;
    const isAmple = this.first === undefined && this.#perSecond > 2 * achieved;
    this.#perSecond *= isAmple ? Infinity : 1 + INCREASE * this.#goodSamples;
  }
}

/** One for each set of regions that monitors have, so that an overloaded private region slows only its own. */
export class Capacities {
  readonly #all = new Map<string, Capacity>();

  of(members: readonly Member[]): Capacity {
    const names = members.map(({ region }) => region).join(', ');
    return this.#all.getOrInsertComputed(`in ${names}`, (key) => new Capacity(key));
  }

  get(key: string): Capacity | undefined {
    return this.#all.get(key);
  }

  adjust(nowMs: number): void {
    for (const one of this.#all.values()) one.adjust(nowMs);
  }

  /** Why checks are late, if they are. */
  findShortage(nowMs: number): Shortage | null {
    const all = this.#all.values().map((one) => one.findShortage(nowMs));
    return all.find((one) => one !== null) ?? null;
  }
}
