/** Monitors as code over HTTP: a whole file is planned or applied. */
import {
  ApplyEvent,
  PlanInput,
  PlanResult,
  type GapResource,
  type Scope,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { partsOf } from '../../../platform/runtime/parts.ts';
import { requireScope } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { problemOfError } from '../../http/problems.ts';
import { OutStream } from '../../http/stream.ts';
import { PLAN_BODY, readPlanLines } from './read-plan.ts';
import { validateInSlices } from './validate-plan.ts';
import { applyPlan } from '../../../manage/apply/apply.ts';
import { Plan, scopesToApply } from '../../../manage/apply/plan.ts';
import { withUnsetAsText } from '../../../manage/apply/unset-secrets.ts';
import { reachIn } from '../../http/access/teams.ts';
import { recordConfirmed } from '../../../notifying/self-monitoring/notices/paging-gaps.ts';
import { confirmsGaps, refusesGaps, requireNoGaps, showTo } from '../../http/gap-review.ts';
import { describeRun, holdsThroughout } from '../../http/resources/run.ts';
import { stopHolding } from '../../../platform/store/held-commit.ts';

const NDJSON = 'application/x-ndjson';
const AS_LINES =
  'A plan can also be sent as application/x-ndjson: first the plan without `monitors`, then one ' +
  'monitor per line.';

export function planRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'monitors as code');
  const { database, settings } = context;
  readPlanLines(app, settings.apiLimits);
  const validation = validateInSlices(settings.apiLimits);

  api.post('/v1/plan', {
    config: { isLong: true, body: PLAN_BODY },
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Preview the changes that an apply would make',
    description:
      'For a token that may not write a resource, one with a secret value is always ' +
      `an \`update\` with \`notCompared\`: whether the value is the stored one is not revealed. ${AS_LINES}`,
    querystring: Type.Object({
      replay: Type.Optional(
        Type.Boolean({ description: 'False: do not try the edits on the past. Default: true.' }),
      ),
    }),
    body: PlanInput,
    response: { 200: PlanResult },
    ...validation,
    handler: async (request) => {
      const run = { ...describeRun(request, context), isPreview: true };
      const plan = await Plan.prepare(database, withUnsetAsText(request.body), run);
      const result = await plan.preview(database);
      const gaps = showTo(request, await plan.foreseeGaps(database));
      const notes = await plan.foreseePaging(database);
      if (request.query.replay === false)
        return withPaging(result, gaps, [
          ...notes,
          ...(await plan.noteConfirmation(database, result)),
        ]);
      const replay = await plan.replay(database, result, settings.retention.rawDays);
      return { ...withPaging(result, gaps, notes), ...(replay && { replay }) };
    },
  });

  api.post('/v1/apply', {
    config: { dryRunHint: 'Send the same body to POST /v1/plan.', body: PLAN_BODY },
    scope: 'monitors:write',
    teams: 'filtered',
    summary: 'Apply a monitors file atomically',
    description:
      `${AS_LINES} With \`Accept: application/x-ndjson\` the response streams progress: ` +
      '`apply.progress`, then `apply.changes`, and `apply.done` or `apply.failed` as the last line.',
    body: PlanInput,
    response: {
      200: {
        description: 'The changes; or, as NDJSON, the progress',
        content: {
          'application/json': { schema: PlanResult },
          [NDJSON]: { schema: ApplyEvent },
        },
      },
    },
    ...validation,
    handler: async (request, reply) => {
      if (request.headers.accept?.includes(NDJSON) !== true) {
        return applyRequest(request, context, () => undefined);
      }
      // The last line says that it is committed.
      await stopHolding();
      const stream = new OutStream();
      void streamProgress(stream, (emit) => applyRequest(request, context, emit), context);
      return stream.send(reply, NDJSON);
    },
  });
}

type ApplyStep = Extract<ApplyEvent, { type: 'apply.progress' }>['step'];

/** Streams the progress of an apply as NDJSON. */
async function streamProgress(
  stream: OutStream,
  apply: (emit: (step: ApplyStep, done: number) => void) => Promise<PlanResult>,
  { log }: ApiContext,
): Promise<void> {
  const send = (event: ApplyEvent): boolean => stream.write(`${JSON.stringify(event)}\n`);
  try {
    const result = await apply((step, done) => send({ type: 'apply.progress', step, done }));
    for (const changes of partsOf(result.changes)) {
      send({ type: 'apply.changes', changes });
      await stream.caughtUp();
    }
    const { changes: _sent, ...rest } = result;
    send({ type: 'apply.done', ...rest });
  } catch (error) {
    stream.markFailed();
    send({ type: 'apply.failed', problem: problemOfError(error, log) });
  }
  stream.end();
}

type PlanRequest = Pick<FastifyRequest, 'actor' | 'token' | 'permission' | 'headers'> & {
  body: PlanInput;
};

/** A role in a team never stands in for `admin`, which custom domains need. */
function requireToApply(request: PlanRequest, scope: Scope): void {
  const isTeams =
    reachIn(request).isLimited && scope !== 'admin' && holdsThroughout(request, scope);
  if (!isTeams) requireScope(request, scope);
}

/** `onProgress`: how many monitors were checked or written so far. */
async function applyRequest(
  request: PlanRequest,
  context: ApiContext,
  onProgress: (step: ApplyStep, done: number) => void,
): Promise<PlanResult> {
  for (const scope of scopesToApply(request.body)) requireToApply(request, scope);
  const plan = await Plan.prepare(
    context.database,
    request.body,
    describeRun(request, context),
    (done) => onProgress('checked', done),
  );
  const opened = await plan.foreseeGaps(context.database);
  if (refusesGaps(request)) requireNoGaps(request, opened);
  const pagingNotes = await plan.foreseePaging(context.database);
  const result = await applyPlan(context, plan, {
    actor: request.actor,
    reach: reachIn(request),
    requireScope: (scope) => requireToApply(request, scope),
    onWritten: (done) => {
      request.permission?.throwIfEnded();
      onProgress('written', done);
    },
    async confirm(tx) {
      if (confirmsGaps(request)) await recordConfirmed(tx, opened.opened, context.clock());
      await request.permission?.confirm(tx);
    },
  });
  return withPaging(result, showTo(request, opened), pagingNotes);
}

const withPaging = (
  result: PlanResult,
  gaps: GapResource[],
  pagingNotes: string[],
): PlanResult => ({
  ...result,
  ...(gaps.length > 0 && { gaps }),
  ...(pagingNotes.length > 0 && { pagingNotes }),
});
