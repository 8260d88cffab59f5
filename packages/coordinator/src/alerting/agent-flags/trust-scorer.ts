/**
 * Maintains agents' trust scores. Each coordinator buffers its observations and adds them to the
 * table within five seconds, or thirty while every vote agrees. A calm coordinator with few votes waits for minutes, so a
 * crash may lose that many agreeing votes.
 *
 * Agents that are flagged together share one notification.
 */
import { PUSH, isTrustMonitorError } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockTrust, upsertTrust, type StoredTrust } from '../../fleet/trust/trust-table.ts';
import type { Observation } from '../../core/votes/agent-conduct.ts';
import { writeFlags } from '../../messages/kinds/agent-flags.ts';
import { agreementOf, doubtfulMonitors, rescore, unknownScore } from '../../fleet/trust/score.ts';
import { auditFlags, isFlagged } from '../../fleet/trust/flags.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { selectRegionTeams } from '../../platform/store/private-regions.ts';
import { raiseOneOff } from '../notices/notice-event.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** Bounds the buffer while the database is down; the oldest are dropped. */
const MAX_WAITING = 100_000;
const AGREEING_WAIT_MS = 30_000;
const FEW_VOTES = 1_000;
/** An agent is reported at most once in this time. */
const QUIET_MS = 3_600_000;

export interface TrustScorerDeps extends TaskDeps, CalmDeps {
  readonly apiUrl: string;
  /** Agents outside the key ring are ignored. */
  readonly keyRings: Pick<KeyRings, 'ring'>;
}

interface Change {
  readonly trust: StoredTrust;
  readonly wasFlagged: boolean;
}

export class TrustScorer extends BackgroundJob<TrustScorerDeps> {
  protected readonly plan = {
    name: 'score-agents',
    failure: "cannot store the agents' trust scores",
    everyMs: 5_000,
    firstInMs: 5_000,
  };
  #waiting: Observation[] = [];
  #flushedAt = -Infinity;

  /** Flushes the buffer if it can. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.#flush();
  }

  /** Buffers committed observations. */
  observe(seen: readonly Observation[]): void {
    for (const observation of seen) this.#waiting.push(observation);
    const surplus = this.#waiting.length - MAX_WAITING;
    if (surplus > 0) this.#waiting.splice(0, surplus);
  }

  async run(): Promise<void> {
    const isRecent =
      performance.now() - this.#flushedAt < AGREEING_WAIT_MS ||
      (this.#waiting.length < FEW_VOTES &&
        this.deps.calm.hasLastedSince(this.#flushedAt, ONLY_SETTINGS));
    const isRoutine = this.#waiting.every((one) => one.type === 'vote' && one.stance === 'agrees');
    if (!isRecent || !isRoutine) await this.#flush();
  }

  async #flush(): Promise<void> {
    const { database, keyRings, log } = this.deps;
    const { ring } = keyRings;
    const seen = this.#waiting.filter(({ agent }) => agent !== PUSH.agent && ring.hasAgent(agent));
    this.#waiting = [];
    if (seen.length === 0) return;
    this.#flushedAt = performance.now();
    try {
      const flagged = await database.transaction((tx) => this.#add(tx, seen));
      if (flagged.length === 0) return;
      // The quarantine reads the flags, which no trigger announces.
      this.deps.calm.stir();
      log.warn({ agents: flagged.map(({ agent }) => agent) }, 'agents vote against the quorum');
    } catch (error) {
      this.fail(error);
      // Retry only temporary failures.
      if (isTrustMonitorError(error, 'postgres.unavailable')) {
        this.#waiting = [...seen, ...this.#waiting];
      }
    }
  }

  /** Returns the agents named in the notification. */
  async #add(tx: Queryable, seen: readonly Observation[]): Promise<StoredTrust[]> {
    const { clock, apiUrl } = this.deps;
    const nowMs = clock();
    const known = await lockTrust(tx);
    const changes = [...Map.groupBy(seen, ({ agent }) => agent)].map(([agent, of]): Change => {
      const before = known.get(agent);
      const score = rescore(before?.score ?? unknownScore(nowMs), of, nowMs);
      const wasFlagged = before !== undefined && isFlagged(before);
      return { trust: { agent, score, toldAtMs: before?.toldAtMs ?? null }, wasFlagged };
    });
    const notified = changes
      .filter((change) => shouldNotify(change, nowMs))
      .map(({ trust }) => trust);
    const rows = changes.map(({ trust }) =>
      notified.includes(trust) ? { ...trust, toldAtMs: nowMs } : trust,
    );
    await upsertTrust(tx, rows);
    const flipped = changes.filter(({ trust, wasFlagged }) => isFlagged(trust) !== wasFlagged);
    const trusts = flipped.map(({ trust }) => trust);
    await insertEvents(tx, await auditFlags(tx, trusts, nowMs));
    if (notified.length === 0) return [];
    const teams = await selectRegionTeams(tx);
    const { ring } = this.deps.keyRings;
    const byTeam = Map.groupBy(
      notified,
      ({ agent }) => teams.get(ring.regionOf(agent) ?? '') ?? '',
    );
    for (const [team, flagged] of byTeam) {
      const message = writeFlags(summariseFlags(flagged), nowMs, apiUrl);
      await raiseOneOff(tx, message, team);
    }
    return notified;
  }
}

function shouldNotify({ trust, wasFlagged }: Change, nowMs: number): boolean {
  if (wasFlagged || !isFlagged(trust)) return false;
  return trust.toldAtMs === null || nowMs - trust.toldAtMs >= QUIET_MS;
}

function summariseFlags(flagged: readonly StoredTrust[]): Parameters<typeof writeFlags>[0] {
  return {
    agents: flagged.map(({ agent, score }) => ({
      agent,
      agreement: agreementOf(score),
      monitors: doubtfulMonitors(score),
    })),
    isForging: flagged.some(({ score }) => score.forged >= 1),
  };
}
