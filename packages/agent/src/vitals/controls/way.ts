/**
 * The control of one way: to the internet over IPv4 or IPv6, or into the local network.
 *
 * It asks the servers of other monitors first, and its canaries only if none of those answers. If nothing answers, the
 * way is at fault, provided that something with a say was asked:
 *
 *     another monitor's server    has a say, since it has answered before
 *     a canary that has answered  has a say
 *     an untried canary           stands for a way that has worked, if it fails as the target does
 *     a blocked canary            has none: it was silent while the way worked, and has never answered
 *
 * So a lost line is noticed with a single monitor, although no canary is asked while all is well.
 */
import { within } from '@trustmonitor/timeouts';
import type { CanaryTarget } from '../../config.ts';
import { Control, UNTESTED, awaitAnyAnswer, type Report } from './control.ts';
import { nameEndpoint, type AskEndpoint, type Symptom, type Unanswered } from './endpoints.ts';
import type { WayMemory } from './memory.ts';
import { Witnesses } from './witnesses.ts';

export interface WayOptions {
  readonly canaries: readonly CanaryTarget[];
  readonly isOnWay: (address: string) => boolean;
  readonly askEndpoint: AskEndpoint;
  readonly memory: WayMemory;
  readonly onLearnt: () => void;
}

export interface FailedProbe {
  readonly beganAt: number;
  /** The target's, which are no control of themselves. */
  readonly addresses: readonly string[];
  /** Null if the target answered. */
  readonly symptom: Symptom | null;
}

type WayMiss = Unanswered & ({ readonly address: string } | { readonly canary: string });

/** A timeout leaves its vote less than a second, so the canaries cannot wait until silent servers have timed out. */
const CANARIES_AFTER_MS = 300;
const EXPLORE_EVERY_MS = 3_600_000;

export class Way {
  readonly control = new Control<WayMiss>(() => this.#ask());
  readonly #options: WayOptions;
  readonly #servers: Witnesses<number>;
  /** Canaries that have never answered, and were silent when nobody knew whether the way worked. */
  readonly #undecided = new Set<CanaryTarget>();
  #exploredAt = -Infinity;

  constructor(options: WayOptions) {
    this.#options = options;
    this.#servers = new Witnesses(options.memory.servers, options.onLearnt);
  }

  /** `findPort` gives null for a server that may mind a bare connection. */
  noteUp(beganAt: number, address: string, findPort: () => number | null): void {
    this.#noteWorks();
    this.control.noteAnswer(beganAt);
    this.noteServer(address, findPort);
    const undecided = [...this.#undecided];
    this.#undecided.clear();
    for (const canary of undecided) void this.#askCanary(canary, true);
  }

  /** A server that can be asked, without a sign that the way works. */
  noteServer(address: string, findPort: () => number | null): void {
    this.#servers.noteAnswer(address, findPort);
  }

  async judge({ beganAt, addresses, symptom }: FailedProbe): Promise<Report> {
    const { hasWorked, canaries } = this.#options.memory;
    // Whatever a canary said, the target would be blamed.
    if (!hasWorked) return UNTESTED;
    for (const address of addresses) this.#servers.noteFailure(address);
    return this.control.judge(beganAt, (miss) => {
      if ('address' in miss) return !addresses.includes(miss.address);
      const standing = canaries[miss.canary];
      return standing === undefined ? isAlike(miss.symptom, symptom) : standing === 'answered';
    });
  }

  /** Null if one of them answers. */
  async testCanaries(): Promise<readonly Unanswered[] | null> {
    return this.control.test(performance.now(), () => this.#askCanaries());
  }

  /** Asks the canaries in the background whether a way works that no check has shown to. */
  explore(): void {
    const now = performance.now();
    if (this.#options.memory.hasWorked || now - this.#exploredAt < EXPLORE_EVERY_MS) return;
    this.#exploredAt = now;
    void this.testCanaries();
  }

  #noteWorks(): void {
    if (this.#options.memory.hasWorked) return;
    this.#options.memory.hasWorked = true;
    this.#options.onLearnt();
  }

  async #ask(): Promise<readonly WayMiss[] | null> {
    const { askEndpoint } = this.#options;
    const servers = awaitAnyAnswer(
      this.#servers.choose().map(async ([address, port]) => {
        const misses = await askEndpoint({ kind: 'tcp', host: address, port }, () => true);
        return misses?.map((miss): WayMiss => ({ ...miss, address })) ?? null;
      }),
    );
    if ((await within(CANARIES_AFTER_MS, servers, () => [])) === null) return null;
    return awaitAnyAnswer([servers, this.#askCanaries()]);
  }

  #askCanaries(): Promise<readonly WayMiss[] | null> {
    return awaitAnyAnswer(this.#options.canaries.map((one) => this.#askCanary(one, false)));
  }

  async #askCanary(target: CanaryTarget, isWayUp: boolean): Promise<readonly WayMiss[] | null> {
    const { askEndpoint, isOnWay, memory, onLearnt } = this.#options;
    const canary = nameEndpoint(target);
    const misses = await askEndpoint(target, isOnWay);
    const before = memory.canaries[canary];
    if (misses === null) this.#noteWorks();
    if (misses === null || (isWayUp && before === undefined && misses.length > 0)) {
      memory.canaries[canary] = misses === null ? 'answered' : 'blocked';
      if (memory.canaries[canary] !== before) onLearnt();
    } else if (!isWayUp && before !== 'answered' && misses.length > 0) this.#undecided.add(target);
    return misses?.map((miss) => ({ ...miss, canary })) ?? null;
  }
}

/**
 * Whether one fault of the way explains both. A router limits its ICMP errors, so it is silent towards some of those that
 * it refuses. A canary without a route is on another way than a target that has one.
 */
const isAlike = (canary: Symptom, target: Symptom | null): boolean =>
  canary === target || (target === 'silent' && canary === 'refused') || target === 'unrouted';
