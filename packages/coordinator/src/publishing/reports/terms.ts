/** The terms that a report applies: those of the monitor's SLA, for a calendar month. */
import type { SlaTerms, Span } from '@trustmonitor/evidence';
import { PPM } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRevisionsNumbered } from './history-table.ts';
import { ruleOf } from './history.ts';
import { isMonth } from './period.ts';
import { selectSla } from './sla-table.ts';

/** Null without credits. */
export async function termsFor(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<SlaTerms | null> {
  const sla = await selectSla(db, monitor);
  if (sla === null || sla.definition.credits.length === 0) return null;
  // The first report of an SLA that an earlier release set may begin later in its month.
  const isNext = sla.next.fromMs === period.fromMs && sla.next.toMs === period.toMs;
  if (!isNext && !isMonth(period, sla.definition.timezone)) return null;
  const { credits, minCoverage, agreedRevisions = [] } = sla.definition;
  const agreed = await selectRevisionsNumbered(db, monitor, agreedRevisions);
  return {
    ...(minCoverage === undefined ? {} : { minCoveragePpm: ppmOf(minCoverage) }),
    ...(agreed.length === 0 ? {} : { agreed: agreed.map(ruleOf) }),
    credits: credits.map(({ below, credit }) => ({
      belowPpm: ppmOf(below),
      creditPpm: ppmOf(credit),
    })),
  };
}

export const ppmOf = (percent: number): number => Math.round(percent * (PPM / 100));
