/** Links to reports: managed with access to incidents, and readable by anyone who has one. */
import { isTrustMonitorError, ReportLinkResource, Slug, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { ReportCache } from '../../../publishing/pdf/report-cache.ts';
import { noticePage, PAGE_POLICY, reportPage } from '../../../publishing/pdf/report-page.ts';
import { selectionDocument } from '../../../publishing/pdf/report.ts';
import { addUnsigned } from '../../../publishing/pdf/documents.ts';
import {
  selectReportLink,
  selectReportLinks,
  type ReportLink,
} from '../../../publishing/reports/links-table.ts';
import { shareReports, withdrawReports } from '../../../publishing/reports/links.ts';
import { reportFilesOf } from '../../../publishing/reports/signed-report.ts';
import { selectReport } from '../../../publishing/reports/reports-table.ts';
import { isOwnLink } from '../../../publishing/reports/teams.ts';
import { idIn, outOfReach, reachIn, type TeamGuard } from '../../http/access/teams.ts';
import { ReportChoice, reportingParts, selectionToSign } from './reports.ts';
import { sendBundle, sendPdf } from './send-evidence.ts';

const id = Type.String({ pattern: '^[A-Za-z0-9_-]{1,64}$' });

const ofLink: TeamGuard = async (request, reach, db) => {
  const link = await selectReportLink(db, idIn(request));
  if (link === null || !(await isOwnLink(db, reach, link))) throw outOfReach('link', idIn(request));
};

export function reportLinkRoutes(app: Router, context: ApiContext): void {
  const { database, settings } = context;
  const api = endpoints(app, 'reports');
  const show = (link: ReportLink): ReportLinkResource => ({
    ...link,
    url: `${settings.publicUrl.replace(/\/$/, '')}/report/${link.id}`,
  });

  api.post('/v1/report-links', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary:
      'Sign the reports of a monitor or a group, and share them with anyone who has the link',
    body: ReportChoice,
    response: { 200: ReportLinkResource },
    handler: async (request) => {
      const selection = await selectionToSign(context, request.body, reachIn(request));
      return show(await shareReports(selection, request.actor, reportingParts(context)));
    },
  });

  api.get('/v1/report-links', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List the links to reports, the newest first',
    response: { 200: Strict({ data: Type.Array(ReportLinkResource) }) },
    handler: async (request) => {
      const [reach, data] = [reachIn(request), [] as ReportLinkResource[]];
      for (const link of await selectReportLinks(database)) {
        if (await isOwnLink(database, reach, link)) data.push(show(link));
      }
      return { data };
    },
  });

  api.delete('/v1/report-links/:id', {
    scope: 'incidents:write',
    teams: ofLink,
    summary: 'Disable a link to reports; the signed reports are kept',
    params: Strict({ id }),
    handler: ({ params, actor }) => withdrawReports(database, params.id, actor),
  });

  publicRoutes(app, context);
}

const readPeriod = ({ from, to }: ReportLink) => ({
  fromMs: Date.parse(from),
  toMs: Date.parse(to),
});

/** The page's files are below its path, so it works behind any prefix. */
function publicRoutes(app: Router, { database, keyRings }: ApiContext): void {
  const options = { ...PUBLIC_PAGE, schema: { hide: true, params: Strict({ id }) } };
  const what = 'report at this address';
  const requireLink = async (key: string) => found(await selectReportLink(database, key), what);
  const filesOf = async (link: ReportLink): Promise<Uint8Array[]> => {
    const reports = [];
    for (const one of link.monitors)
      reports.push(found(await selectReport(database, one, readPeriod(link)), what));
    return reportFilesOf(database, reports, keyRings);
  };
  const cache = new ReportCache();
  const documentsOf = async (link: ReportLink) => {
    const documents = await cache.documentsOf(await filesOf(link), keyRings.root);
    return addUnsigned(database, { ...link, period: readPeriod(link) }, documents);
  };
  const pageOf = async (link: ReportLink | null): Promise<[status: number, html: string]> => {
    if (link === null) return [404, noticePage('gone')];
    try {
      return [200, reportPage(link, await documentsOf(link))];
    } catch (error) {
      if (isTrustMonitorError(error, 'evidence.pending')) return [503, noticePage('pending')];
      throw error;
    }
  };

  app.get('/report/:id', options, async ({ params }, reply) => {
    const [status, html] = await pageOf(await selectReportLink(database, params.id));
    return secured(reply.status(status), PAGE_POLICY)
      .type('text/html; charset=utf-8')
      .header('cache-control', 'no-store')
      .send(html);
  });
  app.get('/report/:id/pdf', options, async ({ params }, reply) => {
    const link = await requireLink(params.id);
    const document = selectionDocument(link.group, await documentsOf(link));
    return sendPdf(reply.header('cache-control', 'no-store'), document);
  });
  app.get('/report/:id/root.json', options, async ({ params }) => {
    await requireLink(params.id);
    return keyRings.root;
  });
  const ofMonitor = { ...options, schema: { hide: true, params: Strict({ id, monitor: Slug }) } };
  app.get('/report/:id/files/:monitor', ofMonitor, async ({ params }, reply) => {
    const link = await requireLink(params.id);
    const monitors = link.monitors.filter((monitor) => monitor === params.monitor);
    const [bytes = null] = await filesOf({ ...link, monitors });
    const name = `uptime-${params.monitor}-${link.from.slice(0, 10)}`;
    return sendBundle(
      reply.header('cache-control', 'no-store'),
      found(bytes, what),
      name,
      keyRings.root,
    );
  });
}
