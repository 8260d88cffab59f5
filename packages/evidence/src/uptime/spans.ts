/** Arithmetic on spans of time. */

/** From `fromMs` up to, not including, `toMs`; milliseconds since the epoch. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The period minus the excluded spans, in order. */
export function outsideOf(period: Span, excluded: readonly Span[]): Span[] {
  const left: Span[] = [];
  let { fromMs } = period;
  const within = excluded.filter((span) => overlap(span, period) > 0);
  for (const span of within.sort((a, b) => a.fromMs - b.fromMs)) {
    left.push({ fromMs, toMs: span.fromMs });
    fromMs = Math.max(fromMs, span.toMs);
  }
  left.push({ fromMs, toMs: period.toMs });
  return left.filter((span) => lengthOf(span) > 0);
}

/** The parts of the spans that lie outside `excluded`, with their other fields. */
export const cutOut = <S extends Span>(spans: readonly S[], excluded: readonly Span[]): S[] =>
  spans.flatMap((span) => outsideOf(span, excluded).map((part) => ({ ...span, ...part })));

/** The milliseconds of `spans` that lie in the period and outside `excluded`. */
export function timeWithin(
  spans: readonly Span[],
  period: Span,
  excluded: readonly Span[],
): number {
  const parts = outsideOf(period, excluded);
  return total(spans.map((span) => total(parts.map((part) => overlap(span, part)))));
}

export const intersection = (a: Span, b: Span): Span => ({
  fromMs: Math.max(a.fromMs, b.fromMs),
  toMs: Math.min(a.toMs, b.toMs),
});

export const lengthOf = ({ fromMs, toMs }: Span): number => Math.max(toMs - fromMs, 0);

export const overlap = (a: Span, b: Span): number =>
  Math.max(Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs), 0);

export const total = (parts: readonly number[]): number =>
  parts.reduce((sum, part) => sum + part, 0);
