/** `POST /v1/bulk`: changes many monitors at once. */
import { BulkInput, BulkResult } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import {
  changeMonitors,
  misfit,
  previewBulk,
  requireMeant,
  selectedIds,
} from '../../../manage/monitors/bulk.ts';
import { reachFor } from '../../http/access/auth.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { createSilence } from '../../../alerting/routing/silences.ts';
import { reachIn } from '../../http/access/teams.ts';
import { type Changes } from '../../http/gap-review.ts';

type Caller = Pick<FastifyRequest, 'token' | 'permission' | 'actor'>;

export function bulkRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'monitors').post('/v1/bulk', {
    config: {
      changes: ({ body }) => findChanges(body as BulkInput),
      dryRunHint: 'Put "dryRun": true in the body.',
    },
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'changeMonitors',
    summary:
      'Pause, resume, label, move, silence or delete many monitors, or change their recipients',
    description:
      'Atomic. Needs `monitors:write`, or `incidents:write` to silence; a dry run needs neither.',
    body: BulkInput,
    response: { 200: BulkResult },
    handler: async (request) => {
      const { body } = request;
      requireMeant(body);
      return body.action === 'silence'
        ? silence(body, request, context)
        : change(body, request, context);
    },
  });
}

function findChanges({ action, ids }: BulkInput): Changes | null {
  const isHarmless = ['pause', 'silence', 'delete'].includes(action);
  return isHarmless ? null : { monitors: ids ?? null, settings: false };
}

async function change(body: BulkInput, caller: Caller, context: ApiContext): Promise<BulkResult> {
  const seen = reachIn(caller);
  if (body.dryRun === true) {
    const preview = await previewBulk(context.database, body, seen);
    return { ...resultOf(body, preview.monitors, null), ...preview };
  }
  const by = { actor: caller.actor, reach: reachFor(caller, 'monitors:write') };
  const confirm = (tx: Queryable) => caller.permission?.confirm(tx);
  const changes = await changeMonitors(context, body, by, confirm);
  return resultOf(body, changes, null);
}

async function silence(body: BulkInput, caller: Caller, context: ApiContext): Promise<BulkResult> {
  const { match, until, reason } = body;
  const hint = 'Such as "until": "2026-01-31T12:00:00.000Z", "reason": "new switches".';
  if (match === undefined) throw misfit('/ids', 'is not used by silence', 'Give match instead.');
  if (until === undefined) throw misfit('/until', 'is required by silence', hint);
  if (reason === undefined) throw misfit('/reason', 'is required by silence', hint);
  const ids = await selectedIds(context.database, body, reachIn(caller));
  const changes = ids.map((id) => ({ id, change: 'silence' as const }));
  if (body.dryRun === true) return resultOf(body, changes, null);
  const reach = reachFor(caller, 'incidents:write');
  const made = await createSilence(context, { match, until, reason }, caller.actor, reach);
  return resultOf(body, changes, made.id);
}

function resultOf(
  { dryRun = false }: BulkInput,
  monitors: BulkResult['monitors'],
  silenceId: BulkResult['silence'],
): BulkResult {
  const changed = monitors.filter((monitor) => monitor.change !== 'unchanged').length;
  return { dryRun, matched: monitors.length, changed, monitors, silence: silenceId };
}
