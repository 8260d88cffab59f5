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
import {
  explainsNothing,
  isValuesResult,
  SERVICE_LABEL,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Decisions } from '../../core/rounds/decisions.ts';
import {
  selectLastGood,
  selectResults,
  type JournalIndex,
} from '../../platform/store/rounds/index.ts';
import { selectIncident, updateExplanation } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectNeighbours, type GroupNeighbour } from './around-table.ts';
import { lookAround } from './around.ts';
import { explain } from './explain.ts';
import { selectLaterRounds } from './findings-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** Batches the findings of several regions. */
const GATHER_MS = 500;
/** It has joined a group by the first, and the others have joined it by the last. */
const NEIGHBOURS_MS = [3_000, 15_000, 75_000];
const LONGEST_WAIT_MS = 60_000;
/** In a total outage, incidents beyond this keep their first explanation. */
const MAX_INCIDENTS = 500;
/** After each explanation, as a multiple of its duration. In a wide outage, the incidents that have yet to open come first. */
const REST = { factor: 9, longestMs: 1_000 };

interface Deps extends TaskDeps, CalmDeps {
  readonly journalIndex?: () => JournalIndex;
}

interface Due {
  readonly incident: Uuid7;
  /** In ascending order. */
  readonly times: number[];
  /** How many steps and results have come that may change its explanation. */
  changes: number;
  /** What it was last explained from, and when by the monotonic clock. */
  explained?: { readonly at: number; readonly inputs: unknown };
}

const hasFindings = (result: Result): boolean =>
  result.v !== 1 && (result.findings ?? []).some((finding) => !explainsNothing(finding));

export class CauseAnalyser extends BackgroundJob<Deps> {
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
      const due = this.#due.get(scheduled.definition.id);
      if (due !== undefined) due.changes += 1;
      if (effect.step !== 'open' || this.#due.size >= MAX_INCIDENTS) continue;
      const times = NEIGHBOURS_MS.map((ms) => nowMs + ms);
      this.#due.set(scheduled.definition.id, { incident: effect.incident.id, times, changes: 0 });
      this.wake();
    }
    for (const { result, counted } of results) {
      const due = this.#due.get(result.monitor);
      if (due === undefined || isValuesResult(result)) continue;
      if (result.round <= due.incident || hasFindings(result)) due.changes += 1;
      if (counted || !hasFindings(result)) continue;
      this.#hasten(due, nowMs + GATHER_MS);
    }
  }

  #hasten({ times }: Due, atMs: number): void {
    if ((times[0] ?? Infinity) <= atMs) return;
    times.unshift(atMs);
    this.wake();
  }

  async run(): Promise<number> {
    const { clock } = this.deps;
    for (const [monitor, due] of this.#due) {
      const { incident, times } = due;
      if ((times[0] ?? 0) > clock() || this.isStopping) continue;
      times.shift();
      if (times.length === 0) this.#due.delete(monitor);
      const startedAt = performance.now();
      await this.#explainIfChanged(due).catch((error: unknown) =>
        this.fail(error, this.plan.failure, { err: error, incident }),
      );
      await sleep(Math.min(REST.longestMs, REST.factor * (performance.now() - startedAt)));
    }
    const next = Math.min(...[...this.#due.values()].map(({ times: [atMs = 0] }) => atMs));
    return Math.max(1, Math.min(LONGEST_WAIT_MS, next - clock()));
  }

  async #explainIfChanged(due: Due): Promise<void> {
    const { database, calm } = this.deps;
    const { incident, changes, explained } = due;
    const at = performance.now();
    const inputs = { changes, neighbours: await selectNeighbours(database, incident) };
    const isKnown = explained !== undefined && calm.hasLastedSince(explained.at, ONLY_SETTINGS);
    if (isKnown && isDeepStrictEqual(inputs, explained.inputs)) return;
    const isLasting = await this.#explain(incident, inputs.neighbours);
    if (isLasting) due.explained = { at, inputs };
    else delete due.explained;
  }

  /** Returns whether it stands until its inputs change. That of a service also reads traffic, which announces nothing. */
  async #explain(id: Uuid7, neighbours: readonly GroupNeighbour[]): Promise<boolean> {
    const { database } = this.deps;
    const incident = await selectIncident(database, id);
    const monitor = await selectMonitor(database, incident?.monitor ?? '');
    if (incident === null || monitor === null) return false;
    const { definition } = monitor;
    const { regions, addresses, explanation } = incident.summary;
    const before = { monitor: definition.id, round: id };
    const good = await selectLastGood(database, [before], this.deps.journalIndex?.());
    const votes = (await selectResults(database, [id])).filter(({ counted }) => counted);
    const opened = {
      id,
      regions,
      addresses,
      monitor: definition,
      good: good.get(definition.id) ?? [],
      votes: votes.map(({ result }) => result),
      neighbours,
      later: await selectLaterRounds(database, definition.id, id),
    };
    const near = [definition.id, ...neighbours.map((one) => one.monitor)];
    const around = await lookAround(database, explanation?.failedAtMs ?? incident.openedAtMs, near);
    const newer = (await explain(database, [opened], around)).get(id);
    if (newer !== undefined && !isDeepStrictEqual(newer, explanation))
      await updateExplanation(database, id, newer);
    return definition.labels[SERVICE_LABEL] === undefined;
  }
}
