/** Turns signed reports into the one model that a download, a link and an email show. */
import type { Span } from '@trustmonitor/evidence';
import { TrustMonitorError, type ReportPresentation, type RootFile } from '@trustmonitor/protocol';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { awaitSlice } from '../../../platform/runtime/yield.ts';
import type { Database } from '../../../platform/store/database.ts';
import { findLinkUrl } from '../../reports/links.ts';
import { selectReportedMonitors, type StoredReport } from '../../reports/reports-table.ts';
import { reportFilesOf } from '../../reports/signed-report.ts';
import { writeAppendix } from './appendix.ts';
import { describeAuditable, type AuditableDeps } from './auditable.ts';
import { readCalendar } from './calendar.ts';
import { drawUpChart } from './chart.ts';
import type { Report, ReportedFile } from './model.ts';
import { joinOutages, listOutages } from './outages.ts';
import { loadSender } from './sender.ts';
import { loadService, type Service } from './service.ts';
import { readSignedReport, type SignedReport } from './signed.ts';
import { listFigures, listNotes, stateResult } from './summary.ts';
import { describeVendor } from './vendor.ts';

export interface DocumentDeps extends AuditableDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly publicUrl: string;
  readonly cache?: { read(bytes: Uint8Array, root: RootFile): Promise<SignedReport> };
}

export interface DocumentChoice {
  /** Null for one monitor. A second report is then its vendor's. */
  readonly group: string | null;
  readonly period: Span;
  readonly presentation: ReportPresentation;
}

/** Throws `evidence.pending` until the witnesses have cosigned the reports. */
export async function loadReport(
  deps: DocumentDeps,
  choice: DocumentChoice,
  reports: readonly StoredReport[],
): Promise<Report> {
  return composeReport(deps, choice, await reportFilesOf(deps.database, reports, deps.keyRings));
}

export async function composeReport(
  deps: Omit<DocumentDeps, 'keyRings'> & { readonly keyRings: Pick<KeyRings, 'root'> },
  choice: DocumentChoice,
  signedFiles: readonly Uint8Array[],
): Promise<Report> {
  const { database, keyRings, cache = { read: readSignedReport } } = deps;
  const { group, period, presentation } = choice;
  const calendar = readCalendar(period, presentation.timezone ?? 'UTC');
  const nameFile = (what: string): string => `uptime-${what}-${calendar.firstDay}`;
  const [services, files] = [[] as Service[], [] as ReportedFile[]];
  for (const bytes of signedFiles) {
    const signed = await cache.read(bytes, keyRings.root);
    const { monitor } = signed.predicate;
    const label = (await selectReportedMonitors(database, [monitor]))[0]?.name ?? monitor;
    files.push({ name: nameFile(monitor), bytes, monitor, label, claim: signed.claim });
    if (group !== null || services.length === 0)
      services.push(await loadService(database, label, signed, calendar.slots));
  }
  const [own, vendor] = files;
  if (own === undefined) throw new TrustMonitorError('internal', 'a document has no report');
  const collator = new Intl.Collator('en', { numeric: true });
  services.sort((a, b) => collator.compare(a.name, b.name));
  const monitors = services.map(({ signed }) => signed.predicate.monitor);
  const sender = await loadSender(database, monitors, presentation.statusPage);
  const url = await findLinkUrl(deps, { ...choice, monitors: files.map(({ monitor }) => monitor) });
  const compared =
    group === null && vendor !== undefined
      ? [await describeVendor(database, own.monitor, vendor, period)]
      : [];
  const appendix = [
    ...compared,
    ...(await writeAppendix(services, nameFile, keyRings.root, deps.publicUrl)),
  ];
  const auditable = await describeAuditable(
    deps,
    services.map(({ signed }) => signed.predicate),
  );
  await awaitSlice();
  const outages = joinOutages(services);
  const subject = group ?? own.label;
  return {
    kind: 'report',
    name:
      group === null
        ? own.name
        : nameFile(
            group
              .toLowerCase()
              .match(/[a-z0-9]+/g)
              ?.join('-') ?? 'group',
          ),
    title: `Uptime of ${subject}, ${calendar.period}`,
    asOf: new Date(
      Math.max(...services.map(({ signed }) => Date.parse(signed.predicate.recordedAt))),
    ),
    sender,
    subject,
    period: calendar.period,
    dates: calendar.dates,
    result: stateResult(services, outages),
    figures: listFigures(services, outages),
    chart: drawUpChart(services, calendar),
    notes: listNotes(services, calendar),
    outages: listOutages(services, outages, calendar),
    // The same in every month: no file proves the time between outages, or that none is left out.
    trust: `You have to trust ${sender.name ?? 'the sender of this report'} to have measured correctly and left nothing out; a digital signature shows that the totals have not been changed since. ${auditable}`,
    url,
    appendix,
    files,
  };
}
