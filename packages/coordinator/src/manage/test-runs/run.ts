/**
 * Runs a check once from several regions. Signed results are read directly from the bus, whichever
 * coordinator stores them. The quorum counts all members: a silent region abstains. Regions outside
 * the network of a private target leave it, as in rounds.
 */
import { onBatch, sendJob, type Bus } from '@trustmonitor/bus';
import { checkDigest, isFresh, type OpenedBatch, type OpenedLeaf } from '@trustmonitor/evidence';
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
  type CheckEvent,
  type Job,
  type Member,
  type Uuid7,
} from '@trustmonitor/protocol';
import { decideRound, regionsOutside, requiredOf, type CountedVote } from '@trustmonitor/quorum';
import { readVote } from '../../core/votes/read-vote.ts';
import { verifyBatch } from '../../core/votes/verify-batch.ts';
import type { PreparedMonitor } from '../monitors/monitor-secrets.ts';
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
  readonly #shard: number;
  readonly #seenAttempts = new Set<string>();
  readonly #votes = new Map<string, CountedVote>();
  readonly #startedAt: number;
  #done: () => void = () => undefined;

  constructor(check: OneOffCheck, deps: CheckDeps, emit: (event: CheckEvent) => void) {
    this.#check = check;
    this.#deps = deps;
    this.#emit = emit;
    this.#digest = checkDigest(check.definition.check);
    this.#shard = fnv1a(check.id) % SHARD_COUNT;
    this.#startedAt = deps.clock();
  }

  /** Resolves when every region has voted, the timeout expires, or `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { bus, roster } = this.#deps;
    const { timeoutMs } = this.#check.definition.check;
    const results = onBatch(bus, this.#shard, (agent, message) => this.#receive(agent, message));
    const timer = setTimeout(() => this.#done(), timeoutMs + SETTLE_MS);
    try {
      this.#emit(this.#started());
      const finished = new Promise<void>((resolve) => (this.#done = resolve));
      signal.addEventListener('abort', () => this.#done());
      for (const job of this.#jobs()) {
        if (!sendJob(bus, job, roster.chooseAgent(job))) throw brokerUnreachable();
      }
      if (!signal.aborted && !this.#isComplete) await finished;
      this.#close();
    } finally {
      clearTimeout(timer);
      results.unsubscribe();
    }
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

  #jobs(): Job[] {
    const { id, definition, asked, secrets, listsFields } = this.#check;
    const { warn, lenient } = definition;
    return asked.map(({ region }) => ({
      v: 1,
      network: this.#deps.keyRings.ring.network,
      round: id,
      monitor: ONE_OFF,
      region,
      shard: this.#shard,
      phase: 'verify',
      issuedAt: formatTimestamp(this.#startedAt),
      expiresInMs: definition.check.timeoutMs,
      check: { digest: this.#digest, definition: definition.check },
      secrets,
      ...(warn !== undefined ? { warn } : {}),
      ...writeJobValues(definition),
      ...(listsFields && { listsFields }),
      ...(lenient && { lenient }),
      resultFormat: RESULT_FORMAT,
    }));
  }

  #receive(agent: string, message: Uint8Array): void {
    // Most batches are unrelated, and a search is cheaper than verification.
    if (!Buffer.from(message.buffer, message.byteOffset, message.length).includes(this.#check.id)) {
      return;
    }
    const arrivedAtMs = this.#deps.clock();
    const intake = verifyBatch(
      { agent, message, shard: this.#shard, arrivedAtMs },
      this.#deps.keyRings.ring,
    );
    if (!intake.accepted) return;
    for (const leaf of intake.opened.leaves) this.#take(leaf, intake.opened, arrivedAtMs);
    if (this.#isComplete) this.#done();
  }

  #take({ result }: OpenedLeaf, { batch }: OpenedBatch, arrivedAtMs: number): void {
    const { id, asked, definition } = this.#check;
    const { region, agent, attempt } = result;
    if (result.round !== id || result.monitor !== ONE_OFF || result.check !== this.#digest) return;
    if (!asked.some((member) => member.region === region)) return;
    if (this.#votes.has(region) || this.#seenAttempts.has(`${agent}/${attempt}`)) return;
    this.#seenAttempts.add(`${agent}/${attempt}`);
    // As in rounds, a result with a skewed clock does not count.
    const clocks = [result.startedAt, batch.sealedAt].map(parseTimestamp);
    const fresh = clocks.every((at) => isFresh(at, this.#startedAt, arrivedAtMs));
    const vote = !result.final ? null : fresh ? result.outcome : 'abstain';
    if (vote !== null) {
      const { partly: _, ...cast } = readVote(result, definition.check);
      this.#votes.set(region, fresh ? cast : { region, agent, vote, slow: false });
    }
    this.#emit({ type: 'check.result', id, region, agent, vote, result });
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
