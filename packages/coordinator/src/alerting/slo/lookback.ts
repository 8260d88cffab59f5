/** How long after its end an outage keeps a budget burning. */
import { BURN_PAIRS, burnPairOf, type BurnPair } from '@trustmonitor/alerting';
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { burnKey } from '../messages/facts.ts';
import { selectBurns } from './slo-alerts-table.ts';

/** Rolling up and evaluating take up to three minutes. */
const MARGIN_MS = 300_000;

/** Windows of several hours begin at a full hour. */
const measureLookbackMs = ({ shortMs }: BurnPair): number =>
  shortMs + (shortMs > HOUR_MS ? HOUR_MS : 0) + MARGIN_MS;

/** An alert stays open while any pair of its severity fires. */
export function findLongestLookbackMs(severity: BurnPair['severity']): number {
  return Math.max(
    ...BURN_PAIRS.filter((pair) => pair.severity === severity).map(measureLookbackMs),
  );
}

/** By alert key, that of the fastest pair that fires now. */
export async function readLookbacksMs(db: Queryable): Promise<Map<string, number>> {
  const lookbacks = new Map<string, number>();
  for (const { slo, sli, state } of await selectBurns(db)) {
    const [fastest] = state.firing;
    if (fastest) lookbacks.set(burnKey(slo, sli), measureLookbackMs(burnPairOf(fastest)));
  }
  return lookbacks;
}
