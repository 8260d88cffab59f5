/** Findings about the ways in which an outage would not reach a person. Pure. */
import { describeGap } from '../api/gap-words.ts';
import type { GapResource } from '../api/gaps.ts';
import { plural } from '../values/amounts.ts';
import { warn, type Finding } from './finding.ts';

/** Monitors without a verdict are listed with their reasons by `unknown-monitors.ts`. */
export function gapFindings(gaps: readonly GapResource[]): Finding[] {
  return gaps
    .filter(({ kind }) => kind !== 'no_verdict')
    .map((gap) => {
      const { unreachedAlerts: count } = gap;
      const lost = count === undefined ? '' : `; ${plural(count, 'alert')} reached nobody so far`;
      return warn('gap', describeGap(gap) + lost, gap.remedy);
    });
}
