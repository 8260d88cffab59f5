/**
 * Burn rates of an error budget, and the windows used for alerting.
 *
 * A burn rate of 1 spends the whole budget in exactly the window of the objective, one of 14.4 in a
 * 14.4th of it. The pairs are those of the Google SRE Workbook, chapter 5, "Alerting on SLOs", table
 * 5-8, with the ticket at 3x on a day that is in common use beside them. The long window says that it
 * matters, the short one that it is ongoing.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import type { Measured } from './measured.ts';

export type BurnPairName = '14.4x' | '6x' | '3x' | '1x';

export interface BurnPair {
  readonly name: BurnPairName;
  readonly factor: number;
  readonly longMs: number;
  readonly shortMs: number;
  /** Critical pages; a warning can wait for working hours. */
  readonly severity: 'critical' | 'warning';
}

/** The most severe first. */
export const BURN_PAIRS: readonly BurnPair[] = [
  { name: '14.4x', factor: 14.4, longMs: HOUR_MS, shortMs: 5 * MINUTE_MS, severity: 'critical' },
  { name: '6x', factor: 6, longMs: 6 * HOUR_MS, shortMs: 30 * MINUTE_MS, severity: 'critical' },
  { name: '3x', factor: 3, longMs: DAY_MS, shortMs: 2 * HOUR_MS, severity: 'warning' },
  { name: '1x', factor: 1, longMs: 3 * DAY_MS, shortMs: 6 * HOUR_MS, severity: 'warning' },
];

/** Every window that a pair looks at, in milliseconds. */
export const BURN_WINDOWS_MS: readonly number[] = [
  ...new Set(BURN_PAIRS.flatMap(({ longMs, shortMs }) => [longMs, shortMs])),
].toSorted((a, b) => a - b);

/** The share of time that may be bad: 0.001 for a target of 99.9 %. */
export function allowedShareOf(targetPercent: number): number {
  // Rounded, because 100 - 99.9 is off by 1e-14, which would show in notifications.
  return Number(((100 - targetPercent) / 100).toPrecision(12));
}

/** Null where nothing was measured. `targetPercent` is above 0 and below 100. */
export function burnRateOf({ good, bad }: Measured, targetPercent: number): number | null {
  return good + bad === 0 ? null : bad / (good + bad) / allowedShareOf(targetPercent);
}
