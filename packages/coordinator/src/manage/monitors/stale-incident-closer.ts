/** Closes incidents that earlier releases left open when their monitor was paused. */
import { DAY_MS } from '@trustmonitor/protocol';
import { Closings } from '../../alerting/incidents/close-incidents.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import { selectPausedIncidents } from '../../platform/store/incidents.ts';
import { signing } from '../../core/signing/documents.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

interface StaleIncidentCloserDeps extends TaskDeps {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly isLogged: boolean;
  readonly apiUrl: string;
}

export class StaleIncidentCloser extends BackgroundJob<StaleIncidentCloserDeps> {
  protected readonly plan = {
    name: 'close-paused-incidents',
    failure: 'cannot close the incidents of paused monitors',
    everyMs: DAY_MS,
    retryMs: 60_000,
  };

  async run(): Promise<void> {
    const { database, reportKey } = this.deps;
    for (const id of await selectPausedIncidents(database)) {
      await signing(this.deps, async (tx, ring) => {
        const closings = new Closings(tx, SYSTEM, {
          ...this.deps,
          ring,
          ...reportKey.forRecords,
        });
        await closings.add(id, { by: 'paused' });
        await closings.write();
      });
    }
  }
}
