/** A monitor's history from the tool that it was imported from. */
import { ImportedHistory, ImportedHistoryInput, Slug, Strict } from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { selectImportedHistory } from '../../../history/imported/imported-table.ts';
import { replaceImportedHistory } from '../../../history/imported/replace.ts';
import { requireMonitor } from '../../../manage/monitors/change.ts';
import { ofMonitor } from '../../http/access/teams.ts';

const params = Strict({ id: Slug });

export function importedHistoryRoutes(app: Router, { database, clock }: ApiContext): void {
  const api = endpoints(app, 'history');

  async function show(monitor: string): Promise<ImportedHistory> {
    const [stored] = await selectImportedHistory(database, [monitor]);
    if (stored === undefined) return { monitor, source: null, importedAt: null, days: [] };
    return { ...stored, importedAt: stored.importedAt.toISOString() };
  }

  api.get('/v1/monitors/:id/imported-history', {
    scope: 'monitors:read',
    teams: ofMonitor,
    operationId: 'getImportedHistory',
    summary: 'Show the daily totals that another tool measured; they are not signed',
    params,
    response: { 200: ImportedHistory },
    handler: async ({ params: { id } }) => {
      await requireMonitor(database, id);
      return show(id);
    },
  });

  api.put('/v1/monitors/:id/imported-history', {
    scope: 'monitors:write',
    teams: ofMonitor,
    operationId: 'replaceImportedHistory',
    summary: 'Replace the daily totals that another tool measured; no days remove them',
    params,
    body: ImportedHistoryInput,
    response: { 200: ImportedHistory },
    handler: async ({ params: { id }, body, actor }) => {
      await requireMonitor(database, id);
      await replaceImportedHistory(database, { ...body, monitor: id, actor }, clock());
      return show(id);
    },
  });
}
