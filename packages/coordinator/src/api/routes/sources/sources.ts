/** Routes that manage sources. */
import {
  Slug,
  SourceResource,
  SourceTest,
  Strict,
  covers,
  SOURCE_KIND,
  plural,
} from '@trustmonitor/protocol';
import { raiseTest, rotateKey } from '../../../alerting/sources/change.ts';
import { FORMATS } from '../../../alerting/sources/formats/index.ts';
import { signKey } from '../../../alerting/sources/keys.ts';
import {
  countAlerts,
  selectSources,
  type StoredSource,
} from '../../../alerting/sources/sources-table.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { callerIn } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { amongAll, ResourceRoutes } from '../../http/resources/routes.ts';
import { SOURCES } from '../../../alerting/sources/resource.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Slug });

export function sourceRoutes(app: Router, context: ApiContext): void {
  const { database, clock, settings } = context;
  const api = endpoints(app, 'sources');

  const { operations } = new ResourceRoutes(api, context, {
    kind: SOURCE_KIND,
    storage: SOURCES,
    show: async (stored, request, db) => ({
      ...(await showSource(stored, db)),
      ...(covers(callerIn(request).scopes, 'channels:write') && {
        address: showAddress(stored, context),
      }),
    }),
    notes: { write: 'A source keeps its key.', delete: 'This resolves its open alerts.' },
    async reviewDeletion({ definition }) {
      const { open } = await countAlerts(database, definition.id);
      return [
        'Its address stops working, so the alerts of its sender reach nobody.',
        open > 0 && `This resolves ${plural(open, 'open alert')}.`,
      ];
    },
    missing: (id) => notFound(`source ${id}`, '`trustmonitor sources` lists existing ones.'),
  })
    .addList<StoredSource>({
      select: amongAll(() => selectSources(database)),
      show: (stored) => showSource(stored, database),
    })
    .addGet()
    .addWrites();

  api.post('/v1/sources/:id/test', {
    scope: 'channels:write',
    summary: 'Raise a critical test alert, which pages like a real one and resolves after an hour',
    params: Path,
    response: { 200: SourceTest },
    handler: async ({ params: { id }, actor }) => ({
      warning: await raiseTest(database, id, { actor, atMs: clock(), apiUrl: settings.publicUrl }),
    }),
  });

  api.post('/v1/sources/:id/rotate', {
    scope: 'channels:write',
    summary: 'Give a source a new key; the old one stops working',
    params: Path,
    response: { 200: SourceResource },
    review: ({ params: { id } }) =>
      describeAct('Rotate', 'key', `of ${id}`, [
        'The old key stops working, so alerts are lost until the sender has the new address.',
      ]),
    handler: async ({ params: { id }, actor }, reply) => {
      await rotateKey(database, id, actor);
      return (await operations.get(reply)) as SourceResource;
    },
  });
}

async function showSource(stored: StoredSource, database: Queryable): Promise<SourceResource> {
  const { definition, owner, firedAt, problem } = stored;
  const { open: openAlerts } = await countAlerts(database, definition.id);
  const lastFiredAt = firedAt?.toISOString() ?? null;
  return {
    ...definition,
    owner,
    openAlerts,
    unreadableAlerts: stored.unreadable,
    unreachedAlerts: stored.unreached.reduce((sum, { count }) => sum + count, 0),
    lastFiredAt,
    lastProblem: problem,
  };
}

function showAddress(
  { definition, keyId }: StoredSource,
  { secretBox, settings }: ApiContext,
): SourceResource['address'] {
  const format = FORMATS[definition.type];
  const key = signKey(secretBox, keyId);
  const url = settings.publicUrl + format.path(key);
  const snippet = format.writeSnippet(definition, { url, key });
  return { url, key, instructions: format.instructions, snippet };
}
