/** One monitor's part of the transparency log, for a third party with access to only that one. */
import {
  Count,
  Envelope,
  evidenceScopeOf,
  MonitorLogResource,
  Slug,
  Strict,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { provenRule } from '../../../history/evidence/evidence.ts';
import { selectRecoveredRecords } from '../../../history/evidence/log/gap-table.ts';
import { selectMarkedDocuments } from '../../../history/evidence/rules/markers-table.ts';
import { selectFirstRule } from '../../../history/evidence/rules/rules-table.ts';
import { requireScope } from '../../http/access/auth.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { requireAuditable } from '../../http/old-auditors.ts';

const PAGE = 200;

export function monitorLogRoutes(app: Router, { database, keyRings }: ApiContext): void {
  endpoints(app, 'log').get('/log/monitors/:id', {
    scope: 'token',
    summary: "List a monitor's logged records and reports; needs the scope evidence:ID:read",
    params: Strict({ id: Slug }),
    querystring: Strict({ after: Type.Optional(Count) }),
    response: { 200: MonitorLogResource },
    handler: async (request) => {
      const { id } = request.params;
      const { after = 0 } = request.query;
      requireScope(request, evidenceScopeOf(id));
      const first = await selectFirstRule(database, id);
      if (first === null) {
        throw new TrustMonitorError('not_found', `the log has no rule of a monitor ${id}`, {
          hint: 'Check the id. `trustmonitor doctor` shows whether this network logs rules.',
        });
      }
      const documents = await selectMarkedDocuments(database, id, after, PAGE);
      requireAuditable(request, documents);
      return {
        salt: first.salt,
        rule: await provenRule(database, first, keyRings.ring),
        documents,
        next: documents.length < PAGE ? null : after + PAGE,
      };
    },
  });

  endpoints(app, 'log').get('/log/monitors/:id/recovered', {
    scope: 'token',
    summary:
      "List a monitor's records that witnesses gave back after a restore; needs the scope evidence:ID:read",
    params: Strict({ id: Slug }),
    response: { 200: Type.Array(Envelope) },
    handler: (request) => {
      requireScope(request, evidenceScopeOf(request.params.id));
      return selectRecoveredRecords(database, request.params.id);
    },
  });
}
