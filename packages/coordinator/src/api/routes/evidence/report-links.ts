/** Links to reports: managed with access to incidents, and readable by anyone who has one. */
import { readReportScript } from '@trustmonitor/evidence/node';
import { isTrustMonitorError, ReportLinkResource, Slug, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { ReportCache } from '../../../publishing/documents/report/cache.ts';
import { readCalendar } from '../../../publishing/documents/report/calendar.ts';
import { loadReport, type DocumentChoice } from '../../../publishing/documents/report/load.ts';
import { noticePage, reportPage, type Page } from '../../../publishing/documents/report/page.ts';
import {
  selectReportLink,
  selectReportLinks,
  type ReportLink,
} from '../../../publishing/reports/links-table.ts';
import { shareReports, urlOfLink, withdrawReports } from '../../../publishing/reports/links.ts';
import { reportFilesOf } from '../../../publishing/reports/signed-report.ts';
import { listParts, presentationOf } from '../../../publishing/reports/selection.ts';
import { selectReport, type StoredReport } from '../../../publishing/reports/reports-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Part } from '../../../platform/store/tenures/index.ts';
import { isOwnLink } from '../../../publishing/reports/teams.ts';
import { idIn, outOfReach, reachIn, type TeamGuard } from '../../http/access/teams.ts';
import { documentParts, ReportChoice, reportingParts, selectionToSign } from './reports.ts';
import { sendBundle, sendPdf } from './send-evidence.ts';
import { keepShareable } from '../../../publishing/documents/report/readers.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const id = Type.String({ pattern: '^[A-Za-z0-9_-]{1,64}$' });

const ofLink: TeamGuard = async (request, reach, db) => {
  const link = await selectReportLink(db, idIn(request));
  if (link === null || !(await isOwnLink(db, reach, link))) throw outOfReach('link', idIn(request));
};

export function reportLinkRoutes(app: Router, context: ApiContext): void {
  const { database, settings } = context;
  const api = endpoints(app, 'reports');
  const show = (link: ReportLink): ReportLinkResource => {
    const { parts: _parts, ...shown } = link;
    return { ...shown, url: urlOfLink(settings.publicUrl, link) };
  };

  api.post('/v1/report-links', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary:
      'Sign the reports of a monitor or a group, and share them with anyone who has the link',
    body: ReportChoice,
    response: { 200: ReportLinkResource },
    handler: async (request) => {
      const selection = await selectionToSign(context, request.body, reachIn(request));
      await keepShareable(database, selection, listParts(selection));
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
    review: () =>
      describeAct('Disable', 'link', null, [
        'People who have it cannot open its reports any more. The signed reports are kept.',
      ]),
    handler: ({ params, actor }) => withdrawReports(database, params.id, actor),
  });

  publicRoutes(app, context);
}

const readPeriod = ({ from, to }: ReportLink) => ({
  fromMs: Date.parse(from),
  toMs: Date.parse(to),
});

const readChoice = (link: ReportLink): DocumentChoice => ({
  group: link.group,
  period: readPeriod(link),
  presentation: presentationOf(link),
  ...(link.parts === null && { chosenAtMs: Date.parse(link.at) }),
});

const readParts = (link: ReportLink): readonly Part[] =>
  link.parts ?? link.monitors.map((monitor) => ({ monitor, period: readPeriod(link) }));

/** Why a file is withheld is for the operator to know. */
function asNotFound(error: unknown): [] {
  if (isTrustMonitorError(error, 'evidence.withheld')) return [];
  throw error;
}

const OF_MONITOR = {
  ...PUBLIC_PAGE,
  schema: {
    hide: true,
    params: Strict({ id, monitor: Slug }),
    /** Chooses a later time of a monitor that left the group and came back. */
    querystring: Type.Object({ from: Type.Optional(Type.Integer()) }),
  },
};

const WHAT = 'report at this address';

async function readReports(db: Queryable, parts: readonly Part[]): Promise<StoredReport[]> {
  const reports = [];
  for (const { monitor, period } of parts)
    reports.push(found(await selectReport(db, monitor, period), WHAT));
  return reports;
}

/** The page's files are below its path, so it works behind any prefix. */
function publicRoutes(app: Router, context: ApiContext): void {
  const { database, keyRings } = context;
  const options = { ...PUBLIC_PAGE, schema: { hide: true, params: Strict({ id }) } };
  const requireLink = async (key: string) => found(await selectReportLink(database, key), WHAT);
  const cache = new ReportCache();
  const load = async (link: ReportLink) =>
    loadReport(
      { ...documentParts(context), cache },
      readChoice(link),
      await readReports(database, readParts(link)),
    );
  const pageOf = async (link: ReportLink | null): Promise<[status: number, Page]> => {
    if (link === null) return [404, noticePage('gone')];
    try {
      return [200, await reportPage(await load(link), link.id)];
    } catch (error) {
      if (isTrustMonitorError(error, 'evidence.pending')) return [503, noticePage('pending')];
      if (isTrustMonitorError(error, 'evidence.withheld')) return [404, noticePage('gone')];
      throw error;
    }
  };

  app.get('/report/:id', options, async ({ params }, reply) => {
    const [status, { html, policy }] = await pageOf(await selectReportLink(database, params.id));
    return secured(reply.status(status), policy)
      .type('text/html; charset=utf-8')
      .header('cache-control', 'no-store')
      .send(html);
  });
  app.get('/report/:id/pdf', options, async ({ params }, reply) => {
    const report = await load(await requireLink(params.id));
    return sendPdf(reply.header('cache-control', 'no-store'), report);
  });
  app.get('/report/:id/verify.js', options, async ({ params }, reply) => {
    await requireLink(params.id);
    return secured(reply, null)
      .type('text/javascript; charset=utf-8')
      .header('cache-control', 'no-cache')
      .send(Buffer.from(await readReportScript()));
  });
  app.get('/report/:id/root.json', options, async ({ params }) => {
    await requireLink(params.id);
    return keyRings.root;
  });
  app.get('/report/:id/files/:monitor', OF_MONITOR, async ({ params, query }, reply) => {
    const link = await requireLink(params.id);
    const parts = readParts(link).filter(
      ({ monitor, period }) => monitor === params.monitor && period.fromMs >= (query.from ?? 0),
    );
    const reports = await readReports(database, parts.slice(0, 1));
    const [bytes = null] = await reportFilesOf(
      database,
      await keepShareable(database, readChoice(link), reports).catch(asNotFound),
      keyRings,
    );
    const { firstDay } = readCalendar(readPeriod(link), link.timezone ?? 'UTC');
    const name = `uptime-${params.monitor}-${firstDay}`;
    return sendBundle(
      reply.header('cache-control', 'no-store'),
      found(bytes, WHAT),
      name,
      keyRings.root,
    );
  });
}
