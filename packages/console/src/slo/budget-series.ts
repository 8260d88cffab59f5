/** An error budget as a chart, and its burn rate in words. */
import { percentOf, type SliStatus, type SloBudgetHistory } from '@trustmonitor/protocol';
import type { Series } from '../model/latency.ts';
import { duration, roughly } from '../model/words.ts';

/** Rounded down, wherever it is shown. */
export const percentLeft = (ratio: number): number => percentOf(ratio, 1);

export function budgetSeries(
  { times, indicators }: SloBudgetHistory,
  sli: SliStatus['sli'],
): Series {
  const ratios = indicators.find((one) => one.sli === sli)?.leftRatios ?? [];
  return {
    times: times.map((at) => Date.parse(at) / 1_000),
    lines: [{ name: 'Budget left', values: ratios.map((ratio) => ratio * 100) }],
    top: 100,
    words: (value) => `${percentLeft(value / 100)} %`,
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

interface Forecast {
  readonly words: string;
  readonly basis: string;
  /** Until the budget runs out; infinite if it holds, or if that is not known. */
  readonly leftMs: number;
}

/** When the budget runs out. A burn rate of 1 spends all of it in one window. */
export function forecast(status: SliStatus, windowMs: number): Forecast {
  const { leftRatio } = status.budget;
  const { longRate = null, shortRate = null } = currentBurn(status) ?? {};
  const holds = (basis: string): Forecast => ({ words: 'Holds', basis, leftMs: Infinity });
  if (leftRatio <= 0)
    return { words: 'Spent', basis: 'until failures leave the window', leftMs: 0 };
  if (longRate === null) return { words: '–', basis: 'no recent data', leftMs: Infinity };
  if (longRate === 0) return holds('nothing is being spent');
  if (shortRate === 0) return holds('the burn has stopped');
  // In an outage that has just begun, the long window would promise far too much time.
  const { shortRate: latest = null, shortMs = 0 } = status.burn[0] ?? {};
  const rate = Math.max(longRate, latest ?? 0);
  const basis =
    rate > longRate
      ? `at ${rateWords(rate)}, as in the last ${duration(shortMs)}`
      : 'at this burn rate';
  const leftMs = (windowMs * leftRatio) / rate;
  return rate <= leftRatio ? holds(basis) : { words: `${roughly(leftMs)} left`, basis, leftMs };
}

/** The most urgent first. */
export const BUDGET_STATES = ['burning', 'spent', 'low', 'ample'] as const;
/** Shares of the window, and of the budget. */
const [SOON, LOW] = [1 / 30, 1 / 4];

/** A budget is judged by how long it lasts, and not only by how much is left. */
export function judgeBudget(status: SliStatus, windowMs: number): (typeof BUDGET_STATES)[number] {
  const lasts = forecast(status, windowMs).leftMs / windowMs;
  if (status.alert.state === 'burning') return 'burning';
  if (lasts === 0) return 'spent';
  if (lasts < SOON) return 'burning';
  return Math.min(lasts, status.budget.leftRatio) < LOW ? 'low' : 'ample';
}
