/**
 * The built-in check. Agents run it as a one-off check, so it belongs to no monitor and touches no
 * incident or uptime. Every agent release fails it without sending a packet (`SELF_CHECK_HOST`).
 */
import { checkDigest } from '@trustmonitor/evidence';
import {
  ONE_OFF,
  RESULT_FORMAT,
  SELF_CHECK_HOST,
  completeMonitor,
  formatTimestamp,
  type Job,
  type Member,
  type Monitor,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import { decideRound, requiredOf, type CountedVote } from '@trustmonitor/quorum';
import { listMembers } from '../../../core/rounds/scheduler.ts';
import { countGroups } from '../../../fleet/drains/rule.ts';

export const STAGED_MONITOR: Monitor = completeMonitor({
  id: ONE_OFF,
  name: 'Self-check',
  type: 'tcp',
  host: SELF_CHECK_HOST,
  port: 9,
  timeout: '5s',
  interval: '1m',
});
const CHECK = STAGED_MONITOR.check;
const DIGEST = checkDigest(CHECK);

/** An agent that reports one of these would abstain in a real outage too. */
const UNFIT = new Set(['agent_overloaded', 'agent_offline', 'job_expired', 'internal_error']);

export const isStagedVote = ({ final, failure }: Pick<Result, 'final' | 'failure'>): boolean =>
  final && failure !== null && !UNFIT.has(failure.class);

export const createStagedJob = (
  address: Pick<Job, 'network' | 'shard' | 'round' | 'region' | 'coordinator'>,
  nowMs: number,
): Job => ({
  v: 1,
  ...address,
  monitor: ONE_OFF,
  phase: 'verify',
  issuedAt: formatTimestamp(nowMs),
  expiresInMs: CHECK.timeoutMs,
  check: { digest: DIGEST, definition: CHECK },
  secrets: {},
  resultFormat: RESULT_FORMAT,
});

type Sample = Pick<Monitor, 'check' | 'regions' | 'policy'>;

export class StagedOutage {
  readonly #round: Uuid7;
  readonly #quorums: readonly { readonly members: Member[]; readonly required: number }[];
  readonly #votes = new Map<string, CountedVote>();

  /**
   * The votes are counted by the regions and quorums of `monitors`, a sample of the real ones. One whose regions
   * cannot reach its quorum, as after a revocation, is unknown and says nothing about the others.
   */
  constructor(round: Uuid7, monitors: readonly Sample[], enrolled: readonly Member[]) {
    this.#round = round;
    this.#quorums = monitors.flatMap((monitor) => {
      const members = listMembers(monitor, enrolled);
      const required = requiredOf(monitor.policy.quorum, members);
      return required > countGroups(members) ? [] : { members, required };
    });
  }

  /** The regions that have not voted. */
  get missing(): string[] {
    const regions = this.#quorums.flatMap(({ members }) => members.map(({ region }) => region));
    return [...new Set(regions)].filter((region) => !this.#votes.has(region)).toSorted();
  }

  /** Whether these votes would confirm an outage of at least half of the monitors. */
  get isConfirmed(): boolean {
    const confirmed = this.#quorums.filter(({ members, required }) => {
      const votes = members.flatMap(({ region }) => this.#votes.get(region) ?? []);
      return decideRound(members, votes, required, { final: true }) === 'down';
    });
    return confirmed.length * 2 >= this.#quorums.length;
  }

  jobs(sender: Pick<Job, 'network' | 'shard'> & { coordinator: string }, nowMs: number): Job[] {
    const round = this.#round;
    return this.missing.map((region) => createStagedJob({ ...sender, round, region }, nowMs));
  }

  /** Takes a verified result. False if it is no vote on this outage. */
  take({ round, final, failure, region, agent }: Result): boolean {
    if (round !== this.#round || !isStagedVote({ final, failure })) return false;
    this.#votes.set(region, { region, agent, vote: 'down', slow: false });
    return true;
  }
}
