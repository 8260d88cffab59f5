/** Says how a period differs from the usual when only its rollups are left. */
import { formatSpan, plural, type PeriodExplanation } from '@trustmonitor/protocol';
import { describeRegions } from '../cause/agreement.ts';
import { NOTHING_BLAMED } from './explain.ts';
import { MIN_CHECKS, isLatencySlower, median } from './usual.ts';
import {
  countChecks,
  describeFactor,
  describeNoUsual,
  formatLatency,
  toSentence,
} from './words.ts';

/** One region's minute, hour or day. */
export interface RegionSum {
  readonly atMs: number;
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly meanUs: number | null;
  /** Without the time that may be the agents' own delay. Absent if it is the same. */
  readonly leastMeanUs?: number | null;
}

export interface SumsScene {
  readonly sums: readonly RegionSum[];
  /** The time before the period. */
  readonly before: readonly RegionSum[];
  readonly widthMs: number;
  readonly cause: string | null;
}

const listMeans = (sums: readonly RegionSum[]): number[] =>
  sums.flatMap(({ meanUs }) => meanUs ?? []);

const listRegions = (sums: readonly RegionSum[]): string[] =>
  [...new Set(sums.map(({ region }) => region))].toSorted();

const listMeansIn = (sums: readonly RegionSum[], region: string): number[] =>
  listMeans(sums.filter((one) => one.region === region).toSorted((a, b) => a.atMs - b.atMs));

/** As `learnStandIn` does for single checks, a region without a past is judged by the period, or by its faster start. */
function findUsual(before: readonly number[], during: readonly number[]) {
  if (before.length >= MIN_CHECKS) return { us: median(before), isStandIn: false };
  const all = [...before, ...during];
  const [overallUs, firstUs] = [median(all), median(all.slice(0, MIN_CHECKS))];
  return { us: isLatencySlower(firstUs, overallUs) ? firstUs : overallUs, isStandIn: true };
}

function describeQuiet(
  voted: number,
  usual: ReadonlyMap<string, { readonly isStandIn: boolean }>,
): string[] {
  if (voted === 0) return ['nothing was measured in this period'];
  const passed = `${plural(voted, 'check')} passed`;
  const unjudged = [...usual].flatMap(([region, { isStandIn }]) => (isStandIn ? region : []));
  if (unjudged.length > 0)
    return ['no check failed', passed, describeNoUsual(unjudged, usual.size)];
  return [usual.size === 0 ? 'no check failed' : 'nothing stands out', passed];
}

export function explainSums({ sums, before, widthMs, cause }: SumsScene): PeriodExplanation {
  const usual = new Map(
    listRegions(sums.filter(({ meanUs }) => meanUs !== null)).map((region) => [
      region,
      findUsual(listMeansIn(before, region), listMeansIn(sums, region)),
    ]),
  );
  const usualUs = (some: readonly RegionSum[]) =>
    median(some.map(({ region }) => usual.get(region)?.us ?? 0));
  const all = listRegions(sums).length;
  const where = (some: readonly RegionSum[]): string =>
    all === 1 ? '' : ` ${describeRegions(all, listRegions(some))}`;
  const failed = sums.reduce((count, { down }) => count + down, 0);
  const voted = sums.reduce((count, { up }) => count + up, failed);
  const slow = sums.filter((one) =>
    isLatencySlower(usualUs([one]), one.leastMeanUs ?? one.meanUs ?? 0),
  );
  const said: string[] = [];
  if (failed > 0) {
    const failing = sums.filter(({ down }) => down > 0);
    said.push(`${countChecks(failed, voted)} failed${where(failing)}`, ...(cause ? [cause] : []));
  }
  if (slow.length > 0) {
    const [us, beforeUs] = [median(listMeans(slow)), usualUs(slow)];
    const length = formatSpan(new Set(slow.map(({ atMs }) => atMs)).size * widthMs);
    said.push(
      `${failed > 0 ? 'also, ' : ''}${describeFactor(us, beforeUs)}${where(slow)}`,
      `for ${length}, checks took a mean of ${formatLatency(us)} instead of ${formatLatency(beforeUs)}`,
    );
  }
  const standsOut = said.length > 0;
  if (!standsOut) said.push(...describeQuiet(voted, usual));
  const [headline = '', ...details] = said.map(toSentence);
  const regions = listRegions(slow).length === all ? [] : listRegions(slow);
  return { ...NOTHING_BLAMED, standsOut, headline, detail: details.join(' '), regions };
}
