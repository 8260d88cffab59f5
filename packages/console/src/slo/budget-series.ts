/** An error budget as a chart, and its burn rate in words. */
import type { SliStatus, SloBudgetHistory } from '@trustmonitor/protocol';
import type { Series } from '../model/latency.ts';
import { duration, roughly } from '../model/words.ts';

export function budgetSeries(
  { times, indicators }: SloBudgetHistory,
  sli: SliStatus['sli'],
): Series {
  const ratios = indicators.find((one) => one.sli === sli)?.leftRatios ?? [];
  return {
    times: times.map((at) => Date.parse(at) / 1_000),
    lines: [{ name: 'Budget left', values: ratios.map((ratio) => ratio * 100) }],
    top: 100,
    words: (value) => `${Number(value.toFixed(1))} %`,
  };
}

export function rateWords(rate: number | null): string {
  if (rate === null) return '–';
  return `${Number(rate.toFixed(rate >= 100 ? 0 : rate >= 1 ? 1 : 2))}×`;
}

/** The pair of windows that alerts, or else the shortest. */
const currentBurn = ({ burn, alert }: Pick<SliStatus, 'burn' | 'alert'>) =>
  burn.find(({ pair }) => pair === alert.pair) ?? burn[0];

/** The measured rate, never the alert's threshold unless nothing was measured. */
export function describeBurn(
  status: Pick<SliStatus, 'burn' | 'alert'>,
): [value: string, basis: string] {
  const [shown, { pair }] = [currentBurn(status), status.alert];
  if (shown !== undefined && shown.longRate !== null)
    return [rateWords(shown.longRate), `over ${duration(shown.longMs)}`];
  return [pair === null ? '–' : `above ${pair.replace('x', '×')}`, 'no recent data'];
}

/** When the budget runs out. A burn rate of 1 spends all of it in one window. */
export function forecast(status: SliStatus, windowMs: number): [value: string, basis: string] {
  const { leftRatio } = status.budget;
  const { longRate = null, shortRate = null } = currentBurn(status) ?? {};
  if (leftRatio <= 0) return ['Spent', 'until failures leave the window'];
  if (longRate === null) return ['–', 'no recent data'];
  if (longRate === 0) return ['Holds', 'nothing is being spent'];
  if (shortRate === 0) return ['Holds', 'the burn has stopped'];
  // In an outage that has just begun, the long window would promise far too much time.
  const { shortRate: latest = null, shortMs = 0 } = status.burn[0] ?? {};
  const rate = Math.max(longRate, latest ?? 0);
  const basis =
    rate > longRate
      ? `at ${rateWords(rate)}, as in the last ${duration(shortMs)}`
      : 'at this burn rate';
  return [rate <= leftRatio ? 'Holds' : `${roughly((windowMs * leftRatio) / rate)} left`, basis];
}
