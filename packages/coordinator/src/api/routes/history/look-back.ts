/** Looking back: a monitor's single checks, and what any period of it shows. */
import {
  DAY_MS,
  MonitorPeriod,
  PageOf,
  PageQuery,
  PastCheck,
  PastCheckFilter,
  RequestTime,
  SERVICE_LABEL,
  Slug,
  Strict,
  covers,
  formatTimestamp,
  type Scope,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import type { ReadCheck } from '../../../history/look-back/checks.ts';
import { listChecks } from '../../../history/look-back/list.ts';
import { readPeriod, toSubject } from '../../../history/look-back/period.ts';
import { selectHistorySubject } from '../../../history/uptime/subject-table.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectIncidentPage } from '../../../platform/store/incidents.ts';
import { ofMonitor } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { TimeRange, instantOf, limitOf, readCursor, requireOrder } from '../../http/pagination.ts';

const OF_MONITOR = {
  config: { isLong: true },
  scope: 'monitors:read',
  teams: ofMonitor,
  params: Strict({ id: Slug }),
} as const;

const PLACE = /^\d{15}(?: [\da-f-]{36} [a-z\d-]{1,63})?$/;

export function lookBackRoutes(app: Router, context: ApiContext): void {
  const { database, reader, settings, clock } = context;
  const api = endpoints(app, 'history');
  const findMonitor = async (id: string) =>
    found(await selectHistorySubject(database, id), `monitor ${id}`);

  api.get('/v1/monitors/:id/results', {
    ...OF_MONITOR,
    summary: 'List single checks with their region, result, address and phases, newest first',
    description:
      'With `result`, a page can be short or empty before the last: follow `nextCursor`.',
    querystring: Strict({
      ...PageQuery.properties,
      ...TimeRange('Checked'),
      result: Type.Optional(PastCheckFilter),
    }),
    response: { 200: PageOf(PastCheck) },
    handler: async ({ params, query }) => {
      const subject = toSubject(await findMonitor(params.id), settings.retention, clock());
      const { checks, next } = await listChecks(database, subject, {
        ...readBounds(query),
        results: query.result ?? [],
        before: readCursor(query.cursor, PLACE),
        limit: limitOf(query),
      });
      const nextCursor = next === null ? null : Buffer.from(next).toString('base64url');
      return { data: checks.map(showCheck), nextCursor };
    },
  });

  api.get('/v1/monitors/:id/period', {
    ...OF_MONITOR,
    summary:
      'Show availability, response times and events of a period, and how it differs from the usual',
    querystring: Strict({
      from: Type.Optional(RequestTime('Default: a day before its end.')),
      to: Type.Optional(RequestTime('Exclusive. Default: now.')),
    }),
    response: { 200: MonitorPeriod },
    handler: async (request) => {
      const [monitor, nowMs] = [await findMonitor(request.params.id), clock()];
      const { id, labels } = monitor.definition;
      const bounds = readBounds(request.query);
      const toMs = bounds.toMs ?? nowMs;
      const fromMs = bounds.fromMs ?? toMs - DAY_MS;
      return readPeriod(reader, monitor, {
        fromMs,
        toMs,
        nowMs,
        retention: settings.retention,
        service: may(request, 'deployments:read') ? labels[SERVICE_LABEL] : undefined,
        cause: may(request, 'incidents:read') ? await findCause(database, id, fromMs, toMs) : null,
      });
    },
  });
}

/** For everything: a role in a team is not enough. */
const may = ({ token }: Pick<FastifyRequest, 'token'>, scope: Scope): boolean =>
  token !== null && covers(token.scopes, scope);

/** Throws `input.invalid`. */
function readBounds(query: { from?: string; to?: string }) {
  requireOrder(query);
  return {
    fromMs: instantOf(query.from)?.getTime() ?? null,
    toMs: instantOf(query.to)?.getTime() ?? null,
  };
}

/** Of the period's only incident. That of one among several would seem to explain them all. */
async function findCause(db: Queryable, monitor: string, fromMs: number, toMs: number) {
  const filter = { state: null, group: null, labels: {}, text: null, among: null };
  const [only, another] = await selectIncidentPage(
    db,
    { ...filter, monitor, from: new Date(fromMs), to: new Date(toMs) },
    { after: null, isOldestFirst: true },
    2,
  );
  return another === undefined ? (only?.summary.explanation?.cause ?? null) : null;
}

function showCheck({
  atMs,
  least: _least,
  isAnswer: _answer,
  isTimeout: _timeout,
  ...check
}: ReadCheck) {
  return { ...check, at: formatTimestamp(atMs) };
}
