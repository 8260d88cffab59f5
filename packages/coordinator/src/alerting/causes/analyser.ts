/**
 * Updates explanations after incidents open, since some findings arrive late: path traces take
 * seconds, and its group forms within the minute. The incident page and the next notification use
 * the latest explanation.
 *
 * Runs outside the decision loop. Nothing waits for it, and a restart loses at most a better
 * explanation.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Decisions } from '../../core/rounds/decisions.ts';
import { selectLastGood, selectResults } from '../../platform/store/rounds/index.ts';
import { selectIncident, updateExplanation } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectNeighbours } from './around-table.ts';
import { lookAround } from './around.ts';
import { explain } from './explain.ts';
import { selectLaterRounds } from './findings-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

/** Batches the findings of several regions. */
const GATHER_MS = 500;
/** It has joined a group by the first, and the others have joined it by the last. */
const NEIGHBOURS_MS = [3_000, 15_000, 75_000];
const LONGEST_WAIT_MS = 60_000;
/** In a total outage, incidents beyond this keep their first explanation. */
const MAX_INCIDENTS = 500;
/** After each explanation, as a multiple of its duration. In a wide outage, the incidents that have yet to open come first. */
const REST = { factor: 9, longestMs: 1_000 };

interface Due {
  readonly incident: Uuid7;
  /** In ascending order. */
  readonly times: readonly number[];
}

export class CauseAnalyser extends BackgroundJob<TaskDeps> {
  protected readonly plan = {
    name: 'explain-incidents',
    failure: 'cannot update the likely cause of an incident',
    everyMs: LONGEST_WAIT_MS,
  };
  /** When to explain each monitor's latest incident again. */
  readonly #due = new Map<string, Due>();

  observe({ incidents, results }: Pick<Decisions, 'incidents' | 'results'>): void {
    const nowMs = this.deps.clock();
    for (const { scheduled, effect } of incidents) {
      if (effect.step !== 'open' || this.#due.size >= MAX_INCIDENTS) continue;
      const times = NEIGHBOURS_MS.map((ms) => nowMs + ms);
      this.#due.set(scheduled.definition.id, { incident: effect.incident.id, times });
    }
    for (const { result, counted } of results) {
      if (counted || result.v === 1 || result.findings === undefined) continue;
      this.#hasten(result.monitor, nowMs + GATHER_MS);
    }
    this.wake();
  }

  #hasten(monitor: string, atMs: number): void {
    const due = this.#due.get(monitor);
    if (due === undefined || (due.times[0] ?? Infinity) <= atMs) return;
    this.#due.set(monitor, { ...due, times: [atMs, ...due.times] });
  }

  async run(): Promise<number> {
    const { clock } = this.deps;
    for (const [monitor, { incident, times }] of this.#due) {
      const [next = 0, ...later] = times;
      if (next > clock() || this.isStopping) continue;
      if (later.length === 0) this.#due.delete(monitor);
      else this.#due.set(monitor, { incident, times: later });
      const startedAt = performance.now();
      await this.#explain(incident).catch((error: unknown) =>
        this.fail(error, this.plan.failure, { err: error, incident }),
      );
      await sleep(Math.min(REST.longestMs, REST.factor * (performance.now() - startedAt)));
    }
    const next = Math.min(...[...this.#due.values()].map(({ times: [atMs = 0] }) => atMs));
    return Math.max(1, Math.min(LONGEST_WAIT_MS, next - clock()));
  }

  async #explain(id: Uuid7): Promise<void> {
    const { database } = this.deps;
    const incident = await selectIncident(database, id);
    const monitor = await selectMonitor(database, incident?.monitor ?? '');
    if (incident === null || monitor === null) return;
    const { definition } = monitor;
    const { regions, explanation } = incident.summary;
    const good = await selectLastGood(database, [{ monitor: definition.id, round: id }]);
    const votes = (await selectResults(database, [id])).filter(({ counted }) => counted);
    const opened = {
      id,
      regions,
      monitor: definition,
      good: good.get(definition.id) ?? [],
      votes: votes.map(({ result }) => result),
      neighbours: await selectNeighbours(database, id),
      later: await selectLaterRounds(database, definition.id, id),
    };
    const around = await lookAround(database, explanation?.failedAtMs ?? incident.openedAtMs);
    const newer = (await explain(database, [opened], around)).get(id);
    if (newer !== undefined && !isDeepStrictEqual(newer, explanation))
      await updateExplanation(database, id, newer);
  }
}
