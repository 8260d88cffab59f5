/**
 * Region quarantine: the real symptoms, plan and probation, in an event-driven model of
 * `fleet/quarantine/manager.ts`.
 */
import type { Member, Uuid7 } from '@trustmonitor/protocol';
import type { Decisions } from '../../../packages/coordinator/src/core/rounds/decisions.ts';
import type { MonitorEffect, Ask } from '../../../packages/coordinator/src/core/rounds/effects.ts';
import { findReturns, settled } from '../../../packages/coordinator/src/fleet/quarantine/plan.ts';
import {
  ASK_EVERY_MS,
  Probation,
  type ProbationAnswer,
} from '../../../packages/coordinator/src/fleet/quarantine/probation.ts';
import {
  CanaryWatch,
  candidatesOf,
} from '../../../packages/coordinator/src/fleet/quarantine/symptoms.ts';
import type { Candidate } from '../../../packages/coordinator/src/fleet/quarantine/plan.ts';
import {
  listObservations,
  type Observation,
} from '../../../packages/coordinator/src/core/votes/agent-conduct.ts';
import type { Scheduler } from '../../../packages/coordinator/src/core/rounds/scheduler.ts';
import type { Keepalive, RegionJudgement, RegionRows } from './region-table.ts';

const LOST_AFTER_MS = 30_000;

/** The actions that follow from one read of the tables. */
export interface Evaluation {
  /** Null if there is nothing to write. */
  readonly judgement: RegionJudgement | null;
  readonly asks: readonly MonitorEffect<Ask>[];
}

export class RegionKeeper {
  readonly #members: readonly Member[];
  readonly #scheduler: Scheduler;
  readonly #newRoundId: (atMs: number) => Uuid7;
  readonly #canaries = new CanaryWatch();
  readonly #probation = new Probation();
  #regions: ReadonlySet<string> = new Set();
  #suspected: ReadonlySet<string> = new Set();
  #answers: ProbationAnswer[] = [];
  #askAtMs = 0;
  #connectedSinceMs: number | null = null;
  #heard = new Map<string, Keepalive>();
  #seen: Observation[] = [];

  constructor(
    members: readonly Member[],
    scheduler: Scheduler,
    newRoundId: (atMs: number) => Uuid7,
  ) {
    this.#members = members;
    this.#scheduler = scheduler;
    this.#newRoundId = newRoundId;
  }

  get regions(): ReadonlySet<string> {
    return this.#regions;
  }

  isProbation(round: Uuid7): boolean {
    return this.#probation.has(round);
  }

  /** Records an agent's keepalive. */
  hear(heard: Keepalive): void {
    this.#heard.set(heard.agent, heard);
  }

  /** Called with committed decisions. */
  observe(decisions: Decisions, nowMs: number): void {
    this.#seen.push(...listObservations(decisions));
    this.#canaries.note(decisions.results, nowMs);
    this.#answers.push(...this.#probation.take(decisions.results, nowMs));
  }

  /** Drains the data to store with the next read. */
  takeNews(): { readonly heard: readonly Keepalive[]; readonly seen: readonly Observation[] } {
    const news = { heard: [...this.#heard.values()], seen: this.#seen };
    this.#heard = new Map();
    this.#seen = [];
    return news;
  }

  /** `mayJudge`: connected, and its leases hold. */
  look(rows: RegionRows, mayJudge: boolean, nowMs: number): Evaluation {
    this.adopt(rows);
    this.#connectedSinceMs = mayJudge ? (this.#connectedSinceMs ?? nowMs) : null;
    if (!mayJudge) {
      this.#probation.forget();
      return { judgement: null, asks: [] };
    }
    this.#answers.push(...this.#probation.take([], nowMs));
    return { judgement: this.#judge(rows, nowMs), asks: this.#ask(nowMs) };
  }

  adopt({ records }: RegionRows): void {
    const out = [...records.values()].filter(({ sinceMs }) => sinceMs !== null);
    this.#regions = new Set(out.map(({ region }) => region));
    if (out.length === 0) this.#probation.forget();
  }

  #judge(rows: RegionRows, nowMs: number): RegionJudgement | null {
    const unreliable = this.#candidates(rows, nowMs);
    const alive = rows.heard.filter(({ atMs }) => atMs >= nowMs - LOST_AFTER_MS);
    this.#answers.push(...findReturns(rows.records, alive, unreliable));
    const looked = settled(unreliable, this.#regions, this.#suspected);
    this.#suspected = looked.suspected;
    const answers = this.#answers.filter(({ region }) => this.#regions.has(region));
    this.#answers = [];
    const isNew = looked.candidates.some(({ region }) => !this.#regions.has(region));
    return isNew || answers.length > 0 ? [looked.candidates, answers] : null;
  }

  #candidates({ heard, flagged }: RegionRows, nowMs: number): Candidate[] {
    const before = nowMs - LOST_AFTER_MS;
    const isHeardLong = nowMs - (this.#connectedSinceMs ?? nowMs) >= LOST_AFTER_MS;
    const alive = heard.filter(({ atMs }) => atMs >= before);
    const known = new Set(heard.map(({ region }) => region));
    const lost = [...known].filter((region) => alive.every((one) => one.region !== region));
    return candidatesOf(
      { offline: this.#canaries.offline(nowMs), lost: isHeardLong ? lost : [], alive, flagged },
      this.#members,
    );
  }

  #ask(nowMs: number): readonly MonitorEffect<Ask>[] {
    if (nowMs < this.#askAtMs || this.#regions.size === 0) return [];
    this.#askAtMs = nowMs + ASK_EVERY_MS;
    const { regions } = this;
    return this.#probation.ask(regions, this.#scheduler, this.#members, nowMs, this.#newRoundId);
  }
}
