/** Closes incidents that earlier releases left open when their monitor was paused. */
import { Closings } from '../../alerting/incidents/close-incidents.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import { selectPausedIncidents } from '../../platform/store/incidents.ts';
import { signing } from '../../core/signing/documents.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';

interface ClosingDeps extends TaskDeps {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly isLogged: boolean;
  readonly apiUrl: string;
}

export async function closePausedIncidents(deps: ClosingDeps): Promise<void> {
  for (const id of await selectPausedIncidents(deps.database)) {
    await signing(deps, async (tx, ring) => {
      const closings = new Closings(tx, SYSTEM, { ...deps, ring, ...deps.reportKey.forRecords });
      await closings.add(id, { by: 'paused' });
      await closings.write();
    });
  }
}
