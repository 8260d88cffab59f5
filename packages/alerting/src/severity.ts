import type { Verdict } from '@trustmonitor/protocol';

export type Severity = 'critical' | 'error' | 'warning' | 'info';

/** Most severe first. */
export const SEVERITIES: readonly Severity[] = ['critical', 'error', 'warning', 'info'];

export function isWorse(one: Severity, than: Severity): boolean {
  return SEVERITIES.indexOf(one) < SEVERITIES.indexOf(than);
}

export function severityOf(verdict: Verdict): Severity {
  if (verdict === 'down') return 'critical';
  return verdict === 'partial' ? 'error' : 'warning';
}
