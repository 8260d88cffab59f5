/**
 * Evaluates burn rates every minute and raises alerts. It runs on one coordinator at a time; if two
 * overlap, a table lock serialises them. `packages/alerting/src/slo/burn-alert.ts` decides when to
 * alert, and `notifying/routing/` routes.
 *
 * Most budgets are skipped: only monitors with bad time in the last hours, or a recent slow response,
 * can start to burn. Burning budgets are evaluated until they recover. Traffic budgets are always
 * evaluated, since nearly every hour has a failed request.
 */
import { lockBurns, selectBurns, type StoredBurn } from './slo-alerts-table.ts';
import { selectSlowMonitors } from '../../history/uptime/slo-sums.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { burnChanges } from './burns.ts';
import {
  limitsOf,
  mayBurn,
  measure,
  settledMs,
  slisOf,
  type Measurable,
  type Sli,
} from './measurement.ts';
import { loadObjectives, type Objective } from './objectives.ts';
import { countsRequests } from './requests.ts';
import { recordBurns } from './notify.ts';
import { notifyOfExhaustion } from './exhausted.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { LONG_REST_MS, ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** The longest short window, extended to a full hour. Older bad time cannot start an alert. */
const SUSPECT_MS = 7 * 3_600_000;
/** Scans overlap by this much, to catch late results. */
const LATE_MS = 10 * 60_000;
/** Whole windows cost more to read than burn rates. */
const BUDGETS_EVERY_MS = 5 * 60_000;

export class SloWatch extends BackgroundJob<TaskDeps & CalmDeps & { readonly apiUrl: string }> {
  protected readonly plan = {
    name: 'evaluate-burn-rates',
    everyMs: 60_000,
    rest: this.deps.calm.rest(LONG_REST_MS, ONLY_SETTINGS),
  };
  /** The end of the last scan for slow responses. */
  #scannedUntilMs = -Infinity;
  #budgetsAtMs = -Infinity;
  /** The SLOs that were suspects since then. */
  readonly #spending = new Set<string>();
  #isUnused = false;

  override start(): void {
    this.#scannedUntilMs = -Infinity;
    super.start();
  }

  protected override isIdle(): boolean {
    return this.#isUnused;
  }

  async run(): Promise<void> {
    const { database, clock, apiUrl, log } = this.deps;
    const nowMs = clock();
    const objectives = await loadObjectives(database, {});
    const stored = await selectBurns(database);
    this.#isUnused = objectives.length + stored.length === 0;
    const suspects = await this.#suspectsOf(objectives, stored, nowMs);
    const measurement = await measure(database, suspects, { nowMs, withBudgets: false });
    const measured = suspects.map(({ objective }) => objective);
    if ((await burnChanges(measured, stored, measurement)).length > 0) {
      const ids = new Set([...measured.map(({ id }) => id), ...stored.map(({ slo }) => slo)]);
      const notified = await database.transaction(async (tx) => {
        // Alerts that another coordinator started meanwhile wait for the next evaluation.
        const locked = (await lockBurns(tx)).filter(({ slo }) => ids.has(slo));
        const changes = await burnChanges(measured, locked, measurement);
        return recordBurns(tx, changes, { nowMs, apiUrl });
      });
      if (notified > 0) log.info({ notified }, 'burn rate alerts changed');
    }
    this.#scannedUntilMs = settledMs(nowMs);
    for (const { id } of measured) this.#spending.add(id);
    if (Math.abs(nowMs - this.#budgetsAtMs) < BUDGETS_EVERY_MS) return;
    await notifyOfExhaustion(database, { objectives, suspects: this.#spending, nowMs, apiUrl });
    this.#spending.clear();
    this.#budgetsAtMs = nowMs;
  }

  /** Budgets that are burning, or could start to. */
  async #suspectsOf(
    objectives: readonly Objective[],
    stored: readonly StoredBurn[],
    nowMs: number,
  ): Promise<Measurable[]> {
    const { database } = this.deps;
    const toMs = settledMs(nowMs);
    const since = Math.max(toMs - SUSPECT_MS, this.#scannedUntilMs - LATE_MS);
    const limits = objectives.flatMap(limitsOf);
    const ids = [...new Set(objectives.flatMap(({ members }) => members.map(({ id }) => id)))];
    const recent = await readTimelines(
      database,
      ids,
      { fromMs: nowMs - SUSPECT_MS, toMs: nowMs },
      nowMs,
    );
    const found: Readonly<Record<Sli, ReadonlySet<string>>> = {
      availability: new Set(ids.filter((id) => mayBurn(recent.measure(id)))),
      latency: await selectSlowMonitors(database, limits, since, toMs),
    };
    const burning = new Set(stored.map(({ slo, sli }) => `${sli} ${slo}`));
    const isSuspect = ({ id, members, level }: Objective, sli: Sli): boolean =>
      countsRequests({ level }) ||
      burning.has(`${sli} ${id}`) ||
      members.some((member) => found[sli].has(member.id));
    return objectives
      .map((objective): Measurable => {
        const slis = slisOf(objective.level).filter((sli) => isSuspect(objective, sli));
        return { objective, slis };
      })
      .filter(({ slis }) => slis.length > 0);
  }
}
