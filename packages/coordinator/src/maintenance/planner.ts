/**
 * Announces occurrences of recurring windows a day ahead. It runs on one coordinator at a time; if
 * two overlap, the window's lock serialises them.
 */
import type { ReportKey } from '../evidence/report-key.ts';
import { underNewestRing, type KeyRings } from '../fleet/keyrings.ts';
import { lockById } from '../store/advisory-locks.ts';
import type { Database } from '../store/database.ts';
import { selectWindow, selectWindowsToPlan } from './maintenance-table.ts';
import { ANNOUNCE_AHEAD_MS, announceDue, type Announcer } from './announce.ts';
import { PeriodicTask, type TaskParts } from '../lease/periodic-task.ts';

/** Plan again once the horizon has advanced this far. */
const STEP_MS = 600_000;

export interface AnnouncingParts extends Omit<Announcer, 'ring'> {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
}

export interface PlannerParts extends Omit<AnnouncingParts, 'signer'>, TaskParts {
  readonly reportKey: Pick<ReportKey, 'inForce'>;
}

/** Tries again with a newer key ring when there is one. */
export async function announcing<T>(
  database: Database,
  parts: AnnouncingParts,
  work: (announcer: Announcer) => Promise<T>,
): Promise<T> {
  const { keyRings, signer, network, isLogged } = parts;
  return underNewestRing(database, keyRings, () =>
    work({ network, signer, ring: keyRings.current.ring, isLogged }),
  );
}

export class MaintenancePlanner extends PeriodicTask<PlannerParts> {
  protected readonly schedule = { everyMs: 60_000 };
  protected readonly failure = 'cannot announce maintenance';

  /** One transaction per window, so that a failing one does not block the others. */
  async run(): Promise<void> {
    const { database, clock, log } = this.parts;
    const reachMs = clock() + ANNOUNCE_AHEAD_MS - STEP_MS;
    for (const id of await selectWindowsToPlan(database, reachMs)) {
      try {
        const parts = { ...this.parts, signer: this.parts.reportKey.inForce() };
        await announcing(database, parts, (announcer) => this.#announce(id, announcer));
      } catch (error) {
        log.error({ err: error, window: id }, 'a window of maintenance cannot be announced');
      }
    }
  }

  #announce(id: string, announcer: Announcer): Promise<void> {
    const { database, clock } = this.parts;
    return database.transaction(async (tx) => {
      await lockById(tx, 'window', id);
      const window = await selectWindow(tx, id);
      if (window?.definition.schedule.type !== 'cron') return;
      const { definition, plannedUntilMs } = window;
      const nowMs = clock();
      // Catch up on occurrences that were due while no planner ran.
      const fromMs = Math.max(plannedUntilMs, nowMs - window.definition.schedule.durationMs);
      await announceDue(tx, definition, fromMs, nowMs, announcer);
    });
  }
}
