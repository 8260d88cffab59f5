/** Edits tried on the past, and the edit that would have made a monitor quieter. */
import { badField, completeRouting, parseDuration, DAY_MS } from '@trustmonitor/protocol';
import {
  Replay,
  ReplayInput,
  Slug,
  Strict,
  Timezone,
  requireTimezone,
  Tuning,
  Nullable,
  type MonitorInput,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { withTree, type Settings } from '../../../notifying/coverage/settings.ts';
import { requireRecipients } from '../../../notifying/routing/routing.ts';
import { Budget } from '../../../notifying/what-if/budget.ts';
import type { MonitorEdit } from '../../../notifying/what-if/edits.ts';
import type { ReplayScope } from '../../../notifying/what-if/past.ts';
import { tryEdits } from '../../../notifying/what-if/try-edit.ts';
import { tuneMonitor } from '../../../notifying/what-if/tune.ts';
import { keepJudgements } from '../../../manage/monitors/kept-judgements.ts';
import { prepareMonitor } from '../../../manage/monitors/monitors.ts';
import { selectMonitor, type StoredMonitor } from '../../../platform/store/monitors.ts';
import { placeMonitors } from '../../../platform/teams/index.ts';
import { requireScope } from '../../http/access/auth.ts';
import { outOfReach, reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { holdsThroughout } from '../../http/resources/run.ts';

const REPLAY_MS = 10_000;
const TUNING_MS = 20_000;

export function replayRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'monitors');

  api.post('/v1/replay', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Show what an edit of a monitor or of the routing would have done to past pages',
    description:
      'It changes nothing and sends nothing. `replay` is null if the edit affects no page. It also needs `incidents:read`.',
    body: ReplayInput,
    response: {
      200: Strict({ replay: Nullable(Replay) }),
    },
    handler: async (request) => {
      const { monitor, routing } = request.body;
      const scope = describeScope(request, context, REPLAY_MS);
      if (routing !== undefined && scope.reach.isLimited)
        throw scope.reach.refusal('routing rules concern all teams', '/routing');
      const tree = routing && completeRouting(routing);
      if (routing !== undefined) await requireRecipients(database, routing);
      const reroute = tree && ((was: Settings) => withTree(database, { ...was, routing: tree }));
      const edits = monitor === undefined ? [] : [await readEdit(monitor, request, context)];
      return { replay: await tryEdits(database, edits, reroute ?? null, scope) };
    },
  });

  api.get('/v1/monitors/:id/tuning', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Suggest the least `confirm.after` that would have spared pages, with its replay',
    description: 'It changes nothing. It also needs `incidents:read`.',
    params: Strict({ id: Slug }),
    querystring: Strict({
      after: Type.Optional(
        Type.String({ maxLength: 32, description: 'Try this value instead, such as `90s`.' }),
      ),
      timezone: Type.Optional(
        Type.With(Timezone, { description: 'For the maintenance window. Default: UTC.' }),
      ),
    }),
    response: { 200: Tuning },
    handler: async (request) => {
      const { after, timezone = 'UTC' } = request.query;
      requireTimezone(timezone, '/timezone');
      const stored = await findMonitor(request.params.id, request, context);
      const afterMs = after === undefined ? null : parseDuration(after, '/after');
      if (afterMs !== null && afterMs > DAY_MS) throw badField('/after', 'must be at most 1d');
      const scope = describeScope(request, context, TUNING_MS);
      return tuneMonitor(database, stored, { askedMs: afterMs, timezone }, scope);
    },
  });
}

function describeScope(
  request: FastifyRequest,
  context: ApiContext,
  budgetMs: number,
): ReplayScope {
  if (!holdsThroughout(request, 'incidents:read')) requireScope(request, 'incidents:read');
  return {
    reach: reachIn(request),
    members: context.keyRings.members,
    nowMs: context.clock(),
    days: context.settings.retention.rawDays,
    budget: new Budget(budgetMs),
  };
}

async function findMonitor(
  id: string,
  request: FastifyRequest,
  { database }: ApiContext,
): Promise<StoredMonitor> {
  const stored = await selectMonitor(database, id);
  if (stored === null || !reachIn(request).has(stored)) throw outOfReach('monitor', id);
  return stored;
}

async function readEdit(
  input: MonitorInput,
  request: FastifyRequest,
  context: ApiContext,
): Promise<MonitorEdit> {
  if (input.id === undefined)
    throw badField('/monitor/id', 'is required: it names the monitor whose past is replayed');
  const [stored, reach] = [await findMonitor(input.id, request, context), reachIn(request)];
  const { definition } = prepareMonitor(
    keepJudgements(input, stored.definition),
    {},
    context.keyRings.members,
  );
  const [placed] = await placeMonitors(context.database, reach, [definition]);
  if (placed === undefined || !reach.has(placed))
    throw reach.refusal('the monitor would be outside your teams', '/monitor');
  return { stored, edited: definition, teams: placed.teams };
}
