/** Turns signed reports into the one model that a download, a link and an email show. */
import { corrected, periodIn } from '@trustmonitor/evidence';
import {
  TrustMonitorError,
  isLoopbackUrl,
  type ReportPresentation,
  type RootFile,
} from '@trustmonitor/protocol';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { awaitSlice, mapInSlices } from '../../../platform/runtime/yield.ts';
import type { Database } from '../../../platform/store/database.ts';
import type { Part } from '../../../platform/store/tenures/index.ts';
import { findLinkUrl } from '../../reports/links.ts';
import type { StoredReport } from '../../reports/reports-table.ts';
import { incidentsOf } from '../../reports/make-report.ts';
import { readOrDraft, type PreviewDeps, type Selection } from '../../reports/selection.ts';
import { reportFilesOf } from '../../reports/signed-report.ts';
import { writeAppendix } from './appendix.ts';
import { describeAuditable, type AuditableDeps } from './auditable.ts';
import { readCalendar, type Calendar } from './calendar.ts';
import { drawUpChart } from './chart.ts';
import type { Report, ReportedFile, Sheet } from './model.ts';
import { joinOutages, listOutages } from './outages.ts';
import { loadParties } from './sender.ts';
import { loadService, type Service } from './service.ts';
import {
  outlineIncident,
  readSignedReport,
  type SignedReport,
  type StatedReport,
} from './signed.ts';
import { listFigures, listNotes, stateResult } from './summary.ts';
import { describeVendor } from './vendor.ts';
import { listCorrectionNotes } from './corrections.ts';
import {
  findReader,
  keepPresent,
  keepShareable,
  noteCoverage,
  readNames,
  type Readership,
} from './readers.ts';

export interface DocumentDeps extends AuditableDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly publicUrl: string;
  readonly cache?: { read(bytes: Uint8Array, root: RootFile): Promise<SignedReport> };
}

export interface DocumentChoice extends Readership {
  readonly presentation: ReportPresentation;
}

/** Throws `evidence.pending` until the witnesses have cosigned the reports, and `evidence.withheld`. */
export async function loadReport(
  deps: DocumentDeps,
  choice: DocumentChoice,
  reports: readonly StoredReport[],
): Promise<Report> {
  const kept = await keepShareable(deps.database, choice, reports);
  const files = await reportFilesOf(deps.database, kept, deps.keyRings);
  return composeReport(deps, choice, files, reports);
}

const readPart = ({ predicate }: StatedReport): Part => ({
  monitor: predicate.monitor,
  period: periodIn(predicate),
});

const isSame = (a: Part, b: Part): boolean =>
  a.monitor === b.monitor && a.period.fromMs === b.period.fromMs;

/** Whether the monitor left and came back, and this is not its first time. */
const isReturn = (part: Part, all: readonly Part[]): boolean =>
  all.some(({ monitor, period }) => monitor === part.monitor && period.fromMs < part.period.fromMs);

/** Returns the name of each part's row. */
async function readLabels(
  db: Database,
  choice: Readership,
  parts: readonly Part[],
  { showTime }: Calendar,
) {
  const findName = await readNames(db, choice, parts);
  return (part: Part): string =>
    isReturn(part, parts)
      ? `${findName(part)} (from ${showTime(part.period.fromMs)})`
      : findName(part);
}

/** `chosen`: what was asked for, if the files of some are withheld. */
export async function composeReport(
  deps: Omit<DocumentDeps, 'keyRings'> & { readonly keyRings: Pick<KeyRings, 'root'> },
  choice: DocumentChoice,
  signedFiles: readonly Uint8Array[],
  chosen?: readonly Part[],
): Promise<Report> {
  const { database, keyRings, cache = { read: readSignedReport } } = deps;
  const { group, period, presentation } = choice;
  const calendar = readCalendar(period, presentation.timezone ?? 'UTC');
  const nameFile = (what: string): string => `uptime-${what}-${calendar.firstDay}`;
  const [services, files] = [[] as Service<SignedReport>[], [] as ReportedFile[]];
  const read: { bytes: Uint8Array; signed: SignedReport }[] = [];
  for (const bytes of signedFiles)
    read.push({ bytes, signed: await cache.read(bytes, keyRings.root) });
  const included = read.map(({ signed }) => readPart(signed));
  const parts = chosen ?? included;
  const findLabel = await readLabels(database, choice, included, calendar);
  for (const { bytes, signed } of read) {
    const part = readPart(signed);
    const [{ monitor }, label] = [part, findLabel(part)];
    const [name, path] = isReturn(part, parts)
      ? [`${nameFile(monitor)}-${files.length + 1}`, `${monitor}?from=${part.period.fromMs}`]
      : [nameFile(monitor), monitor];
    files.push({ name, path, bytes, monitor, label, claim: signed.claim });
    if (group !== null || services.length === 0)
      services.push(
        await loadService(database, label, signed, calendar.slots, findReader(choice, part)),
      );
  }
  const [own, vendor] = files;
  if (own === undefined) throw new TrustMonitorError('internal', 'a document has no report');
  services.sort(byName);
  const withheld = parts.filter((part) => !included.some((one) => isSame(one, part)));
  const sheet = await composeSheet(database, choice, { services, withheld }, calendar);
  const url = await findLinkUrl(deps, { ...choice, parts });
  const compared =
    group === null && vendor !== undefined
      ? [await describeVendor(database, own.monitor, vendor, period)]
      : [];
  const findFileName = (signed: SignedReport): string =>
    files[read.findIndex((one) => one.signed === signed)]?.name ?? '';
  const appendix = [
    ...compared,
    ...(await writeAppendix(services, findFileName, keyRings.root, deps.publicUrl)),
  ];
  const auditable = await describeAuditable(
    deps,
    services.map(({ signed }) => signed.predicate),
  );
  return {
    ...sheet,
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
    asOf: new Date(
      Math.max(...services.map(({ signed }) => Date.parse(signed.predicate.recordedAt))),
    ),
    // The same in every month: no file proves the time between outages, or that none is left out.
    trust: `You have to trust ${sheet.sender.name ?? 'the sender of this report'} to have measured correctly and left nothing out; a digital signature shows that the totals have not been changed since. ${auditable}`,
    // No recipient could open it.
    url: isLoopbackUrl(deps.publicUrl) ? null : url,
    appendix,
    files,
  };
}

/** The first page of reports that are signed, or as they would be signed now. Signs nothing. */
export async function draftSheet(deps: PreviewDeps, selection: Selection): Promise<Sheet> {
  const { database } = deps;
  const { monitors, period, presentation } = selection;
  const calendar = readCalendar(period, presentation.timezone ?? 'UTC');
  const services: Service[] = [];
  const parts = monitors.map((one) => ({ ...one, period: one.period ?? period }));
  const kept = await keepShareable(database, selection, parts);
  const findLabel = await readLabels(database, selection, kept, calendar);
  for (const one of kept) {
    const { predicate: stated, uncountedMs } = await readOrDraft(one, period, deps);
    const listed = new Set(stated.incidents.map(({ incident }) => incident));
    const all = (await incidentsOf(database, one.monitor, one.period)).map(({ steps }) => steps);
    const steps = all.filter(([first]) => listed.has(first.incident));
    const predicate = corrected(stated, uncountedMs);
    const incidents = await mapInSlices(steps, (own) => outlineIncident(own, predicate));
    const [name, draft] = [findLabel(one), { predicate, incidents, fault: null }];
    services.push(
      await loadService(database, name, draft, calendar.slots, findReader(selection, one)),
    );
  }
  const withheld = parts.filter((one) => !kept.includes(one));
  return composeSheet(database, selection, { services: services.sort(byName), withheld }, calendar);
}

const byName = (a: Service, b: Service): number =>
  a.name.localeCompare(b.name, 'en', { numeric: true });

async function composeSheet(
  database: Database,
  choice: DocumentChoice,
  { services, withheld }: { services: readonly Service[]; withheld: readonly Part[] },
  calendar: Calendar,
): Promise<Sheet> {
  const covered = services.map(({ signed }) => readPart(signed));
  const { group, presentation } = choice;
  const present = await keepPresent(database, choice, covered);
  const parties = await loadParties(database, present, presentation.statusPage);
  await awaitSlice();
  const outages = joinOutages(services);
  const subject = group ?? services[0]?.name ?? '';
  return {
    title: `Uptime of ${subject}, ${calendar.period}`,
    ...parties,
    subject,
    period: calendar.period,
    dates: calendar.dates,
    result: stateResult(services, outages, withheld.length === 0),
    figures: listFigures(services, outages, withheld.length === 0),
    chart: drawUpChart(services, calendar),
    notes: [
      ...listNotes(services, calendar),
      ...listCorrectionNotes(services, calendar),
      ...(await noteCoverage(database, choice, { covered, withheld }, calendar)),
    ],
    outages: listOutages(services, outages, calendar),
  };
}
