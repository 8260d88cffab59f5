/**
 * The control of the agent's resolver. A lookup that failed is the resolver's fault in these cases:
 *
 *     REFUSED      another name is refused too, or no other can tell. A rate limit lets some names pass.
 *     other error  a name that no cache can hold fails too. Where that was never answered: other monitors' names do.
 *     NXDOMAIN     a name that belongs to no monitor is gone too. All monitors may share a domain that has expired.
 *
 * Every question goes to the agent's own resolver.
 */
import { randomBytes } from 'node:crypto';
import {
  isPublicName,
  tryResolver,
  type LookupOutcome,
  type ResolverQuestion,
  type ResolverWatch,
} from '@trustmonitor/probes';
import { Control, UNTESTED, awaitAnyAnswer, inTime, type Miss, type Report } from './control.ts';
import type { ResolverMemory } from './memory.ts';
import { Witnesses } from './witnesses.ts';

export interface FailedLookup {
  readonly beganAt: number;
  /** The names that the check may have looked up. */
  readonly hosts: readonly string[];
  /** `unseen`: the check hides whether a lookup failed. */
  readonly kind: 'absent' | 'error' | 'unseen';
  readonly isLocal: boolean;
}

export interface ResolverOptions {
  /** The host names among the canaries. */
  readonly canaries: readonly string[];
  readonly memory: ResolverMemory;
  readonly onLearnt: () => void;
  /** Replace the system's. */
  readonly servers?: readonly string[] | undefined;
}

interface LookupMiss extends Miss {
  readonly name: string;
  readonly outcome: LookupOutcome;
}

/** Its zone does not let resolvers infer that a name is missing (NSEC3 opt-out, RFC 8198 section 5.2). */
const ZONE = 'com.';
const MADE_UP = `*.${ZONE}`;
const ROOT = '.';
const NAMES_ASKED = 2;
/** A name that is not looked up for this long may no longer be monitored. */
const REFUSAL_KEPT_MS = 300_000;
const RETEST_AFTER_ANSWER_MS = 1_000;

export class ResolverControl implements ResolverWatch {
  readonly #options: ResolverOptions;
  readonly #cached = new Control<LookupMiss>(() => this.#askKnownNames());
  readonly #uncached = new Control<LookupMiss>(() => this.#askMadeUpName());
  readonly #names: Witnesses<'A' | 'AAAA'>;
  /** The names whose last lookup was refused, and when. */
  readonly #refused = new Map<string, number>();
  #refusal: string | null = null;
  #hasAskedZone = false;

  constructor(options: ResolverOptions) {
    this.#options = options;
    this.#names = new Witnesses(options.memory.names, options.onLearnt);
  }

  get fault(): string | null {
    return this.#refusal ?? this.#uncached.fault ?? this.#cached.fault;
  }

  get isFailing(): boolean {
    return this.fault !== null;
  }

  get latest(): Report {
    return this.#cached.latest;
  }

  note(name: string, outcome: LookupOutcome, beganAt: number, type: 'A' | 'AAAA' | null): void {
    if (outcome === 'refused') this.#refused.set(name, performance.now());
    else if (this.#refused.delete(name) && this.#refused.size === 0) this.#refusal = null;
    if (outcome === 'found') this.#noteFound(name, beganAt, type);
    else this.#names.noteFailure(name);
  }

  #noteFound(name: string, beganAt: number, type: 'A' | 'AAAA' | null): void {
    this.#names.noteAnswer(name, () => type);
    this.#cached.noteAnswer(beganAt);
    // The answer may have come from the cache.
    this.#uncached.retest(RETEST_AFTER_ANSWER_MS);
    if (this.#hasAskedZone || !isPublicName(name)) return;
    this.#hasAskedZone = true;
    // While the resolver works, so that both have a say when it stops.
    if (!this.#hasAnswered(MADE_UP)) void this.#askMadeUpName();
    if (!this.#hasAnswered(ZONE)) void this.#askNeutral({ name: ZONE, type: 'NS' });
  }

  /** Gives the canaries' names their say. */
  async testCanaries(): Promise<void> {
    if (this.#options.canaries.length > 0) await this.#cached.test();
  }

  retest(): void {
    this.#cached.retest();
    this.#uncached.retest();
    const now = performance.now();
    for (const [name, at] of this.#refused)
      if (now - at > REFUSAL_KEPT_MS) this.#refused.delete(name);
    if (this.#refused.size === 0) this.#refusal = null;
  }

  async judge(lookup: FailedLookup): Promise<Report> {
    const { beganAt, hosts } = lookup;
    const refused = hosts.find((host) => (this.#refused.get(host) ?? -Infinity) >= beganAt);
    if (refused === undefined || Object.keys(this.#options.memory.names).length === 0)
      return this.#askControls(lookup);
    const report = this.#refused.size > 1 ? UNTESTED : await this.#askControls(lookup);
    if (report.state !== 'untested') return report;
    this.#refusal = `the name server answered REFUSED about ${refused}`;
    return { state: 'failed', detail: this.#refusal };
  }

  async #askControls(lookup: FailedLookup): Promise<Report> {
    if (lookup.kind === 'absent' || !this.#hasAnswered(MADE_UP))
      return this.#judgeByKnownNames(lookup);
    const uncached = await this.#uncached.judge(lookup.beganAt, () => true);
    if (uncached.state === 'ok' || !lookup.isLocal) return uncached;
    // Local names resolve without the internet.
    const known = await this.#judgeByKnownNames(lookup);
    return known.state === 'untested' ? uncached : known;
  }

  async #judgeByKnownNames({ beganAt, hosts, kind }: FailedLookup): Promise<Report> {
    const hasControl = this.#options.memory.answered.length + this.#names.choose().length > 0;
    if (!hasControl && kind !== 'error') return UNTESTED;
    return this.#cached.judge(beganAt, ({ name, outcome }) => {
      if (name === ROOT) return outcome === 'silent' && kind === 'error';
      if (this.#hasAnswered(name)) return true;
      const isOtherMonitor =
        Object.hasOwn(this.#options.memory.names, name) && !hosts.includes(name);
      return isOtherMonitor && kind !== 'absent' && outcome !== 'absent';
    });
  }

  #askKnownNames(): Promise<readonly LookupMiss[] | null> {
    const neutral: ResolverQuestion[] = [
      ...this.#options.canaries.map((name) => ({ name, type: 'A' as const })),
      ...(this.#hasAnswered(ZONE) ? [{ name: ZONE, type: 'NS' as const }] : []),
    ];
    const asked = [
      ...this.#names.choose(NAMES_ASKED).map(([name, type]) => this.#ask({ name, type })),
      ...neutral.map((question) => this.#askNeutral(question)),
    ];
    // Every resolver responds to a question about the root, if only with an error.
    if (this.#options.memory.answered.length === 0)
      asked.push(this.#ask({ name: ROOT, type: 'NS' }));
    return awaitAnyAnswer(asked);
  }

  async #askMadeUpName(): Promise<readonly LookupMiss[] | null> {
    const name = `trustmonitor-${randomBytes(8).toString('hex')}.${ZONE}`;
    const [miss] = (await this.#ask({ name, type: 'A' })) ?? [];
    if (miss !== undefined && miss.outcome !== 'absent')
      return [
        {
          ...miss,
          detail: miss.detail.replace(name.slice(0, -1), 'a name that is not in its cache'),
        },
      ];
    this.#remember(MADE_UP);
    return null;
  }

  async #askNeutral(question: ResolverQuestion): Promise<readonly LookupMiss[] | null> {
    const misses = await this.#ask(question);
    if (misses === null) this.#remember(question.name);
    return misses;
  }

  async #ask(question: ResolverQuestion): Promise<readonly LookupMiss[] | null> {
    const found = await inTime((signal) => tryResolver(question, signal, this.#options.servers));
    if (found === null) return [];
    return found.outcome === 'found' ? null : [{ ...found, name: question.name }];
  }

  #hasAnswered(name: string): boolean {
    return this.#options.memory.answered.includes(name);
  }

  #remember(name: string): void {
    if (this.#hasAnswered(name)) return;
    this.#options.memory.answered.push(name);
    this.#options.onLearnt();
  }
}
