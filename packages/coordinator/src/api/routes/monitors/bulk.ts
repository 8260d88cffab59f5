/** `POST /v1/bulk`: changes many monitors at once. */
import { BulkInput, BulkResult } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { misfit, requireMeant } from '../../../manage/monitors/bulk-input.ts';
import { changeMonitors, previewBulk, selectedIds } from '../../../manage/monitors/bulk.ts';
import { reachFor, requireScope } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { createSilence } from '../../../notifying/routing/silences.ts';
import { reachIn } from '../../http/access/teams.ts';
import { showTo } from '../../http/gap-review.ts';
import { describeSingleRun } from '../../http/resources/run.ts';
import type { Changes } from '../../../manage/references/review.ts';
import { reviewBulkDeletion } from '../../../manage/monitors/review-deletion.ts';

type Caller = Pick<FastifyRequest, 'token' | 'permission' | 'actor' | 'headers'>;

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
      'Pause, resume, label, move, silence or delete many monitors, or change their recipients or schedule',
    description:
      'Atomic. Needs `monitors:write`, or `incidents:write` to silence; a dry run needs neither.',
    body: BulkInput,
    response: { 200: BulkResult },
    review: async (request) => {
      const { body } = request;
      if (body.action !== 'delete' || body.dryRun === true) return null;
      const ids = await selectedIds(context.database, body, reachIn(request));
      return ids.length === 0 ? null : reviewBulkDeletion(context.database, ids);
    },
    handler: async (request) => {
      const { body } = request;
      requireMeant(body);
      return body.action === 'silence'
        ? silence(body, request, context)
        : change(body, request, context);
    },
  });
}

function findChanges({ action, ids, renameGroup }: BulkInput): Changes | null {
  if (renameGroup === true) return { monitors: null, settings: true, referrers: true };
  return action === 'silence' ? null : { monitors: ids ?? null, settings: false };
}

async function change(body: BulkInput, caller: Caller, context: ApiContext): Promise<BulkResult> {
  const run = describeSingleRun(caller, context);
  if (body.dryRun === true) {
    const { review, ...preview } = await previewBulk(context.database, body, run);
    const gaps = showTo(caller, review);
    return {
      ...resultOf(body, preview.monitors, null),
      ...preview,
      ...(gaps.length > 0 && { gaps }),
    };
  }
  const made = await changeMonitors(
    context,
    body,
    { ...run, reach: reachFor(caller, 'monitors:write') },
    {
      actor: caller.actor,
      requireScope: (scope) => requireScope(caller, scope),
      confirm: (tx) => caller.permission?.confirm(tx),
    },
  );
  if (made.carried !== undefined) await context.directory.refresh();
  return { ...resultOf(body, made.monitors, null), ...made };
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
