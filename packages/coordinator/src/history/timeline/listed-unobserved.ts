/** Converts the unobserved time that earlier releases counted as down, and listed with its incident. */
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { signing } from '../../core/signing/documents.ts';
import { correctUnobserved, type CorrectingDeps } from '../../core/signing/unobserved-note.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { lockIncident } from '../../platform/store/incidents.ts';
import { overwriteSpan, selectMarkedSpans } from '../../platform/store/timeline.ts';
import {
  selectListingUnobserved,
  takeListedUnobserved,
} from '../../platform/store/unobserved-table.ts';

interface ConvertingDeps extends TaskDeps, CorrectingDeps {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh'>;
}

export async function convertListedUnobserved(deps: ConvertingDeps): Promise<void> {
  const { database } = deps;
  for (const id of await selectListingUnobserved(database)) {
    await signing(deps, async (tx, ring) => {
      const incident = await lockIncident(tx, id);
      if (incident === null) return;
      const { monitor } = incident;
      for (const listed of await takeListedUnobserved(tx, id)) {
        for (const { state, fromMs, toMs } of await selectMarkedSpans(tx, monitor, listed)) {
          if (state === 'down')
            await overwriteSpan(tx, monitor, { verdict: 'unwatched', fromMs, toMs });
        }
      }
      await correctUnobserved(tx, [id], ring, deps);
    });
  }
}
