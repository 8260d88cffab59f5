/** When a figure rests on too little of its period to stand alone. */
import { MINUTE_MS, formatCoverage } from '@trustmonitor/protocol';
import { roughly } from './words.ts';

const ENOUGH = 0.95;
/** The first check takes a moment, which is much of a young monitor's life. */
const START_MS = 5 * MINUTE_MS;

/** `62 % measured`, or null if that is enough. `expectedMs` leaves out the time before the monitor existed. */
export function lowCoverage(measuredMs: number, expectedMs: number): string | null {
  const isLow = expectedMs - measuredMs > START_MS && measuredMs < expectedMs * ENOUGH;
  return isLow ? `${formatCoverage(measuredMs, expectedMs)} measured` : null;
}

/** Also says `1 d of data` where the monitor is younger than the period. */
export function describeCoverage(
  measuredMs: number,
  expectedMs: number,
  periodMs: number,
): string | null {
  const isShort = measuredMs >= 1_000 && measuredMs < periodMs * ENOUGH;
  return lowCoverage(measuredMs, expectedMs) ?? (isShort ? `${roughly(measuredMs)} of data` : null);
}
