/**
 * Gives one agent in each of a monitor's regions the job to repeat while it is cut off.
 *
 * Live jobs cannot carry that: a healthy monitor's go to one agent at a time, and a paused one has none. So agents
 * get whole lists, one for each shard, and their keepalives say which they hold.
 */
import { sendStandingJobs, type Bus } from '@trustmonitor/bus';
import {
  fnv1a,
  isEphemeral,
  MAX_STANDING_JOBS,
  mayRepeat,
  pickForAgents,
  RESULT_FORMAT,
  type Member,
  type Monitor,
  type StandingJob,
} from '@trustmonitor/protocol';
import { requiredOf } from '@trustmonitor/quorum';
import { findUnvouched } from '../../core/agents/unvouched.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import {
  chooseRegions,
  type Exclusions,
  type SecondOpinionSource,
} from '../../core/rounds/round-members.ts';
import { planRepeats, type RepeatTimes } from '../../core/rounds/pacing/repeats.ts';
import type { ScheduledMonitor, Scheduler } from '../../core/rounds/scheduler.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Repeater, Repeaters } from './repeaters.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** The broker takes 1 MiB. */
const MAX_LIST_BYTES = 750_000;
/** For one agent in one run. Parsing more would stall it, and it would abstain. */
const BURST_BYTES = 250_000;
const RESEND_MS = 10_000;
/** A large network that is edited all the time plans less often. */
const REST_MS_PER_MONITOR = 0.5;

interface Deps extends Pick<TaskDeps, 'clock' | 'log'>, CalmDeps {
  readonly bus: Bus;
  readonly scheduler: Pick<Scheduler, 'all' | 'size' | 'version' | 'pacer'>;
  readonly ownership: { readonly owned: ReadonlyMap<number, number> };
  readonly keyRings: Pick<KeyRings, 'ring' | 'members' | 'voters'>;
  readonly repeaters: Pick<Repeaters, 'all'>;
  readonly drains: { readonly agents: ReadonlySet<string> };
  readonly exclusions: Exclusions;
  readonly secondOpinions: SecondOpinionSource & { readonly isRelaying: boolean };
}

interface List {
  readonly jobs: StandingJob[];
  /** Of its monitors' revisions and times, in any order. */
  sum: number;
  bytes: number;
}

export class StandingJobSender extends BackgroundJob<Deps> {
  protected readonly plan = {
    name: 'send-standing-jobs',
    everyMs: 2_000,
    rest: this.deps.calm.rest(BEAT_MS, ONLY_SETTINGS),
  };
  /** By agent and shard. */
  #lists = new Map<string, List>();
  readonly #sent = new Map<string, { readonly stamp: string; readonly atMs: number }>();
  #planned = { inputs: '', atMs: 0, shards: [] as number[], leftOut: 0 };

  async run(): Promise<void> {
    const { repeaters, drains, scheduler, ownership, keyRings, exclusions, clock } = this.deps;
    const agents = repeaters.all.filter(({ agent }) => !drains.agents.has(agent));
    if (agents.length === 0) return;
    const shards = [...ownership.owned.keys()];
    const inputs = JSON.stringify([
      [
        scheduler.version,
        scheduler.pacer.version,
        keyRings.ring.version,
        shards,
        ...exclusions.regions,
        ...exclusions.drained,
      ],
      agents.map(({ agent, startedAt }) => agent + startedAt),
      this.deps.secondOpinions.isRelaying,
    ]);
    if (
      inputs !== this.#planned.inputs &&
      clock() - this.#planned.atMs >= scheduler.size * REST_MS_PER_MONITOR
    ) {
      this.#planned = { inputs, shards, leftOut: await this.#assign(agents), atMs: clock() };
    }
    for (const agent of agents) this.#send(agent);
  }

  /** Returns how many monitors did not fit. */
  async #assign(agents: readonly Repeater[]): Promise<number> {
    const { scheduler, keyRings, clock, log } = this.deps;
    const candidates = listCandidates(agents, keyRings);
    const lists = new Map<string, List>();
    const leftOut = new Set<string>();
    const repeated = await mapInSlices([...scheduler.all()], (scheduled) => {
      const regions = this.#listRegions(scheduled.definition, candidates);
      return {
        scheduled,
        definition: scheduled.definition,
        asked: regions,
        regions: regions.length,
      };
    });
    const timesOf = planRepeats(repeated, scheduler.pacer, clock());
    await mapInSlices(repeated, ({ scheduled, asked }) => {
      if (asked.length === 0) return;
      const { definition, shard, revision, checkDigest } = scheduled;
      const job = toStandingJob(scheduled, timesOf(definition));
      const bytes = Buffer.byteLength(JSON.stringify(job));
      for (const region of asked) {
        const among = candidates.get(region) ?? [];
        // The hash's low bits chose the shard.
        const key = `${among[(fnv1a(job.monitor) >>> 8) % among.length]} ${shard}`;
        const list = lists.get(key) ?? { jobs: [], sum: 0, bytes: 0 };
        if (list.jobs.length === MAX_STANDING_JOBS || list.bytes + bytes > MAX_LIST_BYTES) {
          leftOut.add(job.monitor);
          continue;
        }
        list.jobs.push(job);
        list.sum += fnv1a(
          `${job.monitor} ${revision} ${checkDigest} ${job.everyMs} ${job.offsetMs}`,
        );
        list.bytes += bytes;
        lists.set(key, list);
      }
    });
    this.#lists = lists;
    if (leftOut.size > 0 && this.#planned.leftOut === 0)
      log.warn(
        { monitors: leftOut.size },
        'too many monitors to check them all while agents are cut off: add agents to their regions',
      );
    return leftOut.size;
  }

  /** The regions that repeat the monitor. */
  #listRegions(monitor: Monitor, candidates: ReadonlyMap<string, unknown>): string[] {
    if (!mayRepeat(monitor.check)) return [];
    const { keyRings, exclusions, secondOpinions } = this.deps;
    const { members, quarantined, drained } = chooseRegions(monitor, keyRings.members, exclusions);
    if (needsSecondOpinion(monitor, members, secondOpinions)) return [];
    return members
      .map(({ region }) => region)
      .filter((one) => candidates.has(one) && !quarantined.includes(one) && !drained.includes(one));
  }

  #send({ agent, digests, startedAt }: Repeater): void {
    const { bus, ownership, clock } = this.deps;
    let bytes = 0;
    for (const shard of this.#planned.shards.filter((one) => ownership.owned.has(one))) {
      const key = `${agent} ${shard}`;
      const [list, last] = [this.#lists.get(key), this.#sent.get(key)];
      const digest = list?.sum.toString(36) ?? '';
      const stamp = digest + startedAt;
      if (digest === (digests[shard] ?? '') || bytes > BURST_BYTES) continue;
      if (last?.stamp === stamp && clock() - last.atMs < RESEND_MS) continue;
      sendStandingJobs(bus, agent, { v: 1, shard, digest, jobs: list?.jobs ?? [] });
      this.#sent.set(key, { stamp, atMs: clock() });
      bytes += list?.bytes ?? 0;
    }
  }
}

/** By region, which is taken from the key ring because jobs carry secrets. Verifiers need vouched agents, and a spool needs a lasting one. */
function listCandidates(
  online: readonly Repeater[],
  { ring, voters }: Deps['keyRings'],
): Map<string, string[]> {
  const names = new Set(online.map(({ agent }) => agent));
  const rank = (agent: string): number =>
    2 * Number(findUnvouched(ring).agents.has(agent)) + Number(isEphemeral({ agent }));
  const byRegion = Map.groupBy(
    voters.filter(({ agent }) => names.has(agent)),
    ({ region }) => region,
  );
  return new Map(
    [...byRegion].map(([region, own]) => {
      const agents = own.map(({ agent }) => agent).toSorted();
      const best = Math.min(...agents.map(rank));
      return [region, agents.filter((agent) => rank(agent) === best)];
    }),
  );
}

const toStandingJob = (
  { definition, checkDigest, secrets }: ScheduledMonitor,
  times: RepeatTimes,
): StandingJob => ({
  monitor: definition.id,
  name: definition.name,
  check: { digest: checkDigest, definition: definition.check },
  secrets,
  ...pickForAgents(definition),
  resultFormat: RESULT_FORMAT,
  ...times,
});

/** Its owner does not trust one voting group alone, and no borrowed place can check the past. */
const needsSecondOpinion = (
  monitor: Monitor,
  members: readonly Member[],
  places: SecondOpinionSource,
): boolean =>
  places.borrowedFor(monitor) !== undefined && requiredOf(monitor.policy.quorum, members) === 1;
