/** `POST /v1/checks`: runs a check once and streams its progress. */
import { CheckEvent, CheckInput, ONE_OFF, makeUuid7 } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { randomBytes } from 'node:crypto';
import { openSecrets } from '../../manage/monitors/monitor-secrets.ts';
import { prepareCheck } from '../../manage/monitors/monitors.ts';
import { listMembers } from '../../core/rounds/scheduler.ts';
import { isAdminIn, reachFor } from '../http/access/auth.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { limitExceeded, type ApiLimits } from '../http/rate-and-size-limits.ts';
import { requireMonitor } from '../../manage/monitors/change.ts';
import { OutStream, sseEvent } from '../http/stream.ts';
import {
  auditCheck,
  CheckRun,
  brokerUnreachable,
  type OneOffCheck,
} from '../../manage/test-runs/run.ts';
import { TestRunQueue } from '../../manage/test-runs/queue.ts';
import { outOfReach } from '../http/access/teams.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { listHiddenRegions } from '../../platform/teams/index.ts';
import { stopHolding } from '../../platform/store/held-commit.ts';

const SSE = 'text/event-stream';
const NDJSON = 'application/x-ndjson';
/** Proxies and the command line give up on a stream that is silent for a minute. */
const KEEPALIVE_MS = 40_000;

export function checkRoutes(app: Router, context: ApiContext): void {
  const running = new Set<{ token: string }>();
  const queue = new TestRunQueue(context);

  endpoints(app, 'checks').post('/v1/checks', {
    scope: 'checks:run',
    teams: 'shared',
    operationId: 'runCheck',
    summary: 'Run a check once from the given regions',
    description:
      'Each line, or each event where `Accept` asks for text/event-stream, is one step: ' +
      '`check.started`, a `check.result` for every attempt as its region reports, ' +
      '`check.silent` for regions that did not, and `check.verdict`.',
    body: CheckInput,
    response: {
      200: {
        description: 'The steps, as they happen',
        content: { [NDJSON]: { schema: CheckEvent }, [SSE]: { schema: CheckEvent } },
      },
    },
    handler: async (request, reply) => {
      const { body, actor, token, headers } = request;
      await stopHolding();
      const check = await prepare(body, request, context);
      if (!context.bus.connected) throw brokerUnreachable();
      const leave = takeSlot(running, token?.id ?? '', context.settings.apiLimits);
      const stream = new OutStream();
      const abort = new AbortController();
      stream.onClose(() => abort.abort());
      stream.endWith(request.permission);
      const isSse = headers.accept?.includes(SSE) === true;
      const emit = (event: CheckEvent): boolean =>
        stream.write(isSse ? sseEvent(event.type, event) : `${JSON.stringify(event)}\n`);
      try {
        await context.database.transaction((tx) => auditCheck(tx, check, body.secretsOf, actor));
      } catch (error) {
        leave();
        throw error;
      }
      // JSON allows spaces before a value, but not every reader allows an empty line.
      const keepalive = setInterval(() => stream.write(isSse ? ':\n\n' : ' '), KEEPALIVE_MS);
      void new CheckRun(check, context, emit)
        .run(queue, abort.signal)
        .catch((error: unknown) => context.log.warn({ err: error }, 'a one-off check was aborted'))
        .finally(() => {
          clearInterval(keepalive);
          leave();
          stream.end();
        });
      return stream.send(reply, isSse ? SSE : NDJSON);
    },
  });
}

/**
 * With `secretsOf`, the check reuses a stored monitor's secrets as a new revision would
 * (`openSecrets`). It reveals no more than saving that revision, and
 * needs the same permission.
 */
async function prepare(
  { secretsOf, listsFields = false, ...body }: CheckInput,
  caller: Pick<FastifyRequest, 'token' | 'permission'>,
  { database, drains, keyRings, clock, roster, secretBox, settings }: ApiContext,
): Promise<OneOffCheck> {
  const limits = settings.apiLimits;
  // The interval only has to exceed any valid timeout.
  const input = { ...body, id: ONE_OFF, name: 'One-off check', interval: '1d' };
  const hidden = await listHiddenRegions(database, reachFor(caller, 'checks:run'));
  const enrolled = keyRings.members.filter(({ region }) => !hidden.has(region));
  const prepared = prepareCheck(input, {}, enrolled);
  const { check } = prepared.definition;
  if (check.timeoutMs > limits['check-seconds'] * 1_000) {
    throw limitExceeded('check-seconds', limits, 'input.invalid', '/timeout');
  }
  const stored = secretsOf === undefined ? null : await secretsOwner(database, caller, secretsOf);
  const secrets = openSecrets(prepared, stored, { box: secretBox, isAdmin: isAdminIn(caller) });
  const named = listMembers(prepared.definition, enrolled);
  const unable = roster.unable(check);
  const able = named.filter(({ region }) => !unable.has(region));
  // As in rounds: if no region supports the check, all get a job and report that.
  const members = able.length > 0 ? able : named;
  // A drained region can be named explicitly, to test whether it works again.
  const unaware = roster.unaware(prepared.definition);
  const asked = members.filter(
    ({ region }) =>
      !unaware.has(region) &&
      (!drains.regions.has(region) || prepared.definition.regions.includes(region)),
  );
  // What a stored secret unlocks is shown only to those who could add any value with it.
  const mayList =
    isAdminIn(caller) ||
    Object.keys(secrets).every((name) => Object.hasOwn(prepared.secrets, name));
  const id = makeUuid7(clock(), randomBytes(10));
  return { ...prepared, secrets, id, members, asked, listsFields: listsFields && mayList };
}

async function secretsOwner(
  db: Queryable,
  caller: Pick<FastifyRequest, 'token' | 'permission'>,
  id: string,
) {
  const own = await reachFor(caller, 'monitors:write').among(db, [id]);
  if (!own.has(id)) throw outOfReach('monitor', id);
  return requireMonitor(db, id);
}

/** Takes a slot and returns a function that frees it. Throws `rate.limited`. */
function takeSlot(running: Set<{ token: string }>, token: string, limits: ApiLimits): () => void {
  const own = [...running].filter((slot) => slot.token === token).length;
  if (own >= limits['checks-per-token'])
    throw limitExceeded('checks-per-token', limits, 'rate.limited');
  if (running.size >= limits.checks) throw limitExceeded('checks', limits, 'rate.limited');
  const slot = { token };
  running.add(slot);
  return () => running.delete(slot);
}
