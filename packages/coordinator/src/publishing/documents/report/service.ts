/** One monitor of a report: its signed file, and what the database adds to it. */
import { slaFigureOf, periodIn, type Span } from '@trustmonitor/evidence';
import { describeHttpStatus, pickQualifiers, type Uuid7 } from '@trustmonitor/protocol';
import { selectLevelledMonitors } from '../../../alerting/slo/slos-table.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { selectIncident } from '../../../platform/store/incidents.ts';
import { findSlaTargetPpm, ppmOf } from '../../reports/terms.ts';
import { stripMarkdown } from '../../status-pages/render/markdown.ts';
import { selectUpdates } from '../../status-pages/tables/updates-table.ts';
import { selectDeclaredFor } from '../../status-pages/tables/declared-table.ts';
import type { ReportReader } from '../../reports/other-clients.ts';
import { listOwnPages } from './readers.ts';
import { readGroupUpdates } from '../../status-pages/view/group-updates.ts';
import { measureReport, type Measures } from './measure.ts';
import type { StatedReport } from './signed.ts';
import { loadCorrected, type ReportedCorrection } from '../../reports/corrections.ts';

const MOST_CAUSE_LENGTH = 240;

export interface Service<S extends StatedReport = StatedReport> extends Measures {
  readonly name: string;
  readonly signed: S;
  readonly target: Target | null;
  /** The uptime that the target and the credit go by. An SLA may count more as down than the report does. */
  readonly judgedPpm: number | null;
  readonly causes: ReadonlyMap<Uuid7, Cause>;
  readonly corrected: readonly ReportedCorrection[];
}

export interface Target {
  readonly ppm: number;
  readonly source: 'signed' | 'sla' | 'slo';
}

export interface Cause {
  /** The same for the outages of one incident group. */
  readonly group: string;
  /** A person wrote it. */
  readonly isStated: boolean;
  readonly text: string;
  /** Which locations saw it, where no status update explains it; else empty. */
  readonly seen: string;
}

export async function loadService<S extends StatedReport>(
  database: Database,
  name: string,
  signed: S,
  slots: readonly Span[],
  reader: ReportReader,
): Promise<Service<S>> {
  const { predicate } = signed;
  const measures = await measureReport(database, signed, slots);
  const { sla, figure } = predicate;
  return {
    ...measures,
    name,
    signed,
    target: await findTarget(database, signed, reader),
    corrected: await loadCorrected(database, predicate),
    judgedPpm: (sla === undefined ? figure : slaFigureOf(sla, predicate)).availabilityPpm,
    causes: await findCauses(
      database,
      predicate.monitor,
      measures.outages.map(({ incident }) => incident),
      reader,
    ),
  };
}

/** An SLA's target is the uptime from which no credit is due. */
async function findTarget(
  db: Queryable,
  { predicate }: StatedReport,
  { asOfMs }: ReportReader,
): Promise<Target | null> {
  const { sla, monitor } = predicate;
  if (sla !== undefined)
    return { ppm: Math.max(...sla.credits.map(({ belowPpm }) => belowPpm)), source: 'signed' };
  const ppm = await findSlaTargetPpm(db, monitor, asOfMs);
  if (ppm !== null) return { ppm, source: 'sla' };
  const level = (await selectLevelledMonitors(db, [monitor]))[0]?.level ?? null;
  // Any other SLO is about another figure than the report's.
  if (level === null || (level.source ?? level.regions) !== undefined) return null;
  if (level.degraded === 'bad' || level.partial === 'bad') return null;
  return { ppm: ppmOf(level.target), source: 'slo' };
}

async function findCauses(
  db: Queryable,
  monitor: string,
  incidents: readonly Uuid7[],
  reader: ReportReader,
): Promise<Map<Uuid7, Cause>> {
  const causes = new Map<Uuid7, Cause>();
  if (incidents.length === 0) return causes;
  const { groups, updates } = await readGroupUpdates(db, incidents, reader);
  const declared = await selectDeclaredFor(db, incidents, {
    monitor,
    ...(await listOwnPages(db, monitor, reader)),
  });
  const stated = await selectUpdates(
    db,
    declared.map(({ id }) => id),
  );
  for (const id of incidents) {
    const key = groups.get(id) ?? id;
    const titles = declared.filter((one) => one.groups.includes(key)).map((one) => one.id);
    const own = [
      ...(updates.get(key) ?? []),
      ...stated.filter(({ incident }) => titles.includes(incident)),
    ]
      .filter(({ text }) => text !== '')
      .sort((a, b) => a.at.localeCompare(b.at));
    // Later updates tend to say only that it is over.
    const text = (own.findLast(({ phase }) => phase === 'identified') ?? own.at(-1))?.text ?? null;
    const words = text === null ? await describeChecks(db, id) : { text: shorten(text), seen: '' };
    // Up to 0.7.0, a declaration merged outages without making them a group.
    causes.set(id, { ...words, group: titles[0] ?? key, isStated: text !== null });
  }
  return causes;
}

function shorten(markdown: string): string {
  const characters = Array.from(stripMarkdown(markdown).replaceAll(/\s+/g, ' '));
  if (characters.length <= MOST_CAUSE_LENGTH) return characters.join('');
  const start = characters.slice(0, MOST_CAUSE_LENGTH).join('');
  return /^.{80,}[.!?。](?= )/u.exec(start)?.[0] ?? `${start.replace(/ \S{0,30}$/, '')} …`;
}

/** A check's own reason may name hosts and assertions, which mean nothing to a customer. */
async function describeChecks(db: Queryable, id: Uuid7): Promise<Pick<Cause, 'text' | 'seen'>> {
  const {
    reason = '',
    regions = [],
    regionsDown = [],
  } = (await selectIncident(db, id))?.summary ?? {};
  const [, status] = /\bHTTP ([45]\d\d)\b/.exec(reason) ?? [];
  const share = regionsDown.length === regions.length ? 'all' : `${regionsDown.length} of`;
  return {
    text:
      status === undefined
        ? 'The service failed its checks.'
        : `The service answered with an error (${describeHttpStatus(Number(status))}).`,
    seen: regions.length < 2 ? '' : `Seen from ${share} ${regions.length} locations.`,
  };
}

/** Null without a target or a figure. */
export const hasMetTarget = ({ target, judgedPpm }: Service): boolean | null =>
  target === null || judgedPpm === null ? null : judgedPpm >= target.ppm;

/** How much of the period had passed when the monitor was created. */
export function findLateMs({ signed: { predicate } }: Service): number {
  const first = predicate.history?.revisions[0];
  const { fromMs, toMs } = periodIn(predicate);
  return first?.revision === 1 ? Math.max(Math.min(Date.parse(first.since), toMs) - fromMs, 0) : 0;
}

/** The time since then that was not measured; 0 if it is too short to be named. */
export function findGapMs(service: Service): number {
  const { unknownMs, unmeasuredMs } = service.signed.predicate.time;
  return pickQualifiers(unknownMs + unmeasuredMs - findLateMs(service)).unmeasuredMs ?? 0;
}
