/** Maintenance windows, which are announced in the transparency log. */
import {
  MaintenanceResource,
  MaintenanceWindow,
  Slug,
  Strict,
  MAINTENANCE_KIND,
  MaintenanceExtension,
  MaintenanceLease,
  type MaintenanceInput,
} from '@trustmonitor/protocol';
import { showWindow } from '../../history/maintenance/show.ts';
import {
  selectWindow,
  selectWindowPage,
  type StoredWindow,
} from '../../history/maintenance/maintenance-table.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { keeping } from '../http/pagination.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { outOfReach } from '../http/access/teams.ts';
import type { Operations } from '../http/resources/operations.ts';
import { ResourceRoutes } from '../http/resources/routes.ts';
import { WINDOWS } from '../../history/maintenance/resource.ts';
import {
  endWindow,
  exists,
  isPast,
  prepareWindow,
  extendWindow,
} from '../../history/maintenance/windows.ts';
import { renewLease } from '../../history/maintenance/lease.ts';
import { changeSigned } from '../../alerting/incidents/signed-change.ts';
import { lockById, shareLock } from '../../platform/store/advisory-locks.ts';
import { CHANGES_REFERRER } from '../http/gap-review.ts';
import { DryRunQuery } from '../http/dry-run.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

type WindowOperations = Pick<Operations<unknown, unknown, StoredWindow>, 'guard' | 'get'>;

const MAINTENANCE_ENDS = 'Outages of its monitors then page, and count against uptime.';

export function maintenanceRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const api = endpoints(app, 'maintenance');

  const { operations } = new ResourceRoutes(api, context, {
    kind: { ...MAINTENANCE_KIND, singular: 'maintenance window' },
    storage: {
      ...WINDOWS,
      prepare: (input, { nowMs }) => prepareUpcoming(input, nowMs),
    } satisfies typeof WINDOWS,
    show: (stored, _request, db) => showWindow(db, stored, clock()),
    complete: MaintenanceWindow,
    config: CHANGES_REFERRER,
    notes: {
      write:
        'Occurrences within a day are announced at once. One that has started can only get a later `until`.',
      delete: 'This ends its running occurrence, and cancels announced ones.',
    },
    existsCode: 'maintenance.exists',
    reviewDeletion: () => [
      'A running occurrence ends now, and announced ones are cancelled.',
      MAINTENANCE_ENDS,
    ],
    taken: (id, { method }) =>
      method === 'POST' ? exists(id, '/id', null) : outOfReach('window', id),
  })
    .addList({
      teams: 'filtered',
      select: (after, limit, reach) =>
        keeping(
          (last) => selectWindowPage(database, last ?? '', limit),
          ({ definition }) => definition.id,
          (rows) => rows.filter(({ claim }) => reach.has(claim)),
        )(after, limit),
      show: (stored) => showWindow(database, stored, clock()),
    })
    .addGet()
    .addWrites();
  addActions(app, context, operations);
}

/** What can be done with a running window. */
function addActions(app: Router, context: ApiContext, operations: WindowOperations): void {
  const { database, clock } = context;
  const api = endpoints(app, 'maintenance');

  api.post('/v1/maintenance/:id/extend', {
    scope: 'maintenance:write',
    teams: (request) => operations.guard(request),
    summary:
      'Extend the running occurrence of a window; a dry run says whose downtime that counts as',
    params: Strict({ id: Slug }),
    querystring: Strict(DryRunQuery),
    body: MaintenanceExtension,
    response: { 200: MaintenanceResource },
    handler: ({ params: { id }, body, actor }) =>
      changeSigned(context, actor, async (tx, change) => {
        const stored = await lockWindow(tx, id);
        await extendWindow(tx, stored, body, change);
        return showWindow(tx, stored, change.nowMs);
      }),
  });

  api.post('/v1/maintenance/:id/lease', {
    scope: 'maintenance:write',
    teams: (request) => operations.guard(request),
    operationId: 'renewMaintenanceLease',
    summary: 'End a running one-off window after a duration, unless this is called again',
    description: 'The window ends within a minute after its lease expires, or at its own end.',
    params: Strict({ id: Slug }),
    body: MaintenanceLease,
    response: { 200: MaintenanceResource },
    handler: async ({ params: { id }, body }, reply) => {
      await database.transaction(async (tx) =>
        renewLease(tx, await lockWindow(tx, id), body, clock()),
      );
      return (await operations.get(reply)) as MaintenanceResource;
    },
  });

  api.post('/v1/maintenance/:id/end', {
    scope: 'maintenance:write',
    teams: (request) => operations.guard(request),
    summary: 'End the running occurrence of a window, or cancel a one-off window',
    params: Strict({ id: Slug }),
    response: { 200: MaintenanceResource },
    review: ({ params: { id } }) => describeAct('End', 'maintenance', id, [MAINTENANCE_ENDS]),
    handler: async ({ params: { id }, actor }, reply) => {
      await changeSigned(context, actor, async (tx, change) => {
        await endWindow(tx, await lockWindow(tx, id), change);
      });
      return (await operations.get(reply)) as MaintenanceResource;
    },
  });
}

async function lockWindow(tx: Queryable, id: string): Promise<StoredWindow> {
  await shareLock(tx, 'telling');
  await lockById(tx, 'window', id);
  return found(await selectWindow(tx, id), `window ${id}`);
}

function prepareUpcoming(input: MaintenanceInput, nowMs: number): MaintenanceWindow {
  const window = prepareWindow(input, nowMs);
  if (!isPast(window, nowMs)) return window;
  const hint =
    'Maintenance is excluded from uptime only if it is announced in advance. Mark a past outage as planned work instead: `trustmonitor incidents mark`.';
  throw invalidInput('/until', 'the window is over already', hint);
}
