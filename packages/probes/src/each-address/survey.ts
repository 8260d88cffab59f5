/**
 * `addresses: all`: runs the check against each address of its host, and of every host that it is redirected to.
 *
 * A branch is one run of the check, with one address pinned for each host. The first branch that meets a host takes its
 * first address, and starts a new branch for each of the others. That happens before the host has answered, because an
 * address that hangs would leave no time for the rest. A new branch starts at the monitor's URL, since a redirect may
 * hold a code that works only once.
 */
import { isIP } from 'node:net';
import type { CheckDefinition, Warning } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import { toFailure } from '../failure.ts';
import { ipFamilyOf } from '../net/connect.ts';
import { hostAndPort } from '../net/host-name.ts';
import type { Candidates } from '../net/race.ts';
import { resolveTarget } from '../net/resolve.ts';
import type { Attempt, Pins, ProbeContext, RunOne } from '../probe.ts';
import { MAX_WARNINGS, Run } from '../run.ts';
import { addPhases, boundsOf, timesWithin } from '../timing.ts';
import { combine, type Part } from './combine.ts';

/** A result has room for this many steps. */
const MAX_BRANCHES = 64;
/** For the slower of the A and AAAA answers, while the known addresses are checked. */
const BRIEF_WAIT_MS = 500;
/** A proxy may know names for which the agent's queries get no answer. */
const PROXIED_LOOKUP_MS = 1_000;

type Pinned = ReadonlyMap<string, string>;

export function checkEachAddress(
  check: CheckDefinition,
  context: ProbeContext,
  runOne: RunOne,
): Promise<Attempt> {
  return new Survey(check, context, runOne).run();
}

class Survey {
  readonly #check: CheckDefinition;
  readonly #context: ProbeContext;
  readonly #runOne: RunOne;
  readonly #isProxied: boolean;
  readonly #lookups: Run[] = [];
  /** By host. */
  readonly #firstAddresses = new Map<string, Promise<string>>();
  /** Branches, and waits for late addresses. Each may add more. */
  readonly #pending: Promise<unknown>[] = [];
  readonly #parts: Part[] = [];
  readonly #warnings: Warning[] = [];
  readonly #startedAt = performance.now();
  #branches = 0;
  #onConnected = (): void => undefined;
  /** Resolves when a branch has ended that reached its address. */
  readonly #connected = new Promise<void>((resolve) => (this.#onConnected = resolve));
  /** The lookup of the monitor's own host, which counts for every branch. */
  #resolve = { leastUs: 0, mostUs: 0 };

  constructor(check: CheckDefinition, context: ProbeContext, runOne: RunOne) {
    this.#check = check;
    this.#context = context;
    this.#runOne = runOne;
    this.#isProxied = 'http' in check && check.http.proxy !== undefined;
  }

  async run(): Promise<Attempt> {
    // The proxy may refuse addresses, or know others than the agent does.
    const byName = this.#isProxied ? this.#runOne(this.#check, this.#context) : null;
    const host = hostOf(this.#check);
    const lookup = this.#startLookup();
    try {
      const found = await resolveTarget(lookup, host, ipFamilyOf(this.#check));
      if (!this.#isProxied) {
        const { least, most } = lookup.bounds();
        this.#resolve = { leastUs: least.resolveUs ?? 0, mostUs: most.resolveUs ?? 0 };
      }
      this.#startBranch(new Map(), host, this.#spread(lookup, new Map(), host, found));
      for (const work of this.#pending) await work;
    } catch (error) {
      if (byName === null) return lookup.report(toFailure(error));
    } finally {
      for (const one of this.#lookups) one.close();
    }
    const named = (await byName)?.at(-1);
    if (named !== undefined && this.#prefers(named)) return noteProxysChoice(named);
    const warnings = [...this.#lookups.flatMap((one) => one.warnings), ...this.#warnings];
    return combine(this.#parts, { ...lookup.report(null), warnings });
  }

  /** The check by name counts if no address is up, unless only the addresses gave a verdict. */
  #prefers(named: Attempt): boolean {
    const outcomes = this.#parts.map(({ attempt }) => attempt.outcome);
    return !outcomes.includes('up') && !(named.outcome === 'abstain' && outcomes.includes('down'));
  }

  #startLookup(): Run {
    const { timeoutMs } = this.#check;
    const limitMs = this.#isProxied ? Math.min(PROXIED_LOOKUP_MS, timeoutMs / 10) : timeoutMs;
    const lookup = new Run(this.#context, Math.ceil(limitMs));
    this.#lookups.push(lookup);
    return lookup;
  }

  /** Starts a branch for each address but the first, which it returns. `before` are the pins that led to the host. */
  #spread(lookup: Run, before: Pinned, host: string, found: Candidates<string>): string {
    const [first = host, ...others] = found.known;
    for (const address of others) this.#startBranch(before, host, address);
    if (found.later !== null) this.#pending.push(this.#awaitLate(lookup, before, host, found));
    return first;
  }

  async #awaitLate(
    lookup: Run,
    before: Pinned,
    host: string,
    { known, later }: Candidates<string>,
  ): Promise<void> {
    if (later === null) return;
    const answer = { hasCome: false };
    const answered = later.then(() => (answer.hasCome = true));
    const halfMs = (): number => Math.max(0, lookup.remainingMs() / 2);
    await finishesWithin(Math.min(BRIEF_WAIT_MS, halfMs()), answered);
    // While no known address can be reached, the others may be all that users have.
    await finishesWithin(halfMs(), Promise.race([answered, this.#connected]));
    if (answer.hasCome) {
      for (const address of await later) this.#startBranch(before, host, address);
      return;
    }
    const [type, family] = isIP(known[0] ?? '') === 4 ? ['AAAA', 'IPv6'] : ['A', 'IPv4'];
    const unanswered = `the ${type} query for ${host} got no answer in time`;
    lookup.warn('address_unchecked', `${unanswered}, so no ${family} address was checked`);
  }

  #startBranch(before: Pinned, host: string, address: string): void {
    this.#branches += 1;
    if (this.#branches <= MAX_BRANCHES) {
      this.#pending.push(this.#runBranch(new Map(before).set(host, address)));
    } else if (this.#branches === MAX_BRANCHES + 1) {
      const detail = `only the first ${MAX_BRANCHES} addresses were checked`;
      this.#warnings.push({ code: 'address_unchecked', detail });
    }
  }

  async #runBranch(pinned: Map<string, string>): Promise<void> {
    const key = [...pinned.values()].join();
    let name = pinned.values().next().value ?? '';
    const pins: Pins = {
      key,
      find: (host) => pinned.get(host),
      choose: async (host) => {
        name = host;
        name = pinned.get(host) ?? (await this.#findFirstAddress(new Map(pinned), host));
        pinned.set(host, name);
      },
    };
    const beganAt = performance.now() - this.#resolve.leastUs / 1_000;
    const check = { ...this.#check, timeoutMs: this.#findTimeoutMs(beganAt) };
    const attempts = await this.#runOne(check, { ...this.#context, beganAt, pins });
    const attempt = attempts.at(-1);
    if (attempt === undefined) return;
    // A retry has its own clock, and needs no lookup.
    const { leastUs, mostUs } = attempts.length > 1 ? { leastUs: 0, mostUs: 0 } : this.#resolve;
    const { least, most } = boundsOf(attempt);
    const times = timesWithin({
      least: addPhases(least, { resolveUs: leastUs }),
      most: addPhases(most, { resolveUs: mostUs, totalUs: mostUs - leastUs }),
    });
    this.#parts.push({ name, attempt: { ...attempt, ...times } });
    if (attempt.failure?.class.startsWith('connect_') !== true) this.#onConnected();
  }

  /**
   * A branch that starts late has the rest of the job's time, or else an address that hangs would only ever abstain.
   * It does abstain if the job itself was late, or less than half of the timeout is left.
   */
  #findTimeoutMs(beganAt: number): number {
    const [{ timeoutMs }, { deadlineAt }] = [this.#check, this.#context];
    const leftMs = Math.floor(deadlineAt - beganAt);
    const isFair = deadlineAt - this.#startedAt >= timeoutMs && leftMs >= timeoutMs / 2;
    return isFair ? Math.min(timeoutMs, leftMs) : timeoutMs;
  }

  #findFirstAddress(before: Pinned, host: string): Promise<string> {
    const known = this.#firstAddresses.get(host);
    if (known !== undefined) return known;
    const lookup = this.#startLookup();
    const first = resolveTarget(lookup, host, ipFamilyOf(this.#check)).then((found) =>
      this.#spread(lookup, before, host, found),
    );
    this.#firstAddresses.set(host, first);
    // A retry asks again.
    first.catch(() => this.#firstAddresses.delete(host));
    return first;
  }
}

function noteProxysChoice(attempt: Attempt): Attempt {
  if (attempt.outcome !== 'up') return attempt;
  const detail = 'the proxy chose the address, since it reaches none that this agent knows';
  const warnings = [
    ...attempt.warnings.slice(0, MAX_WARNINGS - 1),
    { code: 'address_unchecked', detail },
  ];
  return { ...attempt, warnings };
}

function hostOf(check: CheckDefinition): string {
  if ('host' in check) return check.host;
  return 'url' in check ? hostAndPort(new URL(check.url)).host : '';
}
