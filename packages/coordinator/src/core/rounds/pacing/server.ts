/**
 * When the rounds of one server's monitors may open.
 *
 *     it has no limit, and there is no ceiling   only extra rounds wait
 *     it has either (`limit.ts`)                 every round waits for its requests at that rate
 *     several fail, and none passes              the rounds that may page do not wait for its limit
 *
 * Test runs get half of its rate at most, and make the rounds that follow them crowded.
 *
 * A round that must come alone waits for a silence: a second for each of its requests, and one more. A limit of one
 * request a second then has room for it. Once several have failed in spite of that, sites are failing here, and the
 * silence is only what the server is known to need.
 */
import { LONGEST_LEAD_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { Failures } from './failures.ts';
import { ExtraGate, Spacing, type Demand } from './gate.ts';
import { GENTLE_PER_SECOND, readRate, slowDown, tryMore, undoSteps, type Limit } from './limit.ts';

const SILENCE_EACH_MS = 1_000;
/** Neither a silence nor the requests within open rounds hold a queue up for longer. */
const LONGEST_HOLD_MS = 10_000;
/** The extra rounds of a server with many monitors all start within this time. */
const EXTRA_WITHIN_SECONDS = 30;

/** What all servers of a pacer share. Rates are in requests a second, from all coordinators together. */
export interface Surroundings {
  /** By server. A limit outlives the edit of a server's last monitor. */
  readonly limits: Map<string, Limit>;
  /** Infinity if none is set. */
  readonly ceiling: number;
  /** This coordinator's part of all monitors, and so of every rate. */
  readonly share: () => number;
  /** Asks the other coordinators to send nothing to this server. */
  readonly askForSilence: (server: string, forMs: number) => void;
}

export function findExtraRate({ ceiling, share }: Surroundings, monitors: number): number {
  const least = ceiling === Infinity ? GENTLE_PER_SECOND : ceiling * share();
  return Math.max(least, monitors / EXTRA_WITHIN_SECONDS);
}

/** Stands in for the servers of all names that have not been resolved since the start, which may be any. */
export class UnknownServer extends ExtraGate {
  /** Checks a second of its monitors. */
  need = 0;
  sentAtMs = -Infinity;
  /** While a round waits to come alone at any server. */
  silentUntilMs = -Infinity;

  override opensAt(demand: Demand, ahead: number, nowMs: number): number {
    this.silentUntilMs = Math.min(this.silentUntilMs, nowMs + LONGEST_HOLD_MS);
    return Math.max(this.silentUntilMs, super.opensAt(demand, ahead, nowMs));
  }

  override noteOpened(demand: Demand, nowMs: number): void {
    super.noteOpened(demand, nowMs);
    this.sentAtMs = nowMs;
  }
}

export class Server extends ExtraGate {
  monitors = 0;
  /** Requests a second that the schedule of its monitors needs while they are up. */
  need = 0;
  /** Of any one check. A monitor that has not passed yet may need as many. */
  mostRequests = 1;
  /** Refusals before this are explained. */
  explainedAtMs = -Infinity;
  readonly failures = new Failures();
  #doubtedAtMs = -Infinity;
  /** Until when this coordinator has asked for silence, and others have: any, and those that go before it. */
  #asked: { own: number; any: number; senior: number } | null = null;
  readonly #around: Surroundings;
  readonly #unknown: UnknownServer;
  readonly #rate = new Spacing();
  readonly #silence = new Spacing();
  #testedAtMs = -Infinity;
  /** The round that has come alone, while its answer is awaited. */
  #alone: { readonly id: string; readonly untilMs: number } | null = null;
  /** See `Refusal`. */
  #run: number | null = null;

  constructor(key: string, around: Surroundings, unknown: UnknownServer) {
    super(key, () => findExtraRate(around, this.monitors));
    this.#around = around;
    this.#unknown = unknown;
  }

  get #isDown(): boolean {
    return this.failures.isDown(this.monitors);
  }

  /** Whether it has just come back or refused us. The 503 of a monitor that is down may then be the limit's. */
  isInDoubt(nowMs: number): boolean {
    return Math.abs(nowMs - this.#doubtedAtMs) < MINUTE_MS;
  }

  /** This coordinator's part of its limit, in requests a second; Infinity if it has none. */
  readLimit(nowMs: number): number {
    const { limits, share } = this.#around;
    const limit = limits.get(this.key);
    return limit === undefined ? Infinity : readRate(limit, this.need / share(), nowMs) * share();
  }

  /** The same under the ceiling. A lone monitor has nothing to be spaced from. */
  readRate(nowMs: number, mayPage = false): number {
    if (this.monitors < 2) return Infinity;
    const { ceiling, share } = this.#around;
    return Math.min(
      ceiling * share(),
      mayPage && this.failures.mayBeDown ? Infinity : this.readLimit(nowMs),
    );
  }

  /** Whether the server's limit could refuse these requests because of our earlier ones. */
  isCrowded(requests: number, nowMs: number): boolean {
    // Other coordinators may have sent some just now.
    const lastMs = this.#around.share() < 1 ? nowMs : this.#silence.lastMs;
    const ownMs = Math.max(this.monitors > 1 ? lastMs : -Infinity, this.#testedAtMs);
    return !this.#isDown && nowMs - Math.max(ownMs, this.#unknown.sentAtMs) < silenceMs(requests);
  }

  /**
   * Whether a round may be admitted before its time. Others can then still come between, so it must be crowded
   * already, or have the server to itself. Another coordinator could not get its silence in time.
   */
  mayBook(requests: number, atMs: number): boolean {
    const { ceiling, share } = this.#around;
    const heldUntilMs = Math.max(this.#alone?.untilMs ?? -Infinity, this.#asked?.any ?? -Infinity);
    if (ceiling < Infinity || this.#hasRefused || this.first !== undefined) return false;
    if (heldUntilMs > atMs || this.failures.awaitsPass) return false;
    return this.monitors === 1 || (share() >= 1 && this.isCrowded(requests, atMs));
  }

  hasRefusedOther(id: string): boolean {
    return (this.#around.limits.get(this.key)?.refused ?? id) !== id;
  }

  needsSilence({ isAlone }: Demand, nowMs: number): boolean {
    return isAlone && !this.failures.hasFailedAlone(nowMs) && !this.#isDown;
  }

  override opensAt(demand: Demand, ahead: number, nowMs: number): number {
    this.#followClock(nowMs);
    const answeredAtMs = this.#alone?.untilMs ?? -Infinity;
    const { any = -Infinity, senior = -Infinity } = this.#asked ?? {};
    if (this.needsSilence(demand, nowMs)) {
      const sentAtMs = ahead > 0 ? nowMs : Math.max(this.#silence.lastMs, this.#unknown.sentAtMs);
      return Math.max(answeredAtMs, Math.max(sentAtMs, senior) + silenceMs(demand.requests));
    }
    const heldUntilMs = Math.max(answeredAtMs, any);
    const pace = this.#findPace(demand, nowMs);
    if (pace === null)
      return Math.max(heldUntilMs, this.monitors > 1 ? super.opensAt(demand, ahead, nowMs) : nowMs);
    const { spacing, eachMs } = pace;
    return Math.max(heldUntilMs, spacing.freeAt(demand.requests * eachMs, ahead * eachMs, nowMs));
  }

  override noteOpened(demand: Demand, nowMs: number): void {
    const { id, requests } = demand;
    const pace = this.#findPace(demand, nowMs);
    if (pace === null) super.noteOpened(demand, nowMs);
    else pace.spacing.take(requests * pace.eachMs, nowMs);
    if (pace?.spacing !== this.#silence) this.#noteSent(nowMs);
    if (demand.isAlone && !this.#isDown) this.#rate.lastMs = Math.max(this.#rate.lastMs, nowMs);
    if (!this.needsSilence(demand, nowMs)) return;
    this.#noteSent(nowMs);
    this.#alone = { id, untilMs: nowMs + silenceMs(requests) };
  }

  /** A round waits to come alone at this time. Names that are not resolved, and other coordinators, must not come between. */
  beginSilence(opensAtMs: number, nowMs: number): void {
    const untilMs = opensAtMs + SILENCE_EACH_MS;
    const asked = this.#holdUnknown(untilMs);
    if (untilMs < asked.own + SILENCE_EACH_MS / 2 || this.#around.share() >= 1) return;
    asked.own = untilMs;
    this.#around.askForSilence(this.key, untilMs - nowMs);
  }

  /** Another coordinator has asked for it. If both wait to come alone, the senior one goes first. */
  keepSilent(untilMs: number, isSenior: boolean): void {
    const asked = this.#holdUnknown(untilMs);
    asked.any = Math.max(asked.any, untilMs);
    if (isSenior) asked.senior = Math.max(asked.senior, untilMs);
  }

  #holdUnknown(untilMs: number) {
    this.#unknown.silentUntilMs = Math.max(this.#unknown.silentUntilMs, untilMs);
    return (this.#asked ??= { own: -Infinity, any: -Infinity, senior: -Infinity });
  }

  /** Requests that an open round has added. They never wait, so the next round does. */
  noteAdded(requests: number, nowMs: number, mayPage = false): void {
    const costMs = (requests * 1_000) / this.readRate(nowMs, mayPage);
    if (costMs > 0) this.#rate.lastMs = Math.max(this.#rate.lastMs, nowMs) + costMs;
    if (this.#hasRefused || !this.failures.hasFailedAlone(nowMs)) this.#noteSent(nowMs);
  }

  /** Whether a test run may send these requests now. One that `isOverdue` goes before the rounds that wait. */
  admitTest(requests: number, isOverdue: boolean, nowMs: number): boolean {
    this.#followClock(nowMs);
    const costMs = (requests * 1_000) / Math.min(this.readLimit(nowMs), this.readRate(nowMs));
    const opensAtMs = Math.max(
      this.#alone?.untilMs ?? -Infinity,
      this.#asked?.any ?? -Infinity,
      this.#testedAtMs + 2 * costMs,
      isOverdue || costMs === 0 ? -Infinity : this.#rate.lastMs + costMs,
    );
    if (opensAtMs > nowMs || (costMs > 0 && this.first !== undefined && !isOverdue)) return false;
    if (costMs > 0) this.#rate.lastMs = Math.max(this.#rate.lastMs + costMs, nowMs);
    this.#testedAtMs = nowMs;
    this.#noteSent(nowMs);
    return true;
  }

  noteWait(nowMs: number): void {
    const limit = this.#around.limits.get(this.key);
    if (limit !== undefined && this.readLimit(nowMs) <= this.readRate(nowMs))
      this.#around.limits.set(this.key, tryMore(limit, nowMs));
  }

  noteAnswer(id: string): void {
    if (this.#alone?.id === id) this.#alone = null;
  }

  notePass(openedAtMs: number): void {
    const wasDown = this.#isDown;
    const hasEnded = this.failures.notePass(openedAtMs);
    if (wasDown && hasEnded) this.#doubtedAtMs = openedAtMs;
    if (this.#run !== null) this.#run += 1;
  }

  noteDown(): void {
    this.#run = null;
  }

  /** A crowded round was refused. */
  noteRefusal(openedAtMs: number, nowMs: number): { openedAtMs: number; wasAtRate: boolean } {
    // A busy agent may have sent it much later than its round opened.
    this.noteAdded(0, nowMs);
    const wasAtRate = openedAtMs - this.#unknown.sentAtMs > silenceMs(this.mostRequests);
    return { openedAtMs, wasAtRate };
  }

  /** A check that was refused has passed. */
  explainRefusals(monitor: string, wasAtRate: boolean, nowMs: number): void {
    const { limits, ceiling, share } = this.#around;
    if (!this.failures.mayHaveRecovered(nowMs) && !this.failures.isErratic(nowMs)) {
      const refusal = { monitor, wasAtRate, run: this.#run };
      const rates = { need: this.need / share(), ceiling };
      limits.set(this.key, slowDown(limits.get(this.key), refusal, rates, nowMs));
    }
    this.failures.notePassedAlone();
    this.#run = 0;
    this.explainedAtMs = nowMs;
    this.#doubtedAtMs = nowMs;
  }

  /** A check that got 503 although it had the server to itself has passed again. */
  noteBlip(monitor: string, failedAtMs: number, nowMs: number): void {
    this.failures.noteBlip(monitor, failedAtMs, nowMs);
    const limit = this.#around.limits.get(this.key);
    if (limit !== undefined && this.failures.isErratic(nowMs))
      this.#around.limits.set(this.key, undoSteps(limit, nowMs));
  }

  /** A round may have been admitted for a later time. */
  #noteSent(atMs: number): void {
    this.#silence.lastMs = Math.max(this.#silence.lastMs, atMs);
  }

  get #hasRefused(): boolean {
    return this.#around.limits.has(this.key);
  }

  /** Null if no rate applies to the round. */
  #findPace(
    { isAlone, mayPage }: Demand,
    nowMs: number,
  ): { spacing: Spacing; eachMs: number } | null {
    if (!isAlone || this.#isDown) {
      const eachMs = 1_000 / this.readRate(nowMs, mayPage);
      return eachMs === 0 ? null : { spacing: this.#rate, eachMs };
    }
    // A server that has never refused its uneven schedule takes twice as much evenly.
    const borneMs = Math.min(SILENCE_EACH_MS, 1_000 / (this.need * (this.#hasRefused ? 1 : 2)));
    return { spacing: this.#silence, eachMs: Math.max(borneMs, 1_000 / this.readRate(nowMs)) };
  }

  /** The clock may have been set back. */
  #followClock(nowMs: number): void {
    this.#rate.lastMs = Math.min(this.#rate.lastMs, nowMs + LONGEST_HOLD_MS);
    this.#silence.lastMs = Math.min(this.#silence.lastMs, nowMs + LONGEST_LEAD_MS);
    this.#testedAtMs = Math.min(this.#testedAtMs, nowMs);
    this.#unknown.sentAtMs = Math.min(this.#unknown.sentAtMs, nowMs);
    this.explainedAtMs = Math.min(this.explainedAtMs, nowMs);
    this.failures.followClock(nowMs);
    if (this.#asked !== null && Math.max(this.#asked.own, this.#asked.any) > nowMs + MINUTE_MS)
      this.#asked = null;
    if (this.#alone !== null && this.#alone.untilMs > nowMs + LONGEST_HOLD_MS) this.#alone = null;
  }
}

const silenceMs = (requests: number): number =>
  Math.min((requests + 1) * SILENCE_EACH_MS, LONGEST_HOLD_MS);
