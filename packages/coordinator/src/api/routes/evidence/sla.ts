/** SLAs, of one monitor or with a selector: their credits, and the recipients of their monthly reports. */
import {
  formatTimestamp,
  isPush,
  NAMED_SLA_KIND,
  type NamedSlaResource,
  type SlaResource,
  SlaRetention,
  Slug,
  Strict,
  SLA_KIND,
} from '@trustmonitor/protocol';
import { estimateSlaRetention } from '../../../history/retention/kept-results.ts';
import { selectReportDeliveries } from '../../../publishing/sla/deliveries-table.ts';
import { noSla, SLAS } from '../../../publishing/sla/change-sla.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { selectMonitor } from '../../../platform/store/monitors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofMonitor } from '../../http/access/teams.ts';
import { CHANGES_REFERRER } from '../../http/gap-review.ts';
import { amongAll, ResourceRoutes } from '../../http/resources/routes.ts';
import {
  selectNamedSlas,
  type SlaProgress,
  type StoredNamedSla,
} from '../../../publishing/reports/sla-table.ts';
import { foreseeConflict } from '../../../publishing/reports/terms.ts';
import { findExcess, selectMembers } from '../../../publishing/sla/members.ts';
import { NAMED_SLAS } from '../../../publishing/sla/resource.ts';
import { showTeams } from '../../../platform/teams/index.ts';

const DELIVERIES_SHOWN = 100;

const SLA_ENDS = ['It gets no more monthly reports. Signed reports are kept.'];

export function slaRoutes(app: Router, context: ApiContext): void {
  new ResourceRoutes(endpoints(app, 'reports'), context, {
    kind: SLA_KIND,
    storage: SLAS,
    guard: ofMonitor,
    // Ending it deletes results, so it is not ended by a client that does not know it.
    prepare: ({ keepResults, ...sla }, id, stored) => ({
      id,
      sla: (keepResults ?? stored?.definition.keepResults) ? { ...sla, keepResults: true } : sla,
    }),
    show: async (stored, _request, db) => ({
      spec: stored.definition,
      ...(await showProgress(db, stored)),
    }),
    notes: {
      write: 'It gets a signed report each month. `email` needs `channels:write`.',
      delete: 'Signed reports are kept.',
    },
    missing: noSla,
    reviewDeletion: () => SLA_ENDS,
  })
    .addGet({ config: { absentStatus: 404 } })
    .addWrites();

  new ResourceRoutes(endpoints(app, 'reports'), context, {
    kind: NAMED_SLA_KIND,
    storage: NAMED_SLAS,
    show: (stored, _request, db) => showNamedSla(db, stored),
    config: CHANGES_REFERRER,
    reviewDeletion: () => SLA_ENDS,
    notes: {
      write: 'Its monitors get one signed report each month. `email` needs `channels:write`.',
      delete: 'Signed reports are kept.',
    },
  })
    .addList<StoredNamedSla>({
      teams: 'filtered',
      select: (after, _limit, reach) =>
        amongAll(async () =>
          (await selectNamedSlas(context.database)).filter(({ claim }) => reach.has(claim)),
        )(after),
      show: (stored) => showNamedSla(context.database, stored),
    })
    .addGet()
    .addWrites();

  endpoints(app, 'reports').get('/v1/monitors/:id/sla/retention', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: "Show how long an SLA's `keepResults` keeps results, and the disk space for that",
    params: Strict({ id: Slug }),
    response: { 200: SlaRetention },
    handler: async ({ params: { id } }) => {
      const { database, keyRings, settings } = context;
      if ((await selectMonitor(database, id)) === null) throw notFound(`monitor ${id}`);
      const voters = keyRings.ring.voters().filter((voter) => !isPush(voter));
      const regions = new Set(voters.map(({ region }) => region)).size;
      return estimateSlaRetention(database, settings.retention, { agents: voters.length, regions });
    },
  });
}

async function showNamedSla(db: Queryable, stored: StoredNamedSla): Promise<NamedSlaResource> {
  const { definition, owner, claim } = stored;
  const members = await selectMembers(db, stored);
  const foreseen = findExcess(members.length) ?? (await foreseeConflict(db, members));
  const error = foreseen === null ? stored.error : `${foreseen.message}. ${foreseen.hint}`;
  return {
    id: definition.id,
    owner,
    ...showTeams(claim),
    spec: definition,
    monitors: [...new Set(members.map(({ monitor }) => monitor))],
    ...(await showProgress(db, { ...stored, error })),
  };
}

async function showProgress(
  db: Queryable,
  { key, next, error }: SlaProgress,
): Promise<Omit<SlaResource, 'spec'>> {
  return {
    next: { from: formatTimestamp(next.fromMs), to: formatTimestamp(next.toMs), error },
    deliveries: await selectReportDeliveries(db, key, DELIVERIES_SHOWN),
  };
}
