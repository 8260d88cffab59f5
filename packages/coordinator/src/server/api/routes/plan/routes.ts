/** Monitors as code over HTTP: a whole file is planned or applied. */
import {
  ApplyEvent,
  PlanInput,
  PlanQuery,
  PlanResult,
  TrustMonitorError,
  completeRouting,
  covers,
  isTrustMonitorError,
  type ChannelInput,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { writeChannel } from '../../../../alerts/channels/channels.ts';
import { applyWindows, touchesWindows } from '../../../../maintenance/windows.ts';
import { applyChanges, planChanges } from '../../../../monitors/apply.ts';
import { partsOf } from '../../../../monitors/parts.ts';
import { withEarlierIds } from '../../../../monitors/earlier-ids.ts';
import { requireChannels } from '../../../../monitors/monitors.ts';
import { planResources, type Planning } from '../../../../resources/index.ts';
import type { SecretBox } from '../../../../runtime/secret-box.ts';
import { lockSlos } from '../../../../slo/slos-table.ts';
import { applySlos, planSlos, requireSloChannels } from '../../../../slo/write.ts';
import { lock, lockById, shareLock } from '../../../../store/advisory-locks.ts';
import type { Actor } from '../../../../store/audit.ts';
import { selectChannel, selectChannels } from '../../../../store/channels.ts';
import type { Queryable } from '../../../../store/database.ts';
import { requireScope } from '../../access/auth.ts';
import type { ApiContext, Router } from '../../context.ts';
import { endpoints } from '../../endpoints.ts';
import { changeSigned } from '../../signed-change.ts';
import { OutStream } from '../../stream.ts';
import { requireNamedChannels, writeRouting } from '../routing.ts';
import { readPlans } from './body.ts';
import { faultsOf, preparePlan, prepareWindows } from './prepare.ts';
import { problemOfError } from '../../problems.ts';

const NDJSON = 'application/x-ndjson';
const AS_LINES =
  'Send large plans as application/x-ndjson: first the plan without `monitors`, then one ' +
  'monitor per line.';

export function planRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'monitors as code');
  const { database, secretBox, settings } = context;
  const bodyLimit = settings.apiLimits['apply-bytes'];
  readPlans(app, settings.apiLimits);

  api.post('/v1/plan', {
    scope: 'monitors:read',
    summary: 'Preview the changes that an apply would make',
    description:
      'For a token without `monitors:write`, a monitor with a secret value is always ' +
      `an \`update\`: whether the value is the stored one is not revealed. ${AS_LINES}`,
    querystring: PlanQuery,
    body: PlanInput,
    response: { 200: PlanResult },
    bodyLimit,
    handler: async (request) => {
      const body = await withEarlierIds(database, request.body);
      const { slos, ...plan } = await preparePlan(body, context);
      const windows = prepareWindows(body.maintenance ?? [], context.clock());
      const mayWrite = covers(request.token?.scopes ?? [], 'monitors:write');
      return {
        owner: plan.owner,
        changes: await planChanges(database, plan, mayWrite ? secretBox : null),
        ...(slos === null ? {} : { slos: await planSlos(database, { ...plan, slos }) }),
        ...(await resourcesOf(database, request, { ...plan, body, windows }, context)),
      };
    },
  });

  api.post('/v1/apply', {
    scope: 'monitors:write',
    summary: 'Apply monitors and channels atomically',
    description:
      `${AS_LINES} With \`Accept: application/x-ndjson\` the response streams progress: ` +
      '`apply.progress`, then `apply.changes`, and `apply.done` or `apply.failed` as the last line.',
    querystring: PlanQuery,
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
    bodyLimit,
    handler: async (request, reply) => {
      if (request.headers.accept?.includes(NDJSON) !== true) {
        return applyPlan(request, context, () => undefined);
      }
      const stream = new OutStream();
      void streamProgress(stream, (emit) => applyPlan(request, context, emit), context);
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
    send({ type: 'apply.failed', problem: problemOfError(error, log) });
  }
  stream.end();
}

const writesChannels = ({ channels = [], routing }: PlanInput): boolean =>
  channels.length > 0 || routing !== undefined;
type PlanRequest = Pick<FastifyRequest, 'actor' | 'token' | 'permission'> & {
  body: PlanInput;
  query: PlanQuery;
};

async function resourcesOf(
  db: Queryable,
  { query, token }: PlanRequest,
  plan: Omit<Planning, 'box' | 'nowMs' | 'may'>,
  context: ApiContext,
): Promise<Pick<PlanResult, 'resources'>> {
  if (query.include === undefined) return {};
  const may: Planning['may'] = (scope) => covers(token?.scopes ?? [], scope);
  const planning = { ...plan, box: context.secretBox, nowMs: context.clock(), may };
  return { resources: await planResources(db, planning) };
}

/** `onProgress`: how many monitors were checked or written so far. */
async function applyPlan(
  request: PlanRequest,
  context: ApiContext,
  onProgress: (step: ApplyStep, done: number) => void,
): Promise<PlanResult> {
  const { actor } = request;
  const { database, secretBox } = context;
  const body = await withEarlierIds(database, request.body);
  if (writesChannels(body)) requireScope(request, 'channels:write');
  const prepared = await preparePlan(body, context, (done) => onProgress('checked', done));
  const { slos, ...plan } = prepared;
  const windows = prepareWindows(body.maintenance ?? [], context.clock());
  const { changes, ...others } = await changeSigned(context, actor, async (tx, change) => {
    await (body.routing === undefined ? shareLock : lock)(tx, 'telling');
    const resources = await resourcesOf(tx, request, { ...plan, body, windows }, context);
    await applyChannels(tx, body.channels ?? [], secretBox, actor);
    // A channel may have been deleted since the plan was prepared; the lock now prevents that.
    const channels = await selectChannels(tx);
    if (body.routing !== undefined) requireNamedChannels(body.routing, channels, '/routing');
    for (const monitor of plan.monitors) requireChannels(monitor, channels);
    for (const slo of slos ?? []) requireSloChannels(slo, channels);
    if (body.routing !== undefined) await writeRouting(tx, completeRouting(body.routing), actor);
    const changes = await applyChanges(tx, plan, secretBox, change, (done) => {
      request.permission?.throwIfEnded();
      onProgress('written', done);
    });
    if (body.maintenance !== undefined) {
      const maintenance = { ...plan, windows };
      if (await touchesWindows(tx, maintenance)) requireScope(request, 'maintenance:write');
      await applyWindows(tx, maintenance, change);
    }
    if (slos !== null) await lockSlos(tx);
    const written = slos === null ? {} : { slos: await applySlos(tx, { ...plan, slos }, actor) };
    await request.permission?.confirm();
    return { changes, ...written, ...resources };
  });
  const written = changes.filter(({ action }) => action !== 'unchanged');
  context.cycle.monitorsChanged(written.map(({ id }) => id));
  return { owner: plan.owner, changes, ...others };
}

/** In id order, so that concurrent applies cannot deadlock. */
async function applyChannels(
  tx: Queryable,
  channels: readonly ChannelInput[],
  box: SecretBox,
  actor: Actor,
): Promise<void> {
  const ordered = [...channels.entries()].toSorted(([, a], [, b]) => (a.id < b.id ? -1 : 1));
  for (const [i, channel] of ordered) {
    await lockById(tx, 'channel', channel.id);
    const stored = await selectChannel(tx, channel.id);
    try {
      await writeChannel(tx, channel, stored, box, actor);
    } catch (error) {
      if (!isTrustMonitorError(error, 'input.invalid')) throw error;
      const fields = faultsOf(error, `/channels/${i}`);
      throw new TrustMonitorError('input.invalid', error.message, { fields, cause: error });
    }
  }
}
