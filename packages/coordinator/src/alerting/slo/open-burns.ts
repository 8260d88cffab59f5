/** What the router needs to know of burns, which change without an event. */
import { burnPairOf, type BurnCauses } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { burnKey } from '../../messages/facts.ts';
import { projectBurn, type BurnFigures, type SloMessage } from '../../messages/kinds/slo.ts';
import { measureLookbackMs } from './lookback.ts';
import { selectBurns } from './slo-alerts-table.ts';

/** By alert key. */
export interface OpenBurns {
  /** That of the fastest pair that fires now. */
  readonly lookbacksMs: Map<string, number>;
  readonly burnCauses: Map<string, BurnCauses>;
  readonly burnFigures: Map<string, BurnFigures>;
}

export async function readOpenBurns(db: Queryable): Promise<OpenBurns> {
  const open: OpenBurns = { lookbacksMs: new Map(), burnCauses: new Map(), burnFigures: new Map() };
  for (const { slo, sli, state, causes, figures } of await selectBurns(db)) {
    const key = burnKey(slo, sli);
    const [fastest] = state.firing;
    if (fastest) open.lookbacksMs.set(key, measureLookbackMs(burnPairOf(fastest)));
    if (causes !== null) open.burnCauses.set(key, causes);
    if (figures !== null) open.burnFigures.set(key, figures);
  }
  return open;
}

/**
 * A held alert, a reminder and an escalation get the figures of the latest evaluation, carried forward to now.
 * Measuring a whole window here would delay the pages that the router sends with it.
 */
export function withCurrentFigures(
  message: SloMessage,
  open: OpenBurns | undefined,
  atMs: number,
): SloMessage {
  const current = open?.burnFigures.get(burnKey(message.slo, message.sli));
  return current?.burn.pair === message.burn.pair ? projectBurn(message, current, atMs) : message;
}
