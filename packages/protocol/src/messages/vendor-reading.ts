/** What an agent has read on a vendor's status page. */
import type { Monitor } from '../monitors/monitor.ts';
import type { Result } from './result.ts';

/** Its detail is one sentence: `Payments reports no problem`. */
export const VENDOR_FINDING = 'vendor_status';

/** A check of this one component judges the whole page, and lists its components in a finding. */
export const LIST_COMPONENTS = '*';
export const COMPONENTS_FINDING = 'vendor_components';
/** Beside it, if the feed has regions. */
export const REGIONS_FINDING = 'vendor_regions';

/** An older reading says nothing about the present. */
const FRESH_INTERVALS = 3;

/** One sentence, from the results of a vendor monitor's newest round. */
export function describeVendor(
  { name, enabled, intervalMs }: Pick<Monitor, 'name' | 'enabled' | 'intervalMs'>,
  results: readonly Result[],
  nowMs: number,
): string {
  if (!enabled) return `${name} is paused`;
  const fresh = results.filter(
    ({ startedAt }) => nowMs - Date.parse(startedAt) < FRESH_INTERVALS * intervalMs,
  );
  if (fresh.length === 0) return `${name} has no recent data`;
  const findings = fresh.flatMap((result) => (result.v === 1 ? [] : (result.findings ?? [])));
  return findings.find(({ code }) => code === VENDOR_FINDING)?.detail ?? `${name} cannot be read`;
}
