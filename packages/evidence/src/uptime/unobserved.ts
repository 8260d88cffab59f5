/** The time within an outage that no check saw. It is not measured, and no part of the outage's length. */
import { formatSpan } from '@trustmonitor/protocol';
import { intersection, lengthOf, outsideOf, total, type Span } from './spans.ts';
import type { Timeline } from './timeline.ts';

/** Lengths are shown in seconds, so less is not named. */
const LEAST_UNOBSERVED_MS = 1_000;

/** From the start of the first such time to the end of the last. */
export interface Unobserved extends Span {
  readonly totalMs: number;
}

/** The parts of `span` for which the timeline has neither a decided check nor a pause. */
export const listUnobserved = (timeline: Timeline, span: Span): Span[] =>
  outsideOf(
    span,
    timeline.filter(({ verdict }) => verdict !== 'unknown'),
  );

/** Of those within the outage. `spans` are in order. Null if they are too short to be named. */
export function sumUnobserved(spans: readonly Span[], outage: Span): Unobserved | null {
  const own = spans.map((span) => intersection(span, outage)).filter((span) => lengthOf(span) > 0);
  const [first, last, totalMs] = [own[0], own.at(-1), Math.floor(total(own.map(lengthOf)))];
  if (first === undefined || last === undefined || totalMs < LEAST_UNOBSERVED_MS) return null;
  return { fromMs: first.fromMs, toMs: last.toMs, totalMs };
}

/** Follows the label "Not observed". */
export const describeUnobservedTime = (totalMs: number): string =>
  `${formatSpan(totalMs)} more, which is not counted`;
