/** Gives the loop in memory its monitors, and turns its decisions into changes for the router, warnings and downtime. */
import {
  formatTimestamp,
  parseTimestamp,
  type Keepalive,
  type Monitor,
} from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { DecisionLoop } from '../../core/loop/decision-loop.ts';
import { MemoryLoop, type MemoryLoopDeps } from '../../core/loop/memory-loop.ts';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { IncidentEffect, MonitorEffect } from '../../core/rounds/effects.ts';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import type { ResultRow } from '../../platform/store/rounds/index.ts';
import type { DependencyAsker } from '../../alerting/dependencies/asker.ts';
import type { CheckingLoop } from '../../alerting/dependencies/checker.ts';
import { announcementOf, summarise } from '../../messages/announce.ts';
import { incidentFacts } from '../../messages/facts.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import type { LinkSettings } from '../../messages/links.ts';
import { WarningEvaluator, type WarningEvaluatorDeps } from '../../alerting/warnings/evaluator.ts';
import { DowntimeTracker } from './downtime.ts';
import type { MemoryStore } from './memory-store.ts';
import { unpack, type MonitorCopies, type ShardCopy } from './monitor-copies.ts';
import type { Change } from './news.ts';
import type { MemoryWarnings } from './warnings.ts';

/** Enough for the deciding round and those asked ahead of it, in any network. */
const KEPT_RESULTS = 64;

export interface ChecksDeps extends Omit<
  MemoryLoopDeps,
  'exclusions' | 'pacer' | 'findOutage' | 'onDecided'
> {
  /** The loop over PostgreSQL. */
  readonly loop: () => Pick<
    DecisionLoop,
    'monitors' | 'quarantine' | 'ownedShards' | 'takeTrialRound' | 'hasten'
  >;
  readonly copies: Pick<MonitorCopies, 'get'>;
  readonly store: Pick<MemoryStore, 'findOutage' | 'isUnrecorded'>;
  readonly warnings: MemoryWarnings;
  readonly roster: MemoryLoopDeps['roster'] & WarningEvaluatorDeps['roster'];
  readonly links: LinkSettings;
  readonly dependencies: DependencyAsker;
  readonly onChanges: (changes: readonly Change[]) => void;
}

export class Checks {
  readonly downtime = new DowntimeTracker();
  readonly #deps: ChecksDeps;
  readonly #loop: MemoryLoop;
  readonly #evaluator: WarningEvaluator;
  /** The copy that each shard was last brought up to. */
  readonly #applied = new Map<number, ShardCopy | undefined>();
  /** Paused or deleted. A loop that waits for its commit does not learn of that. */
  readonly #stopped = new Set<string>();
  /** By monitor, while it fails. */
  readonly #failures = new Map<string, ResultRow[]>();

  constructor(deps: ChecksDeps) {
    this.#deps = deps;
    this.#loop = new MemoryLoop({
      ...deps,
      exclusions: deps.loop().quarantine,
      pacer: deps.loop().monitors.pacer.fork(),
      findOutage: (monitor) => this.#findOutage(monitor),
      onDecided: (decisions) => this.#observe(decisions),
    });
    const { warnings: store, roster, log } = deps;
    this.#evaluator = new WarningEvaluator({ scheduler: this.#loop.monitors, store, roster, log });
    this.#loop.start();
  }

  get loop(): CheckingLoop {
    return this.#loop;
  }

  /** Has signed votes confirm what only memory has seen, without waiting for a long interval. */
  async stop(): Promise<void> {
    await this.#loop.stop();
    const loop = this.#deps.loop();
    for (const { definition, state } of this.#loop.monitors.all()) {
      // A shard that is loaded later catches up by itself, and a streak asks for its own rounds.
      const stored = loop.monitors.get(definition.id)?.state;
      if (stored?.streak === null && stored.incident?.kind !== state.incident?.kind)
        loop.hasten(definition.id);
    }
  }

  /** Reports the warnings of the rounds so far. */
  async evaluate(): Promise<void> {
    await this.#evaluator.run();
  }

  has(monitor: string): boolean {
    return this.#loop.monitors.get(monitor) !== undefined;
  }

  /** Undefined for a monitor that is not checked here. */
  isUnknown(monitor: string): boolean | undefined {
    const state = this.#loop.monitors.get(monitor)?.state;
    return state && state.verdict === 'unknown';
  }

  takeVotes(keepalive: Keepalive): void {
    this.#loop.takeVotes(keepalive);
  }

  /** Checks the monitors of these shards, or `only` some. An unrecorded outage is checked to its end, wherever its monitor goes. */
  follow(shards: ReadonlySet<number>, only: ReadonlySet<string> | null): void {
    const { loop, store } = this.#deps;
    const { monitors } = this.#loop;
    const isWanted = ({ shard, definition }: Pick<ScheduledMonitor, 'shard' | 'definition'>) =>
      shards.has(shard) && (only?.has(definition.id) ?? true);
    for (const scheduled of monitors.all()) {
      const { id } = scheduled.definition;
      if (!isWanted(scheduled) && !store.isUnrecorded(store.findOutage(id)?.facts.key ?? ''))
        monitors.forget(id);
    }
    const isNew = ({ definition: { id } }: ScheduledMonitor) =>
      monitors.get(id) === undefined && !this.#stopped.has(id);
    this.#loop.copy([...loop().monitors.all()].filter((one) => isWanted(one) && isNew(one)));
    for (const shard of this.#applied.keys()) if (!shards.has(shard)) this.#applied.delete(shard);
    for (const shard of shards) this.#applyCopy(shard, only);
  }

  #applyCopy(shard: number, only: ReadonlySet<string> | null): void {
    const { copies, loop, log } = this.#deps;
    const { monitors } = this.#loop;
    const copy = copies.get(shard);
    if (this.#applied.has(shard) && this.#applied.get(shard) === copy) return;
    if (!this.#applied.has(shard) && !loop().ownedShards.includes(shard)) {
      if (copy === undefined)
        log.error(
          { shard },
          'the monitors of a lost coordinator were never read, and are not checked',
        );
      else log.warn({ shard }, 'checking the monitors of a coordinator that is not heard');
    }
    this.#applied.set(shard, copy);
    if (copy === undefined) return;
    const stored = unpack(copy).filter(({ definition }) => definition.enabled);
    const enabled = new Set(stored.map(({ definition }) => definition.id));
    for (const { shard: own, definition } of monitors.all()) {
      if (own === shard && !enabled.has(definition.id)) this.#stop(definition);
    }
    for (const one of stored) if (only?.has(one.definition.id) ?? true) this.#loop.watch(one);
  }

  /** A stored incident was closed by the write that stopped its monitor. */
  #stop(definition: Monitor): void {
    const { store, warnings, clock, onChanges } = this.#deps;
    const { id: monitor, name } = definition;
    const over = {
      monitor: definition,
      problems: [],
      atMs: clock(),
      resolution: `${name} is no longer checked`,
    };
    warnings.report(warnings.kinds.map((kind) => ({ ...over, kind })));
    this.#loop.monitors.forget(monitor);
    this.#stopped.add(monitor);
    const { facts, message } = store.findOutage(monitor) ?? {};
    if (!facts || !message || !isIncident(message) || !store.isUnrecorded(facts.key)) return;
    onChanges([
      {
        type: 'change',
        isOver: true,
        facts,
        message: { ...message, at: formatTimestamp(clock()) },
      },
    ]);
  }

  #findOutage(monitor: string): MonitorState['incident'] {
    const outage = this.#deps.store.findOutage(monitor);
    if (outage === undefined) return null;
    const { facts, message } = outage;
    return {
      id: facts.key,
      kind: facts.verdict === 'partial' ? 'partial' : 'down',
      openedAt: message === undefined ? this.#deps.clock() : parseTimestamp(message.since),
    };
  }

  #observe(decisions: Decisions): void {
    for (const row of decisions.results) {
      const { monitor, outcome } = row.result;
      if (!row.counted || (outcome === 'up' && !this.#failures.has(monitor))) continue;
      this.#failures.set(
        monitor,
        [...(this.#failures.get(monitor) ?? []), row].slice(-KEPT_RESULTS),
      );
    }
    this.downtime.observe(decisions);
    this.#deps.dependencies.observe(decisions);
    this.#evaluator.observe(decisions);
    // Older agents send no failure class, so a new reason is left for signed votes to tell.
    const steps = decisions.incidents.filter(({ effect }) => effect.isNewReason !== true);
    if (steps.length > 0) this.#deps.onChanges(steps.map((step) => this.#describe(step)));
    for (const { scheduled } of decisions.rounds) {
      const { streak, round } = decisions.read(scheduled).state;
      if (streak === null && round === null) this.#failures.delete(scheduled.definition.id);
      this.#yieldToTrial(scheduled.definition.id);
    }
  }

  /** A trial takes the place of a check. This follows a decided round, so no two in a row are skipped. */
  #yieldToTrial(monitor: string): void {
    this.#loop.yieldTick(monitor, () => this.#deps.loop().takeTrialRound(monitor));
  }

  #describe(step: MonitorEffect<IncidentEffect>): Change {
    const { definition } = step.scheduled;
    const summary = summarise(step, this.#failures.get(definition.id) ?? []);
    const message = announcementOf(step, summary, summary, this.#deps.links);
    // Memory keeps no passed checks, but the last one was an interval before the first failure.
    const [first] = step.effect.step === 'open' ? step.effect.rounds : [];
    const passedAtMs = first && first.openedAt - definition.intervalMs;
    return {
      type: 'change',
      isOver: step.effect.step === 'resolve',
      facts: incidentFacts(
        definition,
        { id: message.incident, ...message, signs: summary.signs, passedAtMs },
        step.effect.rounds,
      ),
      message,
    };
  }
}
