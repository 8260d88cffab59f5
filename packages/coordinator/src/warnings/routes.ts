/** Routes for warnings. */
import {
  IncidentAckInput,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  Uuid7,
  WarningDetail,
  WarningResource,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { selectAlert } from '../alerts/alerts-table.ts';
import type { ApiContext, Router } from '../server/api/context.ts';
import { endpoints } from '../server/api/endpoints.ts';
import { BY_UUID, paginate } from '../server/api/page.ts';
import { showTrack } from '../incidents/routes/show.ts';
import { found } from '../server/errors.ts';
import { acknowledgeWarning } from './acknowledge.ts';
import { selectWarningPage, type ListedWarning } from './warnings-table.ts';

const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(WarningResource.properties.state),
  kind: Type.Optional(Type.String({ pattern: '^[A-Za-z]{1,32}$', examples: ['certificate'] })),
  monitor: Type.Optional(Slug),
});

export function warningRoutes(app: Router, { database, clock, settings }: ApiContext): void {
  const api = endpoints(app, 'warnings');
  api.get('/v1/warnings', {
    scope: 'incidents:read',
    summary: 'List warnings, newest first',
    querystring: ListQuery,
    response: { 200: PageOf(WarningResource) },
    handler: ({ query }) =>
      paginate(query, BY_UUID, async (before, limit) =>
        (await selectWarningPage(database, { ...query, before }, limit)).map(showWarning),
      ),
  });

  api.get('/v1/warnings/:id', {
    scope: 'incidents:read',
    summary: 'Show a warning, and who was notified',
    params: Path,
    response: { 200: WarningDetail },
    handler: async ({ params: { id } }) => {
      const [stored = null] = await selectWarningPage(database, { id }, 1);
      const warning = found(stored, `warning ${id}`);
      const alert = await selectAlert(database, warning.alertKey);
      return { ...showWarning(warning), alerts: alert?.tracks.map(showTrack) ?? [] };
    },
  });

  api.post('/v1/warnings/:id/ack', {
    scope: 'incidents:write',
    summary: 'Acknowledge a warning, which stops its reminders until it gets worse',
    params: Path,
    body: IncidentAckInput,
    response: { 200: WarningResource },
    handler: async ({ params: { id }, body: { note = null }, actor }) => {
      const acknowledgement = { id, note, actor, atMs: clock() };
      const warning = await acknowledgeWarning(database, acknowledgement, settings.publicUrl);
      return showWarning(found(warning, `warning ${id}`));
    },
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
    openedAt: openedAt.toISOString(),
    resolvedAt: resolvedAt?.toISOString() ?? null,
    resolution,
    acknowledged,
  };
}
