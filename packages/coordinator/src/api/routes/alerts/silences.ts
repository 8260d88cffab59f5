/** Routes for silences. */
import {
  PageOf,
  PageQuery,
  SilenceInput,
  SilencePreview,
  SilencePreviewInput,
  SilenceResource,
  Strict,
  Uuid7,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { previewSilence } from '../../../notifying/preview/preview-silence.ts';
import { silenceWarnings } from '../../../notifying/routing/silence-warnings.ts';
import { selectSelectable } from '../../../platform/store/selectable-table.ts';
import {
  selectSilencePage,
  type StoredSilence,
} from '../../../notifying/routing/silences-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { keeping, paginate, BY_UUID } from '../../http/pagination.ts';
import { createSilence, stopSilence, requireSilence } from '../../../notifying/routing/silences.ts';
import { ofClaimed, reachIn } from '../../http/access/teams.ts';
import { showTeams } from '../../../platform/teams/index.ts';
import { listSilenceable } from '../../../alerting/sources/silenceable.ts';
import { reviewSilenceEnd } from '../../../notifying/preview/review-silence-end.ts';

const Path = Strict({ id: Uuid7 });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(
    Type.Enum(['open', 'ended'], { description: '`open`: those that are not over.' }),
  ),
});

const ofSilence = ofClaimed('silence', 'silence');

export function silenceRoutes(app: Router, { database, clock }: ApiContext): void {
  const api = endpoints(app, 'silences');
  api.get('/v1/silences', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List silences, newest first, including ended ones',
    querystring: ListQuery,
    response: { 200: PageOf(SilenceResource) },
    handler: async (request) => {
      const { state = null } = request.query;
      const reach = reachIn(request);
      const select = keeping(
        (before, limit) => selectSilencePage(database, { state, before }, limit),
        ({ id }) => id,
        (rows) => rows.filter(({ claim }) => reach.has(claim)),
      );
      const page = await paginate(request.query, BY_UUID, select);
      return { ...page, data: page.data.map((row) => showSilence(row, clock())) };
    },
  });

  api.get('/v1/silences/:id', {
    scope: 'incidents:read',
    teams: ofSilence,
    summary: 'Show a silence',
    params: Path,
    response: { 200: SilenceResource },
    handler: async ({ params }) => showSilence(await requireSilence(database, params.id), clock()),
  });

  api.post('/v1/silences', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary: 'Silence matching monitors; if none matches, a warning suggests similar ones',
    body: SilenceInput,
    response: { 201: SilenceResource },
    handler: async (request, reply) => {
      const [{ body, actor }, reach] = [request, reachIn(request)];
      const written = await createSilence({ database, clock }, body, actor, reach);
      reply.status(201).header('location', `/v1/silences/${written.id}`);
      const monitors = (await selectSelectable(database)).filter((one) => reach.has(one));
      const inbound = await listSilenceable(database, body.match, reach);
      const warnings = silenceWarnings(body.match, body.all ?? false, [...monitors, ...inbound]);
      return { ...showSilence(written, clock()), ...(warnings.length > 0 && { warnings }) };
    },
  });

  api.post('/v1/silences/preview', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'List the dependent monitors whose pages a silence or a maintenance window would hold',
    body: SilencePreviewInput,
    response: { 200: SilencePreview },
    handler: (request) => previewSilence(database, request.body.match, reachIn(request)),
  });

  api.delete('/v1/silences/:id', {
    scope: 'incidents:write',
    teams: ofSilence,
    summary: 'End a silence; alerts that are still open are sent then',
    params: Path,
    review: (request) => reviewSilenceEnd(database, request.params.id, reachIn(request), clock()),
    handler: ({ params: { id }, actor }) => stopSilence(database, id, actor),
  });
}

function showSilence(silence: StoredSilence, nowMs: number): SilenceResource {
  const { id, match, startsAt, endsAt, reason, createdAt, createdBy, endedAt, endedBy } = silence;
  const isOver = endedAt !== null || endsAt.getTime() <= nowMs;
  return {
    id,
    match,
    ...showTeams(silence.claim),
    reason,
    createdBy,
    endedBy,
    state: isOver ? 'ended' : startsAt.getTime() > nowMs ? 'pending' : 'active',
    from: startsAt.toISOString(),
    until: endsAt.toISOString(),
    createdAt: createdAt.toISOString(),
    endedAt: endedAt?.toISOString() ?? null,
  };
}
