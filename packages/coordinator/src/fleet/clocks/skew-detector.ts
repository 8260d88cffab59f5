/** Compares all clocks of the network, moves its time when `judge.ts` says so, and stores it. */
import { parseTimestamp, type Keepalive } from '@trustmonitor/protocol';
import { clocksAgree } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { LOST_AFTER_MS } from '../../core/agents/lost.ts';
import type { Database } from '../../platform/store/database.ts';
import { deleteOldAnchors, upsertAnchor } from './anchors-table.ts';
import { isBacked, judge, type Move, type Reading } from './judge.ts';
import { dateByNetworkTime, repairDefaults, repairFutureTimes } from './repair.ts';
import type { Run } from './restart.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { together } from '../../platform/store/ask-together.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

const JUDGING = { name: 'compare-clocks', everyMs: 2_000, firstInMs: 2_000 };
const STORING = {
  name: 'store-time',
  level: 'debug',
  /** Also how long a step of the database's clock goes unnoticed. */
  everyMs: 2_000,
  firstInMs: 2_000,
} as const;
/** Agents that are online send a keepalive in this time. */
const FIRST_READINGS_MS = 3_000;
/** As in the function `network_time`. */
const DATABASE_TOLERANCE_MS = 10_000;
/** Work that began before a step was noticed has ended by then: twice a statement's limit. */
const IN_FLIGHT_MS = 60_000;

export interface WrongClock {
  readonly kind: 'coordinator' | 'database' | 'broker' | 'agent';
  /** Empty for the database and the broker. */
  readonly name: string;
  /** How far it is ahead of the network's time. */
  readonly offsetMs: number;
  /** Whether it costs an agent its vote. */
  readonly isSilenced?: boolean;
}

interface HeardReading extends Reading {
  /** By the monotonic clock. */
  readonly heardAt: number;
}

interface ClockSkewDetectorDeps extends Pick<Run, 'time' | 'restart'>, CalmDeps {
  readonly database: Database;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly me: { readonly name: string };
  /** Null if the broker has a static user list, where its clock does not matter. */
  readonly credentials: { readonly brokerOffsetMs: number } | null;
  readonly log: Logger;
}

export class ClockSkewDetector {
  readonly #deps: ClockSkewDetectorDeps;
  readonly #readings = new Map<string, HeardReading>();
  readonly #jobs: readonly PlainJob[];
  #wrong: WrongClock[] = [];
  #others: readonly WrongClock[] = [];
  #proposed: { readonly byMs: number; readonly since: number } | null = null;
  /** The step of the system clock, and since when it is known. */
  #step = { byMs: 0, since: 0 };
  #judgedAt = 0;
  /** When a step of the database's clock was noticed; null once all that it misdated is repaired. */
  #misdatedAt: number | null = null;

  constructor(deps: ClockSkewDetectorDeps) {
    this.#deps = deps;
    const rest = deps.calm.rest(BEAT_MS, ONLY_SETTINGS);
    this.#jobs = [
      backgroundJob(deps.log, JUDGING, () => this.#judge()),
      backgroundJob(deps.log, { ...STORING, rest }, () => this.#store()),
    ];
  }

  /** Call before anything is scheduled. */
  async start(): Promise<void> {
    const { time, database, log } = this.#deps;
    await dateByNetworkTime(database);
    await repairFutureTimes(database, time.clock(), log);
    await deleteOldAnchors(database);
    await this.#store();
    this.#judgedAt = performance.now();
    for (const job of this.#jobs) job.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#jobs.map((job) => job.stop()));
  }

  /** Takes the keepalive of an enrolled agent. */
  observe({ agent, sentAt, stepMs = 0 }: Keepalive, nowMs: number): void {
    const wallMs = parseTimestamp(sentAt) - nowMs;
    if (Number.isNaN(wallMs)) return;
    this.#readings.set(agent, { wallMs, steadyMs: wallMs - stepMs, heardAt: performance.now() });
  }

  /** The system clocks that disagree with the network's time. None is blamed while that may follow them. */
  get wrong(): WrongClock[] {
    const { time, me, credentials } = this.#deps;
    if (time.isAboutToMove()) return this.#wrong;
    const agents = this.#online().map(([name, { wallMs, steadyMs }]): WrongClock => ({
      kind: 'agent',
      name,
      offsetMs: wallMs,
      isSilenced: !clocksAgree(steadyMs / 2, 0) && !clocksAgree(wallMs / 2, 0),
    }));
    const all: WrongClock[] = [
      { kind: 'coordinator', name: me.name, offsetMs: time.stepMs },
      ...this.#others,
      { kind: 'broker', name: '', offsetMs: credentials?.brokerOffsetMs ?? 0 },
      ...agents.toSorted((a, b) => a.name.localeCompare(b.name)),
    ];
    this.#wrong = all.filter(({ offsetMs }) => !clocksAgree(offsetMs, 0));
    return this.#wrong;
  }

  get unconfirmedMs(): number {
    return this.#deps.time.unconfirmedMs;
  }

  /** 0 until the agents have had their say. */
  get behindMs(): number {
    const { time } = this.#deps;
    const isJudged =
      clocksAgree(this.#step.byMs, time.stepMs) &&
      this.#judgedAt - this.#step.since >= FIRST_READINGS_MS;
    return isJudged && !time.isAboutToMove() ? time.behindMs : 0;
  }

  #online(): [string, HeardReading][] {
    const since = performance.now() - LOST_AFTER_MS;
    return [...this.#readings].filter(([, { heardAt }]) => heardAt >= since);
  }

  #move(): Move | null {
    const { time, keyRings } = this.#deps;
    const starts = keyRings.ring.document.keys.map(({ validFor }) =>
      parseTimestamp(validFor.start),
    );
    const nowMs = time.clock();
    return judge({
      readings: this.#online().map(([, reading]) => reading),
      stepMs: time.stepMs,
      unconfirmedMs: time.unconfirmedMs,
      earliestMs: Math.max(...starts.filter((startMs) => startMs <= time.settled())) - nowMs,
    });
  }

  #judge(): undefined {
    const { time, restart, log } = this.#deps;
    const now = performance.now();
    const readings = this.#online().map(([, reading]) => reading);
    if (isBacked(readings, 0)) time.hold(now - this.#judgedAt);
    this.#judgedAt = now;
    this.#judgeStep(now);
    const move = this.#move();
    time.isMoveProposed = move?.isConfirmed === false;
    if (move === null) this.#proposed = null;
    else if (this.#proposed === null || !clocksAgree(this.#proposed.byMs, move.byMs)) {
      this.#proposed = { byMs: move.byMs, since: now };
      log.warn(move, "clocks differ from the network's time, which follows if they stay so");
    } else if (now - this.#proposed.since >= move.afterMs) restart(move);
  }

  /** Only agents that were heard after the step can outvote it. */
  #judgeStep(now: number): void {
    const { time } = this.#deps;
    const { stepMs } = time;
    if (!clocksAgree(stepMs, this.#step.byMs)) this.#step = { byMs: stepMs, since: now };
    const { since } = this.#step;
    const readings = this.#online().flatMap(([, one]) => (one.heardAt > since ? one : []));
    if (readings.length === 0 || now - since < FIRST_READINGS_MS) return;
    time.outvotedStepMs = isBacked(readings, stepMs) ? 0 : stepMs;
  }

  async #store(): Promise<void> {
    const { time, database, me } = this.#deps;
    const askedAtMs = time.clock();
    const { databaseMs, steps } = await upsertAnchor(together(database), me.name, time.anchor());
    // The database read its clock at some time during the statement.
    const offsetMs = databaseMs - Math.min(Math.max(databaseMs, askedAtMs), time.clock());
    const wasOff = time.isDatabaseOff;
    time.isDatabaseOff = Math.abs(offsetMs) > DATABASE_TOLERANCE_MS;
    this.#others = [
      ...Object.entries(steps).map(([name, stepMs]): WrongClock => ({
        kind: 'coordinator',
        name,
        offsetMs: stepMs,
      })),
      { kind: 'database', name: '', offsetMs },
    ];
    if (time.isDatabaseOff && !wasOff) this.#misdatedAt = performance.now();
    await this.#repairDefaults();
  }

  /** Work that began before the step was noticed takes its defaults from the wrong clock, and may commit after a repair. */
  async #repairDefaults(): Promise<void> {
    const { time, database, log } = this.#deps;
    // A peer that has moved first already writes the right time.
    if (this.#misdatedAt === null || time.isAboutToMove()) return;
    const isLast = performance.now() - this.#misdatedAt >= IN_FLIGHT_MS;
    await repairDefaults(database, time.clock(), log);
    if (isLast) this.#misdatedAt = null;
  }
}
