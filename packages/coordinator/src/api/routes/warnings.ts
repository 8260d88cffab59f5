/** Routes for warnings. */
import {
  Escalated,
  IncidentAckInput,
  PageOf,
  PageQuery,
  SloId,
  Slug,
  Strict,
  Uuid7,
  WarningDetail,
  WarningResource,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { BY_UUID, paginate } from '../http/pagination.ts';
import {
  DEPRECATED_ANSWERING,
  Answers,
  ESCALATE_SUMMARY,
  openAlertStores,
} from './answer-alerts.ts';
import { loadAlertDetail } from './alerts/show.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import {
  selectWarningPage,
  type ListedWarning,
  type WarningFilter,
} from '../../alerting/warnings/warnings-table.ts';
import { idIn, outOfReach, reachIn, type TeamGuard } from '../http/access/teams.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { showInbound } from '../../alerting/warnings/inbound.ts';
import { resolveManually } from '../../alerting/sources/change.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(WarningResource.properties.state),
  kind: Type.Optional(Type.String({ pattern: '^[A-Za-z]{1,32}$', examples: ['certificate'] })),
  monitor: Type.Optional(Slug),
  source: Type.Optional(Slug),
  slo: Type.Optional(SloId),
  severity: Type.Optional(
    Type.Array(WarningResource.properties.severity, {
      maxItems: 4,
      description: 'Repeat to match any of several.',
    }),
  ),
});

/** The words of a warning that other teams share may name their monitors and hosts. */
async function selectWithin(db: Queryable, filter: WarningFilter, limit: number, reach: Reach) {
  const among = await reach.ids(db);
  const rows = await selectWarningPage(db, { ...filter, among, teams: reach.teams }, limit);
  return rows.map((row): ListedWarning => {
    if (!row.concernsOthers) return row;
    const summary = `A ${row.kind} warning that monitors of other teams share`;
    const reason = 'Somebody with a role for all of its monitors can see the details.';
    const resolution = row.resolution && 'It is over.';
    return { ...row, summary, reason, resolution, advice: null, acknowledged: null };
  });
}

const ofWholeWarning: TeamGuard = async (request, reach, db) => {
  const [warning] = await selectWithin(db, { id: idIn(request) }, 1, reach);
  if (warning?.concernsOthers !== false) throw outOfReach('warning', idIn(request));
};

export function warningRoutes(app: Router, context: ApiContext): void {
  const { database, clock, settings } = context;
  const api = endpoints(app, 'warnings');
  api.get('/v1/warnings', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List warnings, newest first',
    querystring: ListQuery,
    response: { 200: PageOf(WarningResource) },
    handler: (request) =>
      paginate(request.query, BY_UUID, async (before, limit) => {
        const filter = { ...request.query, before };
        return (await selectWithin(database, filter, limit, reachIn(request))).map(showWarning);
      }),
  });

  api.get('/v1/warnings/:id', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'Show a warning, and who was notified',
    params: Path,
    response: { 200: WarningDetail },
    handler: async (request) => {
      const { id } = request.params;
      const [stored = null] = await selectWithin(database, { id }, 1, reachIn(request));
      const warning = found(stored, `warning ${id}`);
      const store = openAlertStores(context).stored;
      const [alert] = warning.concernsOthers ? [] : await store.find('id', [id]);
      const asked = { reach: reachIn(request), atMs: clock() };
      const { receivers = [], hasNextStep } = alert
        ? await loadAlertDetail(store, alert, asked)
        : {};
      return { ...showWarning(warning), alerts: receivers, ...(hasNextStep && { hasNextStep }) };
    },
  });

  api.post('/v1/warnings/:id/resolve', {
    scope: 'incidents:write',
    teams: ofWholeWarning,
    summary: 'Resolve the alert of a source; it opens again if the sender repeats it',
    params: Path,
    response: { 200: WarningResource },
    review: () =>
      describeAct('Resolve', 'alert', null, [
        'Its notifications end. It opens again if the sender repeats it.',
      ]),
    handler: async ({ params, actor }) => {
      const acting = { actor, atMs: clock(), apiUrl: settings.publicUrl };
      return showWarning(await resolveManually(database, params.id, acting));
    },
  });
}

export function warningAckRoutes(app: Router, context: ApiContext): void {
  const { database, alertsInMemory: memory } = context;
  const [api, answers] = [endpoints(app, 'warnings'), new Answers(context, 'warning')];
  api.post('/v1/warnings/:id/ack', {
    ...DEPRECATED_ANSWERING,
    summary:
      'Acknowledge a warning, which stops its reminders until `for` has passed or it gets worse',
    params: Path,
    body: IncidentAckInput,
    response: { 200: WarningResource },
    handler: (request) =>
      answers.acknowledge(request, request.body, async ({ ack }, store) => {
        const { id } = request.params;
        const [warning] =
          store === memory
            ? [memory.findWarning(id)]
            : await selectWarningPage(database, { id }, 1);
        const end = ack?.until !== undefined && { until: ack.until };
        const acknowledged = ack && { by: ack.by, at: ack.at, note: ack.note, ...end };
        return showWarning({ ...found(warning, `warning ${id}`), acknowledged });
      }),
  });

  api.delete('/v1/warnings/:id/ack', {
    ...DEPRECATED_ANSWERING,
    summary: 'Unacknowledge a warning, which starts its escalation again',
    params: Path,
    review: (request) => answers.reviewUnacknowledging(request),
    handler: (request) => answers.unacknowledge(request),
  });

  api.post('/v1/warnings/:id/escalate', {
    ...DEPRECATED_ANSWERING,
    summary: `Pass a warning on ${ESCALATE_SUMMARY}`,
    params: Path,
    response: { 200: Escalated },
    handler: (request) => answers.escalate(request),
  });
}

function showWarning(warning: ListedWarning): WarningResource {
  const { id, kind, severity, summary, reason, advice, monitors, monitorCount } = warning;
  const { regions, openedAt, resolvedAt, resolution, acknowledged } = warning;
  return {
    id,
    kind,
    severity,
    state: resolvedAt === null ? 'open' : 'resolved',
    summary,
    reason,
    advice,
    monitors,
    monitorCount,
    regions: [...regions],
    ...(warning.inbound && { inbound: showInbound(warning.inbound) }),
    ...(typeof warning.slo === 'string' && { slo: warning.slo }),
    openedAt: openedAt.toISOString(),
    resolvedAt: resolvedAt?.toISOString() ?? null,
    resolution,
    acknowledged,
  };
}
