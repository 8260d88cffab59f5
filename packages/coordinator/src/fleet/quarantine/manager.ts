/**
 * Maintains the quarantine (see `plan.ts`). Each coordinator observes its own rounds, and sends
 * probation jobs for its own monitors. The table merges these, so a quarantine survives restarts
 * and reaches all coordinators within seconds.
 */
import {
  formatTimestamp,
  isPush,
  type CheckDefinition,
  type LiveEvent,
  type Member,
  type Uuid7,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Bus } from '@trustmonitor/bus';
import { dispatch, type Sender } from '../../core/jobs/dispatch.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { selectAliveAgents } from '../../platform/store/agents.ts';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectDrains } from '../drains/drains-table.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockQuarantine, selectQuarantine, upsertQuarantine } from './quarantine-table.ts';
import type { ResultRow } from '../../platform/store/rounds/index.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { selectFlagged, type StoredTrust } from '../trust/trust-table.ts';
import { resetTrust } from '../trust/flags.ts';
import type { Scheduler } from '../../core/rounds/scheduler.ts';
import { NO_VOTE_AFTER_MS } from '../../core/agents/lost.ts';
import { findLostRegions, mayHaveLostRegions } from './lost-regions.ts';
import {
  changedRecords,
  findReturns,
  settled,
  quarantinedIn,
  type Answer,
  type Candidate,
  type RegionRecord,
} from './plan.ts';
import { ASK_EARLY_MS, ASK_EVERY_MS, Probation, type ProbationAnswer } from './probation.ts';
import { CanaryWatch, candidatesOf, type Signs } from './symptoms.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

const PLAN = { name: 'evaluate-quarantine', everyMs: 2_000 };

export interface QuarantineDeps extends TaskDeps, CalmDeps {
  readonly bus: Bus;
  readonly sender: Sender;
  readonly keyRings: Pick<KeyRings, 'members' | 'ring' | 'voters'>;
  readonly scheduler: Pick<Scheduler, 'all'>;
  /** Drained regions are neither evaluated nor sent jobs. */
  readonly drains: { readonly regions: ReadonlySet<string> };
  /** The agents' capabilities. */
  readonly roster: Pick<AgentRoster, 'unable' | 'unaware' | 'awaitsAbilities' | 'chooseAgent'>;
  /** Whether this coordinator's leases are valid. */
  readonly isFresh: () => boolean;
  readonly newRoundId: (atMs: number) => Uuid7;
}

interface Polled {
  readonly records: ReadonlyMap<string, RegionRecord>;
  readonly flagged: Map<string, StoredTrust>;
  readonly mayHaveLost: boolean;
}

export class QuarantineManager {
  readonly #deps: QuarantineDeps;
  readonly #canaries = new CanaryWatch();
  readonly #probation = new Probation((region, check) => !this.unable(check).has(region));
  readonly #job: PlainJob;
  #regions: ReadonlySet<string> = new Set();
  #answers: ProbationAnswer[] = [];
  #askAtMs = 0;
  /** The start of the current broker connection; null while disconnected. */
  #connectedSinceMs: number | null = null;
  /** Voting regions that were candidates in the last evaluation. */
  #suspected: ReadonlySet<string> = new Set();
  /** Regions with failing canaries at the last commit. */
  #offline: readonly string[] = [];

  constructor(deps: QuarantineDeps) {
    this.#deps = deps;
    const rest = deps.calm.rest(BEAT_MS, ONLY_SETTINGS);
    this.#job = backgroundJob(deps.log, { ...PLAN, rest }, () => this.#poll());
  }

  /** Quarantined regions, which rounds skip if they can. */
  get regions(): ReadonlySet<string> {
    return this.#regions;
  }

  /** Drained regions, which rounds always skip. */
  get drained(): ReadonlySet<string> {
    return this.#deps.drains.regions;
  }

  /** Regions that cannot run this check, and are not members of its rounds. */
  unable(check: CheckDefinition): ReadonlySet<string> {
    return this.#deps.roster.unable(check);
  }

  /** Regions with agents too old for this check type. */
  unaware(monitor: Monitor): ReadonlySet<string> {
    return this.#deps.roster.unaware(monitor);
  }

  awaitsAbilities(monitor: Monitor): boolean {
    return this.#deps.roster.awaitsAbilities(monitor);
  }

  /** Probation rounds belong to no monitor's state, and their votes do not count. */
  isProbation(round: Uuid7): boolean {
    return this.#probation.has(round);
  }

  /** Resolves after the first attempt to read the quarantine. */
  async start(): Promise<void> {
    await this.#poll();
    this.#job.start(PLAN.everyMs);
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  /** Receives committed results. */
  observe(results: readonly ResultRow[]): void {
    const now = this.#deps.clock();
    this.#canaries.note(results, now);
    this.#answers.push(...this.#probation.take(results, now));
    const offline = this.#canaries.offline(now);
    const isNew = offline.some((region) => !this.#offline.includes(region));
    this.#offline = offline;
    if (isNew) this.#job.wake();
  }

  /** Never rejects. Keeps the last known state while the database is down. */
  async #poll(): Promise<void> {
    const { database, keyRings, bus, isFresh, clock } = this.#deps;
    const now = clock();
    try {
      const poll = polled(database);
      const [records, flagged, mayHaveLost] = await Promise.all([
        selectQuarantine(poll),
        selectFlagged(poll),
        mayHaveLostRegions(database, keyRings, NO_VOTE_AFTER_MS, now),
      ]);
      this.#adopt(records);
      this.#connectedSinceMs = bus.connected ? (this.#connectedSinceMs ?? now) : null;
      if (this.#connectedSinceMs === null || !isFresh()) {
        this.#probation.forget();
        return;
      }
      await this.#judge(now, { records, flagged, mayHaveLost });
      // Suspicion and probation end with time, which announces nothing.
      if (this.#regions.size + this.#suspected.size + flagged.size > 0) this.#deps.calm.stir();
      this.#ask(now);
    } catch (error) {
      this.#job.fail(error);
    }
  }

  async #judge(nowMs: number, known: Polled): Promise<void> {
    const { database, keyRings } = this.#deps;
    this.#answers.push(...this.#probation.take([], nowMs));
    // One that became private in quarantine gets no probation jobs, and only waits out the period.
    for (const region of this.#regions) {
      if (keyRings.ring.isPrivate(region)) this.#answers.push({ region, passes: true });
    }
    const signs = await this.#readSigns(nowMs, known);
    const unreliable = candidatesOf(signs, this.#members()).filter(
      ({ region }) => !this.drained.has(region),
    );
    const looked = settled(unreliable, this.#regions, this.#suspected);
    const { candidates } = looked;
    this.#suspected = looked.suspected;
    const returns = findReturns(known.records, signs.alive, unreliable);
    // Answers from before a release must not count in the next quarantine.
    this.#answers = this.#answers.filter(({ region }) => this.#regions.has(region));
    const answers = [...this.#answers, ...returns].filter(
      ({ region }) => !this.drained.has(region),
    );
    const isNew = candidates.some(({ region }) => !this.#regions.has(region));
    if (!isNew && answers.length === 0) return;
    this.#adopt(await database.transaction((tx) => this.#write(tx, candidates, answers, nowMs)));
    this.#answers = this.#answers.filter((answer) => !answers.includes(answer));
  }

  async #readSigns(nowMs: number, { flagged, mayHaveLost }: Polled): Promise<Signs> {
    const { database, keyRings } = this.#deps;
    const isConnectionStable = nowMs - (this.#connectedSinceMs ?? nowMs) >= NO_VOTE_AFTER_MS;
    const aliveSince = new Date(nowMs - NO_VOTE_AFTER_MS);
    const isAllWell = flagged.size + this.#regions.size === 0;
    return {
      offline: this.#canaries.offline(nowMs),
      lost:
        isConnectionStable && mayHaveLost
          ? await findLostRegions(database, keyRings, NO_VOTE_AFTER_MS, nowMs)
          : [],
      alive: isAllWell ? [] : await selectAliveAgents(database, aliveSince),
      flagged,
    };
  }

  /** No other region can stand in for a private one, and it makes no majority for them. */
  #members(): Member[] {
    return this.#deps.keyRings.members.filter((one) => !isPush(one) && one.private !== true);
  }

  async #write(
    tx: Queryable,
    candidates: readonly Candidate[],
    answers: readonly Answer[],
    nowMs: number,
  ): Promise<Map<string, RegionRecord>> {
    const records = await lockQuarantine(tx);
    // Up to date, because draining takes the same lock.
    const { region: drained } = await selectDrains(tx);
    const members = this.#members();
    const changed = changedRecords(candidates, answers, records, members, nowMs, drained);
    if (changed.size === 0) return records;
    await upsertQuarantine(tx, [...changed.values()]);
    await this.#record(tx, records, [...changed.values()], nowMs);
    return new Map([...records, ...changed]);
  }

  async #record(
    tx: Queryable,
    before: ReadonlyMap<string, RegionRecord>,
    changed: readonly RegionRecord[],
    nowMs: number,
  ): Promise<void> {
    const events: LiveEvent[] = [];
    for (const record of changed) {
      const { region, reason, sinceMs, offence } = record;
      const wasOut = (before.get(region)?.sinceMs ?? null) !== null;
      const isOut = sinceMs !== null;
      if (isOut === wasOut) continue;
      const type = isOut ? 'region.quarantined' : 'region.released';
      const detail = { reason, offence };
      this.#deps.log.warn({ region, ...detail }, type);
      await insertAudit(tx, { actor: SYSTEM, action: type, subject: region, detail });
      if (!isOut && reason === 'flagged') {
        events.push(...(await resetTrust(tx, this.#agentsOf(region), nowMs)));
      }
      events.push({ type, at: formatTimestamp(nowMs), region, reason });
    }
    await insertEvents(tx, events);
  }

  #agentsOf(region: string): string[] {
    const keys = this.#deps.keyRings.ring.keysOf('agent-vote');
    return keys.flatMap((key) => (key.region === region && key.agent !== null ? [key.agent] : []));
  }

  #adopt(records: ReadonlyMap<string, RegionRecord>): void {
    const out = quarantinedIn(records);
    this.#regions = new Set(out.map(({ region }) => region));
    if (out.length === 0) this.#probation.forget();
  }

  #ask(nowMs: number): void {
    if (nowMs < this.#askAtMs || this.#regions.size === 0) return;
    const { bus, sender, scheduler, newRoundId, log } = this.#deps;
    this.#askAtMs = nowMs + ASK_EVERY_MS - ASK_EARLY_MS;
    const members = this.#members();
    const regions = new Set([...this.#regions].filter((region) => !this.drained.has(region)));
    const asks = this.#probation.ask(regions, scheduler, members, nowMs, newRoundId);
    dispatch(asks, { bus, log, roster: this.#deps.roster, ...sender });
  }
}
