/**
 * The terms that a report applies to a calendar month: those of the monitor's own SLA, or else of the SLAs that had it then.
 * The time of a month in which a monitor was one client's has them too.
 * A month is signed once, so it cannot have the terms of two.
 */
import type { SlaTerms, Span } from '@trustmonitor/evidence';
import { PPM, TrustMonitorError, type NamedSla } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../platform/store/database.ts';
import { Tenures, type Part, type Tenure } from '../../platform/store/tenures/index.ts';
import { selectRevisionsNumbered } from './history-table.ts';
import { ruleOf } from './history.ts';
import { findInherited } from './inherited.ts';
import { isMonth, restOfMonth, startOfMonthIn } from './period.ts';
import { selectEndedSlas, selectNamedSlas, selectSla, type StoredNamedSla } from './sla-table.ts';

type Promised = Pick<NamedSla, 'credits' | 'minCoverage'>;

interface OwnPart extends Part {
  /** It begins with the end of what the monitor brought along from another client. */
  readonly isAfterInherited: boolean;
}

async function readOwnPart(db: Queryable, tenures: Tenures, part: Part): Promise<OwnPart> {
  const inherited = await findInherited(db, tenures, part);
  return { ...part, isAfterInherited: inherited?.toMs === part.period.fromMs };
}

/** Whether the period is a month, or all of a month between two changes of the monitor's client. */
function isDue(
  tenures: Tenures,
  { monitor, period, isAfterInherited }: OwnPart,
  timezone: string | undefined,
): boolean {
  if (isMonth(period, timezone)) return true;
  const month = restOfMonth(startOfMonthIn(period.fromMs, timezone), timezone);
  const own = tenures.list(monitor);
  const begins =
    isAfterInherited ||
    period.fromMs === month.fromMs ||
    own.some(({ fromMs }) => fromMs + 1 === period.fromMs);
  const ends = period.toMs === month.toMs || own.some(({ endedAtMs }) => endedAtMs === period.toMs);
  return begins && ends && period.toMs <= month.toMs;
}

/** Null without credits. Throws `conflict` if two SLAs select the monitor with different terms. */
export async function termsFor(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<SlaTerms | null> {
  const sla = await selectSla(db, monitor);
  const tenures = await Tenures.read(db, [monitor]);
  const part = await readOwnPart(db, tenures, { monitor, period });
  if (sla === null || sla.definition.credits.length === 0) {
    const slas = listDue(await selectNamedSlas(db), tenures, part);
    const conflict = findConflict(monitor, slas);
    if (conflict !== null) throw conflict;
    const named = slas[0] ?? (await findEndedSla(db, tenures, part));
    return named === undefined ? null : toTerms(named);
  }
  // The first report of an SLA that an earlier release set may begin later in its month.
  const isNext = sla.next.fromMs === period.fromMs && sla.next.toMs === period.toMs;
  if (!isNext && !isDue(tenures, part, sla.definition.timezone)) return null;
  const agreed = await selectRevisionsNumbered(db, monitor, sla.definition.agreedRevisions ?? []);
  return {
    ...toTerms(sla.definition),
    ...(agreed.length === 0 ? {} : { agreed: agreed.map(ruleOf) }),
  };
}

/** The uptime from which the SLAs that had the monitor at that time give it no credit today. Null without credits. */
export async function findSlaTargetPpm(
  db: Queryable,
  monitor: string,
  atMs: number,
): Promise<number | null> {
  const own = (await selectSla(db, monitor))?.definition.credits ?? [];
  const all =
    own.length > 0
      ? own
      : listCrediting(
          await selectNamedSlas(db),
          (await Tenures.read(db, [monitor])).at(monitor, atMs),
        ).flatMap(({ credits = [] }) => credits);
  return all.length === 0 ? null : ppmOf(Math.max(...all.map(({ below }) => below)));
}

/** What will keep the month of one of these monitors from being signed. */
export async function foreseeConflict(
  db: Queryable,
  parts: readonly Part[],
): Promise<TrustMonitorError | null> {
  const slas = await selectNamedSlas(db);
  const tenures = await Tenures.read(
    db,
    parts.map(({ monitor }) => monitor),
  );
  for (const part of parts) {
    const conflict = findConflict(
      part.monitor,
      listDue(slas, tenures, await readOwnPart(db, tenures, part)),
    );
    if (conflict === null) continue;
    const own = (await selectSla(db, part.monitor))?.definition.credits ?? [];
    if (own.length === 0) return conflict;
  }
  return null;
}

const listCrediting = (slas: readonly StoredNamedSla[], tenure: Tenure | undefined): NamedSla[] =>
  slas
    .map(({ definition }) => definition)
    .filter(({ id, credits = [] }) => credits.length > 0 && tenure?.outlets.includes(`sla/${id}`));

const listDue = (slas: readonly StoredNamedSla[], tenures: Tenures, part: OwnPart): NamedSla[] =>
  listCrediting(slas, tenures.at(part.monitor, part.period.toMs - 1)).filter(({ timezone }) =>
    isDue(tenures, part, timezone),
  );

async function findEndedSla(
  db: Queryable,
  tenures: Tenures,
  part: OwnPart,
): Promise<NamedSla | undefined> {
  const tenure = tenures.at(part.monitor, part.period.toMs - 1);
  const ended = tenure === undefined ? [] : await selectEndedSlas(db, tenure, part.period.toMs);
  return ended.find(
    ({ credits = [], timezone }) => credits.length > 0 && isDue(tenures, part, timezone),
  );
}

function findConflict(
  monitor: string,
  [first, ...rest]: readonly NamedSla[],
): TrustMonitorError | null {
  if (first === undefined) return null;
  const other = rest.find((one) => !isDeepStrictEqual(toSorted(one), toSorted(first)));
  if (other === undefined) return null;
  return new TrustMonitorError(
    'conflict',
    `the SLAs ${first.id} and ${other.id} both select ${monitor}, with different terms`,
    { hint: `Change one of their selectors, or give ${monitor} its own SLA.` },
  );
}

const toSorted = (sla: Promised): SlaTerms =>
  toTerms({ ...sla, credits: (sla.credits ?? []).toSorted((a, b) => a.below - b.below) });

const toTerms = ({ credits = [], minCoverage }: Promised): SlaTerms => ({
  ...(minCoverage === undefined ? {} : { minCoveragePpm: ppmOf(minCoverage) }),
  credits: credits.map(({ below, credit }) => ({
    belowPpm: ppmOf(below),
    creditPpm: ppmOf(credit),
  })),
});

export const ppmOf = (percent: number): number => Math.round(percent * (PPM / 100));
