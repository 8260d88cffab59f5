/** Signed reports of the uptime of a monitor or a group. */
import type { Span } from '@trustmonitor/evidence';
import {
  formatTimestamp,
  REPORT_MEDIA_TYPES,
  ReportList,
  ReportPresentation,
  requireTimezone,
  Slug,
  Strict,
  TrustMonitorError,
  RequestTime,
  parseTimestamp,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { secured } from '../../http/browser.ts';
import { previewPage } from '../../../publishing/documents/report/page.ts';
import {
  draftSheet,
  loadReport,
  type DocumentDeps,
} from '../../../publishing/documents/report/load.ts';
import { listSenders, requireSender } from '../../../publishing/documents/report/sender.ts';
import { cosignBundleOf } from '../../../history/evidence/sigstore/export.ts';
import { isMonth, periodOfMonth } from '../../../publishing/reports/period.ts';
import { reportFileOf } from '../../../publishing/reports/signed-report.ts';
import {
  addVendor,
  reuseRecentPeriod,
  selectionOf,
  signAll,
  summariesOf,
  type Selection,
  type SelectionDeps,
} from '../../../publishing/reports/selection.ts';
import {
  evidenceResponse,
  PDF_RESPONSE,
  sendBundle,
  sendPdf,
  sendSigstore,
  SMALL_QUERY,
} from './send-evidence.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import type { Reach } from '../../../platform/teams/index.ts';
import { requireOwnReports } from '../../../publishing/reports/teams.ts';

const PERIOD = {
  month: Type.Optional(
    Type.String({
      pattern: '^2\\d{3}-(?:0[1-9]|1[0-2])$',
      patternErrorMessage: 'must be a month, such as 2026-01',
      description:
        'Instead of `from` and `to`: a month of `timezone`, or as much of it as has passed.',
    }),
  ),
  from: Type.Optional(RequestTime('Start of the period.')),
  to: Type.Optional(RequestTime('End of the period, exclusive. It must be in the past.')),
  ...ReportPresentation.properties,
};

/** A monitor, a group or a client, and a period. */
export const ReportChoice = Strict({
  monitor: Type.Optional(Slug),
  group: Type.Optional(Type.String({ minLength: 1, maxLength: 200 })),
  client: Type.Optional(Slug),
  ...PERIOD,
});

function requestedPeriod(
  { month, from, to, timezone }: Static<typeof ReportChoice>,
  nowMs: number,
): Span {
  requireTimezone(timezone, '/timezone');
  if (month !== undefined && from === undefined && to === undefined)
    return periodOfMonth(month, nowMs, timezone);
  if (month === undefined && from !== undefined && to !== undefined) {
    return {
      fromMs: parseTimestamp(from),
      toMs: parseTimestamp(to),
    };
  }
  throw new TrustMonitorError('input.invalid', 'name either a month, or both from and to', {
    where: month === undefined ? (from === undefined ? '/from' : '/to') : '/month',
    hint: 'Such as month=2026-01.',
  });
}

const idsOf = ({ monitors }: Selection): string[] => monitors.map(({ monitor }) => monitor);

/** The reports to sign or hand out. Throws `auth.forbidden` if they would name another team's monitors. */
export async function selectionToSign(
  { database, clock }: ApiContext,
  choice: Static<typeof ReportChoice>,
  reach: Reach,
  { withVendor } = { withVendor: true },
): Promise<Selection> {
  const period = requestedPeriod(choice, clock());
  const asked = await selectionOf(database, choice, period, reach);
  const isRunning = choice.month !== undefined && !isMonth(period, choice.timezone ?? 'UTC');
  const chosen = isRunning ? await reuseRecentPeriod(database, asked) : asked;
  await requireSender(database, idsOf(chosen), choice.statusPage);
  const selection = withVendor ? await addVendor(database, chosen, reach) : chosen;
  await requireOwnReports(database, reach, selection);
  return selection;
}

export function reportingParts(context: ApiContext): SelectionDeps {
  const { network, retention } = context.settings;
  return { ...context, network, retention, isLogged: context.transparency !== null };
}

export const documentParts = ({
  database,
  keyRings,
  settings,
  clock,
}: ApiContext): DocumentDeps => ({
  clock,
  retention: settings.retention,
  database,
  keyRings,
  publicUrl: settings.publicUrl,
});

async function signDocument(context: ApiContext, selection: Selection, actor: Actor) {
  const reports = await signAll(selection, actor, reportingParts(context));
  return loadReport(documentParts(context), selection, reports);
}

export function reportRoutes(app: Router, context: ApiContext): void {
  const { database, keyRings } = context;
  const parts = reportingParts(context);
  const api = endpoints(app, 'reports');

  api.get('/v1/monitors/:id/report', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary:
      'Get the uptime report of a period, which `trustmonitor verify` checks offline. It is ' +
      'signed and logged on the first request, and never changes',
    params: Strict({ id: Slug }),
    querystring: Strict({
      ...PERIOD,
      ...SMALL_QUERY,
      format: Type.Optional(Type.Enum(['json', 'pdf', 'cosign'])),
    }),
    response: { 200: evidenceResponse('The report file', REPORT_MEDIA_TYPES.toReversed()) },
    handler: async (request, reply) => {
      const {
        params: { id: monitor },
        query,
        actor,
      } = request;
      const isPdf = query.format === 'pdf';
      const selection = await selectionToSign(context, { ...query, monitor }, reachIn(request), {
        withVendor: isPdf,
      });
      if (isPdf) return sendPdf(reply, await signDocument(context, selection, actor));
      const [signed = null] = await signAll(selection, actor, parts);
      const report = found(signed, `monitor ${monitor}`);
      if (query.format === 'cosign') {
        return sendSigstore(reply, await cosignBundleOf(report, context));
      }
      const bytes = await reportFileOf(database, report, keyRings);
      return sendBundle(reply, bytes, `uptime-${monitor}`, keyRings.root);
    },
  });

  previewRoutes(app, context);

  api.get('/v1/reports/pdf', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary:
      'Get one PDF for a monitor or a group, with the signed report of each monitor attached',
    querystring: Strict({ ...ReportChoice.properties, ...SMALL_QUERY }),
    response: { 200: PDF_RESPONSE },
    handler: async (request, reply) => {
      const { query, actor } = request;
      const selection = await selectionToSign(context, query, reachIn(request));
      return sendPdf(reply, await signDocument(context, selection, actor));
    },
  });
}

function previewRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const parts = reportingParts(context);
  const api = endpoints(app, 'reports');

  api.get('/v1/reports', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'Preview the uptime reports of a monitor or a group, without signing them',
    querystring: ReportChoice,
    response: { 200: ReportList },
    handler: async (request) => {
      const period = requestedPeriod(request.query, clock());
      const selection = await selectionOf(database, request.query, period, reachIn(request));
      const { fromMs, toMs } = selection.period;
      const data = await summariesOf(await addVendor(database, selection, reachIn(request)), parts);
      const senders = await listSenders(database, idsOf(selection));
      return { from: formatTimestamp(fromMs), to: formatTimestamp(toMs), data, senders };
    },
  });

  api.get('/v1/reports/preview', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'Show the first page of the report of a monitor or a group, without signing it',
    querystring: ReportChoice,
    response: {
      200: { description: 'A web page', content: { 'text/html': { schema: Type.Unknown() } } },
    },
    handler: async (request, reply) => {
      const period = requestedPeriod(request.query, clock());
      const selection = await selectionOf(database, request.query, period, reachIn(request));
      await requireSender(database, idsOf(selection), request.query.statusPage);
      const { html, policy } = await previewPage(await draftSheet(parts, selection));
      return secured(reply, policy)
        .type('text/html; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(html);
    },
  });
}
