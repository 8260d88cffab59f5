/** Emails a report on request. */
import { ReportEmail, ReportEmailOutcome, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import { emailReportsNow } from '../../../publishing/sla/email.ts';
import { requireScope } from '../../http/access/auth.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ReportChoice, reportingParts, selectionToSign } from './reports.ts';

export function reportEmailRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'reports').post('/v1/report-emails', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary:
      'Sign the reports of a monitor or a group, and email them now, without retries. Needs channels:write',
    body: Strict({ ...ReportChoice.properties, email: ReportEmail }),
    response: { 200: Strict({ deliveries: Type.Array(ReportEmailOutcome) }) },
    handler: async (request) => {
      const { body, actor } = request;
      // As for an SLA's recipients: it makes a channel write to any address.
      requireScope(request, 'channels:write');
      const selection = await selectionToSign(context, body, reachIn(request));
      const deps = {
        ...reportingParts(context),
        ...context,
        publicUrl: context.settings.publicUrl,
      };
      return { deliveries: await emailReportsNow(selection, body.email, actor, deps) };
    },
  });
}
