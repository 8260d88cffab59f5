/** Status page definitions. `files.ts` serves their content. */
import {
  AffectedClient,
  DomainCertificate,
  OngoingIncident,
  OwnerName,
  PageOf,
  PageQuery,
  PagePublication,
  PlacesQuery,
  PublicationQuery,
  PublicPlace,
  Slug,
  StatusPage,
  StatusPageFiles,
  Strict,
  Uuid7,
  STATUS_PAGE_KIND,
  PageComponentList,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { reachIn } from '../../http/access/teams.ts';
import { readCertificate } from '../../../publishing/status-pages/definitions/certificates.ts';
import { readPlaces } from '../../../publishing/status-pages/definitions/places.ts';
import { readPublication } from '../../../publishing/status-pages/definitions/publication.ts';
import { readAffectedClients } from '../../../publishing/status-pages/view/affected-clients.ts';
import { assignMonitors } from '../../../platform/clients/index.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { selectSelectable } from '../../../platform/store/selectable-table.ts';
import { readComponents } from '../../../publishing/status-pages/view/components.ts';
import { readEntriesOf, readOngoing } from '../../../publishing/status-pages/view/ongoing.ts';
import { filesToExport } from '../../../publishing/status-pages/export.ts';
import { requireStatusPage } from '../../../publishing/status-pages/definitions/directory.ts';
import { selectStatusPages } from '../../../publishing/status-pages/tables/status-pages-table.ts';
import { paginate, BY_SLUG } from '../../http/pagination.ts';
import { etagOfState } from '../../http/preconditions.ts';
import { hasPage, pagesWithin } from '../../../publishing/status-pages/definitions/teams.ts';
import { requireReach } from './updates.ts';
import { ofPage } from './teams.ts';
import { placeMonitors } from '../../../platform/teams/index.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import { STATUS_PAGES } from '../../../publishing/status-pages/definitions/resource.ts';
import { CHANGES_REFERRER } from '../../http/gap-review.ts';

const MAX_PAGES = 500;
const Path = Strict({ id: Slug });

export function definitionRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'status pages');

  api.get('/v1/status-pages', {
    scope: 'pages:read',
    teams: 'filtered',
    summary: 'List status pages, by id',
    querystring: Strict({ ...PageQuery.properties, owner: Type.Optional(OwnerName) }),
    response: { 200: PageOf(StatusPage) },
    handler: async (request) => {
      const { query } = request;
      const among = await pagesWithin(database, reachIn(request));
      return paginate(query, BY_SLUG, (after, limit) =>
        selectStatusPages(database, after ?? '', limit, query.owner, among),
      );
    },
  });

  new ResourceRoutes(api, context, {
    kind: STATUS_PAGE_KIND,
    storage: STATUS_PAGES,
    config: CHANGES_REFERRER,
    reviewDeletion: () => ['Its address, feeds and badges stop working.'],
    show: ({ definition }) => definition,
    etagOf: ({ definition, passwordDigest }) =>
      etagOfState(passwordDigest === null ? definition : [definition, passwordDigest]),
    onChanged: () => context.directory.refresh(),
  })
    .addGet()
    .addWrites();

  api.get('/v1/status-pages/:id/files', {
    config: { isLong: true },
    scope: 'pages:read',
    teams: ofPage,
    summary: 'Export a status page as files for another host',
    params: Path,
    querystring: Strict({ base: StatusPageFiles.properties.base }),
    response: { 200: StatusPageFiles },
    handler: async ({ params, query }) =>
      filesToExport((await requireStatusPage(database, params.id)).page, query.base, context),
  });

  contentRoutes(api, context);
  publicationRoutes(api, context);
}

function contentRoutes(api: Endpoints, { database, settings, clock }: ApiContext): void {
  api.get('/v1/status-pages/:id/components', {
    scope: 'pages:read',
    teams: ofPage,
    summary: 'List the components that a status page shows now',
    params: Path,
    response: { 200: PageComponentList },
    handler: async ({ params }) => ({
      components: await readComponents(
        database,
        (await requireStatusPage(database, params.id)).page,
      ),
    }),
  });

  api.get('/v1/public-incidents', {
    config: { isLong: true },
    scope: 'pages:read',
    teams: 'filtered',
    summary: `List the ongoing incidents on the first ${MAX_PAGES} status pages, as visitors see them`,
    querystring: Strict({
      /** Instead, the entries that an update on this measured incident appears in, also resolved ones. */
      incident: Type.Optional(Uuid7),
      group: Type.Optional(
        Type.Boolean({
          description:
            'With `incident`: also the entries of its group that an update does not reach, and the affected clients.',
        }),
      ),
    }),
    response: {
      200: Strict({
        data: Type.Array(OngoingIncident),
        clients: Type.Optional(Type.Array(AffectedClient)),
      }),
    },
    handler: async (request) => {
      const { incident, group = false } = request.query;
      if (incident !== undefined) await requireReach(request, database, incident);
      const reach = reachIn(request);
      const among = await pagesWithin(database, reach);
      const data: OngoingIncident[] = [];
      for (const page of await selectStatusPages(database, '', MAX_PAGES, null, among))
        data.push(
          ...(await (incident === undefined
            ? readOngoing(database, page, clock())
            : readEntriesOf(database, page, incident, clock()))),
        );
      if (incident === undefined || !group)
        return { data: data.filter(({ reached }) => reached !== false) };
      return {
        data,
        clients: reach.isLimited ? [] : await readAffectedClients(database, incident),
      };
    },
  });

  api.get('/v1/status-pages/:id/certificate', {
    scope: 'pages:read',
    teams: ofPage,
    summary: 'Show the certificate of the custom domain of a status page',
    params: Path,
    response: { 200: DomainCertificate },
    handler: async ({ params }) => {
      const { page } = await requireStatusPage(database, params.id);
      return readCertificate(page, settings.tls?.domainsFolder, clock());
    },
  });
}

/** What an edit would publish. */
function publicationRoutes(api: Endpoints, { database }: ApiContext): void {
  api.post('/v1/public-places', {
    // Anyone who edits monitors must be able to tell, also without access to pages.
    scope: 'monitors:read',
    teams: 'filtered',
    summary:
      'List the status pages that show a monitor, or would once it is saved; changes nothing',
    body: PlacesQuery,
    response: { 200: Strict({ places: Type.Array(PublicPlace), client: Type.Optional(Slug) }) },
    handler: async (request) => {
      const reach = reachIn(request);
      const [placed] = await placeMonitors(database, reach, [request.body]);
      if (placed === undefined || !reach.has(placed)) return { places: [] };
      const [stored] = await selectSelectable(database, [placed.id]);
      const monitor = (await assignMonitors(database))(placed, stored);
      const { client } = monitor;
      return { places: await readPlaces(database, monitor), ...(client && { client }) };
    },
  });

  api.post('/v1/public-monitors', {
    config: { isLong: true },
    // It names any monitor of the caller's teams, as only a writer of pages could otherwise.
    scope: 'pages:write',
    teams: 'filtered',
    summary:
      'List the monitors that a status page would begin to show once it is saved; changes nothing',
    body: PublicationQuery,
    response: { 200: PagePublication },
    handler: async (request) => {
      const [{ body }, reach] = [request, reachIn(request)];
      if (body.id !== undefined && !(await hasPage(database, reach, body.id)))
        throw notFound(`status page ${body.id}`);
      return readPublication(database, body, reach);
    },
  });
}
