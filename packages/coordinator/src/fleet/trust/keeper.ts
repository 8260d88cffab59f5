/**
 * Maintains agents' trust scores. Each coordinator buffers its observations and adds them to the
 * table every few seconds, so a crash loses only those seconds.
 *
 * Agents that are flagged together share one notification.
 */
import { PUSH, formatTimestamp, isTrustMonitorError, type LiveEvent } from '@trustmonitor/protocol';
import type { KeyRings } from '../keyrings.ts';
import { enqueue } from '../../alerts/channels/enqueue.ts';
import { insertAudit, SYSTEM } from '../../store/audit.ts';
import { selectChannels } from '../../store/channels.ts';
import type { Queryable } from '../../store/database.ts';
import { insertEvents } from '../../store/events.ts';
import { lockTrust, upsertTrust, type StoredTrust } from './trust-table.ts';
import type { Observation } from './judge.ts';
import { flagMessageOf } from './message.ts';
import { doubtfulMonitors, rescore, unknownScore } from './score.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';
import { grouped } from '../../history/rollup/summary.ts';

const WRITE_EVERY_MS = 5_000;
/** Bounds the buffer while the database is down; the oldest are dropped. */
const MAX_WAITING = 100_000;
/** An agent is reported at most once in this time. */
const QUIET_MS = 3_600_000;

export interface TrustKeeperParts extends TaskParts {
  readonly apiUrl: string;
  /** Agents outside the key ring are ignored. */
  readonly keyRings: Pick<KeyRings, 'ring'>;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
}

interface Change {
  readonly trust: StoredTrust;
  readonly wasFlagged: boolean;
}

export class TrustKeeper {
  readonly #parts: TrustKeeperParts;
  #waiting: Observation[] = [];
  #timer: NodeJS.Timeout | null = null;
  #writing: Promise<void> | null = null;

  constructor(parts: TrustKeeperParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#write(), WRITE_EVERY_MS);
  }

  /** Flushes the buffer if it can. */
  async stop(): Promise<void> {
    if (this.#timer !== null) clearInterval(this.#timer);
    await this.#writing;
    await this.#write();
  }

  /** Buffers committed observations. */
  observe(seen: readonly Observation[]): void {
    for (const observation of seen) this.#waiting.push(observation);
    const surplus = this.#waiting.length - MAX_WAITING;
    if (surplus > 0) this.#waiting.splice(0, surplus);
  }

  #write(): Promise<void> {
    this.#writing ??= this.#writeWaiting().finally(() => {
      this.#writing = null;
    });
    return this.#writing;
  }

  async #writeWaiting(): Promise<void> {
    const { database, keyRings, onQueued, log } = this.#parts;
    const { ring } = keyRings;
    const seen = this.#waiting.filter(({ agent }) => agent !== PUSH.agent && ring.hasAgent(agent));
    this.#waiting = [];
    if (seen.length === 0) return;
    try {
      const flagged = await database.transaction((tx) => this.#add(tx, seen));
      if (flagged.length === 0) return;
      log.warn({ agents: flagged.map(({ agent }) => agent) }, 'agents vote against the quorum');
      onQueued();
    } catch (error) {
      log.warn({ err: error }, 'scores of agents are not written yet');
      // Retry only temporary failures.
      if (isTrustMonitorError(error, 'postgres.unavailable')) {
        this.#waiting = [...seen, ...this.#waiting];
      }
    }
  }

  /** Returns the agents named in the notification. */
  async #add(tx: Queryable, seen: readonly Observation[]): Promise<StoredTrust[]> {
    const nowMs = this.#parts.clock();
    const known = await lockTrust(tx);
    const changes = [...grouped(seen, ({ agent }) => agent)].map(([agent, of]): Change => {
      const before = known.get(agent);
      const score = rescore(before?.score ?? unknownScore(nowMs), of, nowMs);
      const wasFlagged = (before?.score.flaggedAtMs ?? null) !== null;
      return { trust: { agent, score, toldAtMs: before?.toldAtMs ?? null }, wasFlagged };
    });
    const notified = changes
      .filter((change) => shouldNotify(change, nowMs))
      .map(({ trust }) => trust);
    const rows = changes.map(({ trust }) =>
      notified.includes(trust) ? { ...trust, toldAtMs: nowMs } : trust,
    );
    await upsertTrust(tx, rows);
    await this.#record(tx, changes, nowMs);
    await this.#notify(tx, notified, nowMs);
    return notified;
  }

  async #notify(tx: Queryable, notified: readonly StoredTrust[], nowMs: number): Promise<void> {
    if (notified.length === 0) return;
    const channels = (await selectChannels(tx)).map(({ id }) => id);
    await enqueue(tx, channels, flagMessageOf(notified, nowMs, this.#parts.apiUrl));
  }

  async #record(tx: Queryable, changes: readonly Change[], nowMs: number): Promise<void> {
    const events = changes
      .filter(({ trust, wasFlagged }) => isFlagged(trust) !== wasFlagged)
      .map(({ trust }) => eventOf(trust, nowMs));
    for (const { type, agent, monitors } of events) {
      await insertAudit(tx, { actor: SYSTEM, action: type, subject: agent, detail: { monitors } });
    }
    await insertEvents(tx, events);
  }
}

function isFlagged({ score }: StoredTrust): boolean {
  return score.flaggedAtMs !== null;
}

function shouldNotify({ trust, wasFlagged }: Change, nowMs: number): boolean {
  if (wasFlagged || !isFlagged(trust)) return false;
  return trust.toldAtMs === null || nowMs - trust.toldAtMs >= QUIET_MS;
}

type FlagEvent = Extract<LiveEvent, { type: 'agent.flagged' | 'agent.cleared' }>;

function eventOf(trust: StoredTrust, nowMs: number): FlagEvent {
  const flagged = isFlagged(trust);
  return {
    type: flagged ? 'agent.flagged' : 'agent.cleared',
    at: formatTimestamp(nowMs),
    agent: trust.agent,
    monitors: flagged ? doubtfulMonitors(trust.score) : [],
  };
}
