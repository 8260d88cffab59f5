/**
 * Runs a check once from several regions, and stores none of its results. The quorum counts all members: a silent
 * region abstains. Regions outside the network of a private target leave it, as in rounds.
 */
import { onCapture, sendJob, type Bus } from '@trustmonitor/bus';
import { checkDigest, isFresh } from '@trustmonitor/evidence';
import {
  fnv1a,
  formatTimestamp,
  ONE_OFF,
  parseTimestamp,
  requiredVotes,
  RESULT_FORMAT,
  SHARD_COUNT,
  targetOf,
  TrustMonitorError,
  writeJobValues,
  type Capture,
  type CheckEvent,
  type Job,
  type Member,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import { decideRound, regionsOutside, requiredOf, type CountedVote } from '@trustmonitor/quorum';
import { readVote } from '../../core/votes/read-vote.ts';
import type { PreparedMonitor } from '../monitors/monitor-secrets.ts';
import type { Pacer } from '../../core/rounds/pacing/pacer.ts';
import type { TestRunInbox } from './inbox.ts';
import type { TestRunQueue } from './queue.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';

/** How long a finished job may take to come back, as in rounds. */
const SETTLE_MS = 1_000;

interface CheckDeps {
  readonly bus: Bus;
  readonly roster: Pick<AgentRoster, 'chooseAgent'>;
  readonly loop: { readonly monitors: { readonly pacer: Pick<Pacer, 'noteTested'> } };
  readonly testRunInbox: TestRunInbox;
  readonly keyRings: KeyRings;
  readonly clock: Clock;
}

export const brokerUnreachable = () =>
  new TrustMonitorError(
    'nats.unavailable',
    'the broker is unreachable: no agent can run the check',
  );

export interface OneOffCheck extends PreparedMonitor {
  readonly id: Uuid7;
  readonly members: readonly Member[];
  /** The members that get a job; the others abstain. */
  readonly asked: readonly Member[];
  readonly listsFields?: boolean;
}

/** Call before the run: a check that leaves no trace must not start. */
export function auditCheck(
  db: Queryable,
  { id, definition }: OneOffCheck,
  secretsOf: string | undefined,
  actor: Actor,
): Promise<void> {
  const kept = secretsOf === undefined ? {} : { secretsOf };
  const detail = { target: targetOf(definition.check), ...kept };
  return insertAudit(db, { actor, action: 'check.run', subject: id, detail });
}

export class CheckRun {
  readonly #check: OneOffCheck;
  readonly #deps: CheckDeps;
  readonly #emit: (event: CheckEvent) => void;
  readonly #digest: string;
  readonly #seenAttempts = new Set<string>();
  readonly #votes = new Map<string, CountedVote>();
  readonly #startedAt: number;
  /** By agent. */
  readonly #screenshots = new Map<string, string>();
  readonly #finished: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(check: OneOffCheck, deps: CheckDeps, emit: (event: CheckEvent) => void) {
    this.#check = check;
    this.#deps = deps;
    this.#emit = emit;
    this.#digest = checkDigest(check.definition.check);
    this.#startedAt = deps.clock();
  }

  /** Resolves when every region has voted, the timeout expires, or `signal` aborts. */
  async run(queue: TestRunQueue, signal: AbortSignal): Promise<void> {
    const { bus, roster, testRunInbox } = this.#deps;
    const { id, asked, definition } = this.#check;
    signal.addEventListener('abort', () => this.#finished.resolve());
    this.#emit(this.#started());
    using browser = await queue.holdBrowser(definition.check);
    using _results = testRunInbox.listen(id, (result) => this.#take(result));
    using _screenshots = browser && this.#collectScreenshots();
    for await (const { region } of queue.pace(definition.check, asked, signal)) {
      const job = this.#createJob(region);
      if (!sendJob(bus, job, roster.chooseAgent(job))) throw brokerUnreachable();
    }
    using _timer = setTimeout(this.#finished.resolve, definition.check.timeoutMs + SETTLE_MS);
    if (!signal.aborted && !this.#isComplete) await this.#finished.promise;
    this.#close();
  }

  /** An agent sends its screenshot before its vote. The intake of screenshots answers it. */
  #collectScreenshots(): Disposable {
    const take = (agent: string, { round, screenshot }: Capture): Promise<boolean> => {
      if (round === this.#check.id && screenshot !== null) this.#screenshots.set(agent, screenshot);
      return Promise.resolve(false);
    };
    const captures = onCapture(this.#deps.bus, take, () => undefined);
    return { [Symbol.dispose]: () => captures.unsubscribe() };
  }

  get #isComplete(): boolean {
    return this.#votes.size === this.#check.asked.length;
  }

  get #required(): number {
    const { members, definition } = this.#check;
    return requiredVotes(definition.policy.quorum, new Set(members.map(({ group }) => group)).size);
  }

  #started(): CheckEvent {
    const { id, definition, members } = this.#check;
    return {
      type: 'check.started',
      id,
      at: formatTimestamp(this.#startedAt),
      target: targetOf(definition.check),
      members: [...members],
      required: this.#required,
      timeoutMs: definition.check.timeoutMs,
    };
  }

  #createJob(region: string): Job {
    const { id, definition, secrets, listsFields } = this.#check;
    const { warn, lenient } = definition;
    return {
      v: 1,
      network: this.#deps.keyRings.ring.network,
      round: id,
      monitor: ONE_OFF,
      region,
      shard: fnv1a(id) % SHARD_COUNT,
      phase: 'verify',
      // In a busy agent, the checks that confirm an outage go first.
      routine: true,
      unrecorded: true,
      issuedAt: formatTimestamp(this.#deps.clock()),
      expiresInMs: definition.check.timeoutMs,
      check: { digest: this.#digest, definition: definition.check },
      secrets,
      ...(warn !== undefined ? { warn } : {}),
      ...writeJobValues(definition),
      ...(listsFields && { listsFields }),
      ...(lenient && { lenient }),
      resultFormat: RESULT_FORMAT,
    };
  }

  #take(result: Result): void {
    const { id, asked, definition } = this.#check;
    const { region, agent, attempt } = result;
    if (result.check !== this.#digest) return;
    if (!asked.some((member) => member.region === region)) return;
    if (this.#votes.has(region) || this.#seenAttempts.has(`${agent}/${attempt}`)) return;
    this.#seenAttempts.add(`${agent}/${attempt}`);
    // As in rounds, a result with a skewed clock does not count.
    const fresh = isFresh(parseTimestamp(result.startedAt), this.#startedAt, this.#deps.clock());
    const vote = !result.final ? null : fresh ? result.outcome : 'abstain';
    if (vote !== null) {
      const { partly: _, ...cast } = readVote(result, definition.check);
      this.#votes.set(region, fresh ? cast : { region, agent, vote, slow: false });
    }
    this.#deps.loop.monitors.pacer.noteTested(definition.check, result);
    const screenshot = result.final ? this.#screenshots.get(agent) : undefined;
    const event = { type: 'check.result', id, region, agent, vote, result } as const;
    this.#emit({ ...event, ...(screenshot !== undefined && { screenshot }) });
    if (this.#isComplete) this.#finished.resolve();
  }

  #close(): void {
    const { id, members, definition } = this.#check;
    for (const { region } of members) {
      if (!this.#votes.has(region)) this.#emit({ type: 'check.silent', id, region });
    }
    const outside = regionsOutside([...this.#votes.values()]);
    const isInside = ({ region }: { region: string }): boolean => !outside.includes(region);
    const votes = [...this.#votes.values()].filter(isInside);
    const inside = members.filter(isInside);
    const required = requiredOf(definition.policy.quorum, inside);
    const verdict = decideRound(inside, votes, required, { final: true });
    const regions = (vote: string): string[] =>
      votes.filter((cast) => cast.vote === vote).map(({ region }) => region);
    this.#emit({
      type: 'check.verdict',
      id,
      at: formatTimestamp(this.#deps.clock()),
      verdict: verdict === 'pending' ? 'unknown' : verdict,
      required,
      up: regions('up'),
      down: regions('down'),
      abstained: members
        .map(({ region }) => region)
        .filter((region) => ![...regions('up'), ...regions('down')].includes(region)),
    });
  }
}
