/** What can be wrong with the monitoring while the coordinator itself is ready. */
import { MINUTE_MS, type RegionResource, type SystemResource } from '@trustmonitor/protocol';
import { plural, roughly } from '../model/words.ts';

type Stored = Pick<NonNullable<SystemResource['stored']>, 'outbox' | 'failingJobs'>;
type Region = Pick<RegionResource, 'region' | 'agents' | 'alive' | 'drain'>;

/** In the shape of failing readiness checks. */
export function listFaults(stored: Stored | null, regions: readonly Region[]) {
  const lost = regions
    .filter(({ agents, alive, drain }) => agents > 0 && alive === 0 && drain === null)
    .map(({ region }) => region);
  const waitedMs = (stored?.outbox.oldestSeconds ?? 0) * 1_000;
  const waiting = plural(stored?.outbox.waiting ?? 0, 'message');
  const jobs = [...new Set(stored?.failingJobs?.map(({ failure }) => failure))];
  return [
    { name: 'agents', ok: lost.length === 0, detail: `No agent is online in ${lost.join(', ')}` },
    {
      name: 'deliveries',
      ok: waitedMs <= MINUTE_MS,
      detail: `${waiting} not delivered, the oldest for ${roughly(waitedMs)}`,
    },
    { name: 'jobs', ok: jobs.length === 0, detail: jobs.join('; ') },
  ].filter(({ ok }) => !ok);
}
