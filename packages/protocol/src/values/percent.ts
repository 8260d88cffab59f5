/** Absorbs floating-point error: 0.29 of 100,000 is 28,999.999999999996. */
const ROUNDING = 1e-6;

/**
 * A share from 0 to 1 as a percentage. Truncated to `digits`, so that a near miss never rounds up to
 * the target.
 */
export function percentOf(share: number, digits: number): number {
  const scale = 10 ** digits;
  const whole = 100 * scale;
  const scaled = Math.floor(share * whole + ROUNDING);
  return (share < 1 ? Math.min(scaled, whole - 1) : scaled) / scale;
}

/** The measured share of a period, rounded down: `93.4 %`. */
export function formatCoverage(measuredMs: number, periodMs: number): string {
  const percent = percentOf(periodMs > 0 ? Math.min(1, measuredMs / periodMs) : 0, 1);
  return percent === 0 && measuredMs > 0 ? '<0.1 %' : `${percent} %`;
}
