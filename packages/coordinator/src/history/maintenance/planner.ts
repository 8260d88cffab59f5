/**
 * Announces occurrences of recurring windows a day ahead, and ends windows whose lease has expired. It runs on one
 * coordinator at a time; if two overlap, the window's lock serialises them.
 */
import { longestOccurrenceMs } from '@trustmonitor/alerting';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { lockById } from '../../platform/store/advisory-locks.ts';
import { selectWindow, selectWindowsToPlan } from './maintenance-table.ts';
import { ANNOUNCE_AHEAD_MS, announceDue } from './announce.ts';
import { expireLease } from './lease.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import { signing, type SigningDeps } from '../../core/signing/documents.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';

/** Plan again once the horizon has advanced this far. */
const STEP_MS = 600_000;

interface PlannerDeps extends Omit<SigningDeps, 'signer'>, TaskDeps {
  readonly reportKey: Pick<ReportKey, 'inForce'>;
}

export class MaintenancePlanner extends BackgroundJob<PlannerDeps> {
  protected readonly plan = { name: 'announce-maintenance', everyMs: 60_000 };

  /** One transaction per window, so that a failing one does not block the others. */
  async run(): Promise<void> {
    const { database, clock, log } = this.deps;
    const reachMs = clock() + ANNOUNCE_AHEAD_MS - STEP_MS;
    for (const id of await selectWindowsToPlan(polled(database), reachMs, clock())) {
      try {
        await this.#announce(id);
      } catch (error) {
        log.error({ err: error, window: id }, 'cannot announce a maintenance window');
      }
    }
  }

  #announce(id: string): Promise<void> {
    const { clock, network, isLogged, reportKey } = this.deps;
    const signer = reportKey.inForce();
    return signing(this.deps, async (tx, ring) => {
      await lockById(tx, 'window', id);
      const window = await selectWindow(tx, id);
      if (window === null) return;
      const [nowMs, announcer] = [clock(), { network, signer, ring, isLogged }];
      await expireLease(tx, window, { actor: SYSTEM, nowMs, announcer });
      if (window.definition.schedule.type !== 'cron') return;
      const { plannedUntilMs } = window;
      // Catch up on occurrences that were due while no planner ran.
      const fromMs = Math.max(
        plannedUntilMs,
        nowMs - longestOccurrenceMs(window.definition.schedule),
      );
      await announceDue(tx, window, fromMs, nowMs, announcer);
    });
  }
}
