/** Composes what a coordinator knows about its own state. */
import { ShortageWatch } from '@trustmonitor/tracing';
import { isEphemeral, type Shortage } from '@trustmonitor/protocol';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Refusal } from '../../core/loop/refusals.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { CoordinatorState } from './coordinator-state-table.ts';
import { isNotified, type Machine } from './notices/shortage-notices.ts';
import type { OwnState } from './notices/urgent-notices.ts';
import { SelfCheck, type SelfCheckDeps, type SelfCheckTimes } from './self-check/self-check.ts';
import { StateReporter } from './state-reporter.ts';
import type { DirectDeps } from './notices/database-away.ts';
import { listFailingJobs } from '../../platform/runtime/background-job.ts';

export type SelfMonitoringDeps = Omit<SelfCheckDeps, 'shortages' | 'countFullDisks'> &
  DirectDeps & {
    readonly memory: () => {
      readonly noticeChannels: readonly StoredChannel[];
      readonly standsInForLeader: boolean;
    };
    readonly roster: AgentRoster;
    readonly keyRings: KeyRings;
  };

export const whyUnwritable = (loop: ReturnType<SelfCheckDeps['loop']>): string | null =>
  loop.isDatabaseUnavailable || !loop.isFresh ? 'the database cannot be written' : null;

export class SelfMonitoring implements OwnState {
  readonly check: SelfCheck;
  readonly #deps: SelfMonitoringDeps;
  readonly #shortages: ShortageWatch;
  readonly #times: SelfCheckTimes;
  readonly #startedAt = performance.now();
  readonly #startedAtMs: number;

  constructor(deps: SelfMonitoringDeps, times: SelfCheckTimes, watchedDisk: string | null = null) {
    this.#deps = deps;
    this.#times = times;
    this.#startedAtMs = deps.clock();
    this.#shortages = new ShortageWatch(watchedDisk);
    const countFullDisks = (): number => this.#countFullDisks();
    this.check = new SelfCheck({ ...deps, shortages: this.#shortages, countFullDisks }, times);
  }

  /** Call once the loop runs. */
  start(closing: AsyncDisposableStack): void {
    const reporting = {
      state: () => this.#state(),
      isUnwritable: () => this.isOutboxUnwritable,
      standsInForLeader: () => this.#deps.memory().standsInForLeader,
      channels: () => this.channels,
    };
    const reporter = new StateReporter({ ...this.#deps, ...reporting }, this.#times.tickMs);
    for (const part of [this.#shortages, this.check, reporter]) {
      part.start();
      closing.defer(() => part.stop());
    }
  }

  get channels(): readonly StoredChannel[] {
    return this.#deps.memory().noticeChannels;
  }

  get failing(): string | null {
    return this.check.failing;
  }

  get isOnlyUnsigned(): boolean {
    return this.check.isOnlyUnsigned;
  }

  get isOverloaded(): boolean {
    return this.check.isOverloaded;
  }

  get refusals(): readonly Refusal[] {
    return this.#deps.loop().refusals;
  }

  get isUnrouted(): boolean {
    return this.check.isUnrouted;
  }

  get isUnwritable(): boolean {
    return whyUnwritable(this.#deps.loop()) !== null;
  }

  get isOutboxUnwritable(): boolean {
    return this.isUnwritable || this.check.isDatabaseAway;
  }

  get isSettling(): boolean {
    const { roster, keyRings, clock, bus } = this.#deps;
    if (!bus.connected) return false;
    const { startMs } = this.#times;
    const isNew = ({ agent }: { readonly agent: string }): boolean =>
      !isEphemeral({ agent }) &&
      Math.abs(clock() - (roster.status(agent)?.startedAtMs ?? 0)) < startMs;
    return performance.now() - this.#startedAt < startMs || keyRings.voters.some(isNew);
  }

  get machines(): [Machine, ...Machine[]] {
    const { name, roster, keyRings } = this.#deps;
    const startedAtMs = this.#startedAtMs;
    return [
      { name: `coordinator ${name}`, startedAtMs, shortages: this.#listShortages() },
      ...keyRings.voters.map(({ agent }) => ({
        name: `agent ${agent}`,
        startedAtMs: roster.status(agent)?.startedAtMs ?? 0,
        shortages:
          roster
            .listShortages(agent)
            ?.filter((one) => isNotified(one) && !this.#shortages.covers(one)) ?? null,
        covered: roster.listShortages(agent)?.filter((one) => this.#shortages.covers(one)) ?? [],
      })),
    ];
  }

  #listShortages(): readonly Shortage[] {
    const { loop, clock } = this.#deps;
    const ofAgents = loop().monitors.pacer.capacities.findShortage(clock());
    return ofAgents === null ? this.#shortages.current : [...this.#shortages.current, ofAgents];
  }

  /** Null while the self-check starts: its predecessor's signing problem may well go on. */
  #state(): CoordinatorState | null {
    const { failing, isOnlyUnsigned, isStarting } = this.check;
    const shortages = this.#listShortages();
    if (isStarting && !shortages.some(({ kind }) => kind === 'disk')) return null;
    return {
      startedAtMs: this.#startedAtMs,
      shortages,
      unsigned: isOnlyUnsigned ? failing : null,
      refusals: this.refusals,
      failingJobs: listFailingJobs(this.#deps.log),
    };
  }

  /**
   * Agents with a full disk cast no stored votes. Then the loop has nothing to write, and does not
   * notice a database that is full too.
   */
  get whyUnrecorded(): string | null {
    const isFull = this.check.isBlocked && this.#countFullDisks() > 0;
    return whyUnwritable(this.#deps.loop()) ?? (isFull ? 'a disk is full' : null);
  }

  #countFullDisks(): number {
    return this.machines.filter(({ shortages }) => shortages?.some(({ kind }) => kind === 'disk'))
      .length;
  }
}
