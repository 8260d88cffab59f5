/** The reports of one monitor or of a group, for one period. */
import {
  corrected,
  coverageOf,
  headlineFacts,
  historyOf,
  parseUptimeStatement,
  payloadOf,
  shortfallOf,
  type Span,
} from '@trustmonitor/evidence';
import {
  MAX_GROUP_REPORTS,
  MINUTE_MS,
  PAYLOAD_TYPES,
  TrustMonitorError,
  describeSubject,
  type ReportPresentation,
  type ReportSummary,
} from '@trustmonitor/protocol';
import { tooLarge } from '../../platform/runtime/errors.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { draftReport, incidentsOf, makeReport, type DraftingDeps } from './make-report.ts';
import { beginAfterInherited } from './inherited.ts';
import { requirePeriod } from './period.ts';
import {
  selectRecentEnd,
  selectReport,
  selectReportedMonitors,
  type ReportedMonitor,
  type StoredReport,
} from './reports-table.ts';
import { findClientOfGroup, requireAnyClient } from '../../platform/clients/index.ts';
import {
  selectClientParts,
  selectGroupId,
  selectGroupParts,
  type Part,
} from '../../platform/store/tenures/index.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { compareWithVendor, findVendor } from './vendor.ts';
import { stopHolding } from '../../platform/store/held-commit.ts';
import { loadCorrected } from './corrections.ts';
import { loadUnsigned } from './unsigned.ts';

export interface Selection {
  /** The name of its client or group. Null for one monitor. */
  readonly group: string | null;
  /** Outside a group: the monitor and, after `addVendor`, its vendor. */
  readonly monitors: readonly ReportedMonitor[];
  readonly period: Span;
  readonly presentation: ReportPresentation;
}

/** The subjects of its signed reports. */
export const listParts = ({ monitors, period }: Pick<Selection, 'monitors' | 'period'>): Part[] =>
  monitors.map((one) => ({ monitor: one.monitor, period: one.period ?? period }));

/** Without the default zone, so that the same report has one link. */
export const presentationOf = ({
  timezone,
  statusPage,
}: ReportPresentation): ReportPresentation => ({
  ...(timezone !== undefined && timezone !== 'UTC' && { timezone }),
  ...(statusPage !== undefined && { statusPage }),
});

/** The report of a client's group is that client's. `parts` is null if the choice names no client and no group that exists. */
async function selectWhole(
  db: Queryable,
  { group, client }: { readonly group?: string; readonly client?: string },
  period: Span,
) {
  if (client !== undefined) {
    const { name } = await requireAnyClient(db, client);
    return { group: name, parts: await selectClientParts(db, client, period) };
  }
  if (group === undefined) return { group, parts: null };
  const owner = await findClientOfGroup(db, group);
  if (owner !== null) return { group, parts: await selectClientParts(db, owner.id, period) };
  const groupId = await selectGroupId(db, group);
  return { group, parts: groupId === null ? null : await selectGroupParts(db, groupId, period) };
}

/** Throws `input.invalid`, `not_found` or `input.too_large`. */
export async function selectionOf(
  db: Queryable,
  choice: ReportPresentation & {
    readonly monitor?: string;
    readonly group?: string;
    readonly client?: string;
  },
  period: Span,
  reach: Reach,
): Promise<Selection> {
  const { monitor } = choice;
  if ([monitor, choice.group, choice.client].filter((one) => one !== undefined).length !== 1) {
    throw new TrustMonitorError('input.invalid', 'name either a monitor or a group, or a client', {
      where: '/monitor',
      hint: 'Such as monitor=checkout, or group=Payments.',
    });
  }
  const { group, parts } = await selectWhole(db, choice, period);
  const named =
    parts === null
      ? await selectReportedMonitors(db, monitor === undefined ? [] : [monitor])
      : await beginAfterInherited(db, parts);
  const own = await reach.among(
    db,
    named.map((one) => one.monitor),
  );
  const monitors = named.filter((one) => own.has(one.monitor));
  if (monitors.length === 0) {
    const whole = choice.client === undefined ? `group ${group}` : `client ${choice.client}`;
    const what = group === undefined ? `monitor ${monitor}` : whole;
    if (parts === null || reach.isLimited)
      throw new TrustMonitorError('not_found', `there is no ${what}`);
    throw new TrustMonitorError('not_found', `the ${what} had no monitor in that period`, {
      hint: 'It covers each monitor from the time that it joined. Choose a later period, or the report of one monitor.',
    });
  }
  if (monitors.length > MAX_GROUP_REPORTS) {
    const message = `the group has more than ${MAX_GROUP_REPORTS} monitors`;
    throw tooLarge('/group', message, 'Report its monitors one by one.');
  }
  return { group: group ?? null, monitors, period, presentation: presentationOf(choice) };
}

const REUSE_MS = 5 * MINUTE_MS;

/** The running month grows. If each retry signed another report, witnesses would never have cosigned the one that is asked for. */
export async function reuseRecentPeriod(db: Queryable, selection: Selection): Promise<Selection> {
  const { period } = selection;
  const growing = listParts(selection).find((part) => part.period.toMs === period.toMs);
  const toMs = growing && (await selectRecentEnd(db, growing.monitor, growing.period, REUSE_MS));
  if (toMs === undefined || toMs === null) return selection;
  const monitors = selection.monitors.map((one) =>
    one.period ? { ...one, period: { ...one.period, toMs: Math.min(one.period.toMs, toMs) } } : one,
  );
  // A monitor that has joined since then needs a new report.
  if (monitors.some((one) => one.period && one.period.fromMs >= toMs)) return selection;
  return { ...selection, monitors, period: { ...period, toMs } };
}

/** A document about one monitor also covers its vendor. */
export async function addVendor(
  db: Queryable,
  selection: Selection,
  reach: Reach,
): Promise<Selection> {
  const {
    group,
    monitors: [own],
    period,
  } = selection;
  if (group !== null || own === undefined) return selection;
  const vendor = await findVendor(db, own.monitor, period, reach);
  return vendor === null ? selection : { ...selection, monitors: [own, vendor] };
}

export interface PreviewDeps extends DraftingDeps {
  readonly retention: Pick<Retention, 'rawDays' | 'hourDays'>;
}

export interface SelectionDeps extends PreviewDeps {
  readonly reportKey: Pick<ReportKey, 'inForce'>;
}

/** Signs those that are not signed yet. */
export async function signAll(
  { monitors, period }: Selection,
  actor: Actor,
  deps: SelectionDeps,
): Promise<StoredReport[]> {
  // Each report locks the log, and a second attempt finds it signed.
  await stopHolding();
  const reports: StoredReport[] = [];
  for (const { monitor, createdAtMs, period: own = period } of monitors) {
    let report = await selectReport(deps.database, monitor, own);
    if (report === null) {
      requirePeriod(period, { ...deps.retention, nowMs: deps.clock(), createdAtMs });
      const signer = deps.reportKey.inForce();
      report = await makeReport({ monitor, period: own, actor }, { ...deps, signer });
    }
    reports.push(report);
  }
  return reports;
}

/** Signs nothing. */
export async function summariesOf(
  { group, monitors, period }: Selection,
  deps: PreviewDeps,
): Promise<ReportSummary[]> {
  const [own, vendor] = monitors;
  if (group === null && own !== undefined && vendor !== undefined) {
    const summary = await summaryOf(own, period, deps);
    const facts = await compareWithVendor(deps.database, own.monitor, vendor.monitor, period);
    return [{ ...summary, vendor: facts.map(([name, text]) => ({ name, text })) }];
  }
  const summaries: ReportSummary[] = [];
  for (const one of monitors) summaries.push(await summaryOf(one, period, deps));
  return summaries;
}

/** The signed statement, or else the one that would be signed now. */
export async function readOrDraft(reported: ReportedMonitor, whole: Span, deps: PreviewDeps) {
  const { monitor, createdAtMs, period = whole } = reported;
  const stored = await selectReport(deps.database, monitor, period);
  if (stored === null)
    requirePeriod(whole, { ...deps.retention, nowMs: deps.clock(), createdAtMs });
  const { subject, predicate } =
    stored === null
      ? await draftReport(monitor, period, deps)
      : parseUptimeStatement(payloadOf(stored.envelope, PAYLOAD_TYPES.record));
  const isOlder = predicate.history === undefined;
  const incidents = isOlder ? await incidentsOf(deps.database, monitor, period) : [];
  const { uncountedMs } = shortfallOf(
    predicate,
    incidents.map(({ steps }) => steps),
  );
  return { subject, predicate, uncountedMs, isSigned: stored !== null };
}

async function summaryOf(
  reported: ReportedMonitor,
  period: Span,
  deps: PreviewDeps,
): Promise<ReportSummary> {
  const { monitor, name } = reported;
  const { subject, predicate, uncountedMs, isSigned } = await readOrDraft(reported, period, deps);
  const { figure, sla } = corrected(predicate, uncountedMs);
  const listed = predicate.incidents.map(({ incident }) => incident);
  const unsigned = (await loadUnsigned(deps.database, predicate)).map(({ id }) => id);
  const incidentIds = [...listed, ...unsigned.filter((id) => !listed.includes(id))];
  return {
    monitor,
    name,
    from: predicate.from,
    to: predicate.to,
    signedAt: isSigned ? predicate.recordedAt : null,
    availabilityPpm: figure.availabilityPpm,
    coveragePpm: coverageOf({ ...predicate, figure }),
    measuredMs: figure.countedMs,
    downMs: figure.downMs,
    incidents: incidentIds.length,
    incidentIds,
    targets: [...new Set(subject.map((one) => describeSubject(one.name)))],
    creditPpm: sla?.creditPpm ?? null,
    facts: headlineFacts(predicate, uncountedMs, await loadCorrected(deps.database, predicate)).map(
      ([label, text]) => ({ name: label, text }),
    ),
    history: historyOf(predicate).map(({ at, words }) => ({ at, text: words })),
  };
}
