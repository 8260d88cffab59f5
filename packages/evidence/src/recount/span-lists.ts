/** Ordered lists of spans that do not overlap. A bad month has tens of thousands, so nothing here is quadratic. */
import { lengthOf, outsideOf, total, type Span } from '../uptime/spans.ts';

/** Call in order of `fromMs`. */
export function appendSpan(list: Span[], span: Span): void {
  const last = list.at(-1);
  if (lengthOf(span) === 0) return;
  if (last === undefined || last.toMs < span.fromMs) list.push(span);
  else list[list.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, span.toMs) };
}

/** The parts of `spans` within the period and outside `excluded`. */
export const clipSpans = (
  spans: readonly Span[],
  period: Span,
  excluded: readonly Span[],
): Span[] => outsideOf(period, outsideOf(period, spans).concat(excluded));

export const sumSpans = (spans: readonly Span[]): number => total(spans.map(lengthOf));
