/** Closes incidents that earlier releases left open when their monitor was paused. */
import { DAY_MS } from '@trustmonitor/protocol';
import { Closings } from '../../alerting/incidents/close-incidents.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import { selectPausedIncidents } from '../../platform/store/incidents.ts';
import { PeriodicTask, type TaskDeps } from '../../platform/leases/periodic-task.ts';
import { signing } from '../../core/signing/documents.ts';

interface StaleIncidentCloserDeps extends TaskDeps {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly isLogged: boolean;
  readonly apiUrl: string;
}

export class StaleIncidentCloser extends PeriodicTask<StaleIncidentCloserDeps> {
  protected readonly schedule = { everyMs: DAY_MS, retryMs: 60_000 };
  protected readonly failure = 'cannot close the incidents of paused monitors';

  async run(): Promise<void> {
    const { database, reportKey } = this.parts;
    for (const id of await selectPausedIncidents(database)) {
      await signing(this.parts, async (tx, ring) => {
        const closings = new Closings(tx, SYSTEM, {
          ...this.parts,
          ring,
          ...reportKey.forRecords,
        });
        await closings.add(id, { by: 'paused' });
        await closings.write();
      });
    }
  }
}
