/** Says how a period differs from the usual when only its rollups are left. */
import { formatSpan, plural, type PeriodExplanation } from '@trustmonitor/protocol';
import { describeRegions } from '../cause/agreement.ts';
import { NOTHING_BLAMED } from './explain.ts';
import { groupBy, isLatencySlower, median } from './usual.ts';
import { countChecks, describeFactor, formatLatency, toSentence } from './words.ts';

/** One region's minute, hour or day. */
export interface RegionSum {
  readonly atMs: number;
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly meanUs: number | null;
}

export interface SumsScene {
  readonly sums: readonly RegionSum[];
  /** The period with the time before it. */
  readonly around: readonly RegionSum[];
  readonly widthMs: number;
  readonly cause: string | null;
}

const listMeans = (sums: readonly RegionSum[]): number[] =>
  sums.flatMap(({ meanUs }) => meanUs ?? []);

const listRegions = (sums: readonly RegionSum[]): string[] =>
  [...new Set(sums.map(({ region }) => region))].toSorted();

export function explainSums({ sums, around, widthMs, cause }: SumsScene): PeriodExplanation {
  const usual = new Map(
    [...groupBy(around, ({ region }) => region)].map(([name, own]) => [
      name,
      median(listMeans(own)),
    ]),
  );
  const usualUs = (some: readonly RegionSum[]) =>
    median(some.map(({ region }) => usual.get(region) ?? 0));
  const all = listRegions(sums).length;
  const where = (some: readonly RegionSum[]): string =>
    all === 1 ? '' : ` ${describeRegions(all, listRegions(some))}`;
  const failed = sums.reduce((count, { down }) => count + down, 0);
  const voted = sums.reduce((count, { up }) => count + up, failed);
  const slow = sums.filter((one) => isLatencySlower(usualUs([one]), one.meanUs ?? 0));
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
  if (voted === 0) said.push('nothing was measured in this period');
  else if (!standsOut) said.push('nothing stands out', `${plural(voted, 'check')} passed`);
  const [headline = '', ...details] = said.map(toSentence);
  const regions = listRegions(slow).length === all ? [] : listRegions(slow);
  return { ...NOTHING_BLAMED, standsOut, headline, detail: details.join(' '), regions };
}
