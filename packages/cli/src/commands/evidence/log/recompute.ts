/** `trustmonitor log audit --report FILE` */
import { PDF_PAGES_UNSIGNED } from '@trustmonitor/evidence';
import { locateApi } from '@trustmonitor/cli-base/api/locate';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import type { ApiDataOptions } from '../../../platform/input/options.ts';
import { auditReport, type ReportAudit } from '@trustmonitor/auditor/recompute/audit-report';
import { openReports } from '@trustmonitor/auditor/recompute/open-reports';
import { renderProgress, renderReportAudit } from '@trustmonitor/auditor/recompute/print';
import { readPinned } from '../pinned-root.ts';

interface Options extends ApiDataOptions {
  readonly root?: string;
  readonly monitor?: string;
}

const EXIT_OF_ANSWER = { agrees: EXIT.ok, missing: EXIT.failed, 'cannot-tell': EXIT.indeterminate };

/** Of several reports, the worst answer counts. */
export async function recomputeReports(
  path: string,
  options: Options,
  { terminal, settings }: Context,
): Promise<ExitCode> {
  const known = await readPinned(options, settings);
  const opened = await openReports(path, known, options.monitor);
  const client = new LogClient(transportTo(await locateApi(options, settings)));
  if (opened.some(({ isAttached }) => isAttached)) terminal.say(PDF_PAGES_UNSIGNED);
  const reports: ReportAudit[] = [];
  for (const one of opened) {
    const startMs = performance.now();
    const audit = await auditReport(one, client, (share) =>
      terminal.progress(renderProgress(share, performance.now() - startMs)),
    );
    if (options.json !== true)
      terminal.print(renderReportAudit(audit, terminal.paint) + (opened.length > 1 ? '\n' : ''));
    reports.push(audit);
  }
  const count = (wanted: ReportAudit['answer']): number =>
    reports.filter((one) => one.answer === wanted).length;
  const answer = (['missing', 'cannot-tell'] as const).find((one) => count(one) > 0) ?? 'agrees';
  if (options.json === true) terminal.json({ answer, reports });
  else if (reports.length > 1) {
    terminal.print(
      `${reports.length} reports: ${count('agrees')} AGREES, ${count('missing')} MISSING, ${count('cannot-tell')} CANNOT TELL`,
    );
  }
  return EXIT_OF_ANSWER[answer];
}
