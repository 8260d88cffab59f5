/** The coordinator's intake, with the model's seals in place of signatures. */
import type { OpenedBatch } from '@trustmonitor/evidence';
import type { Waiting } from '../../../packages/coordinator/src/core/loop/backlog.ts';
import type { Notary, SealedBatch } from './notary.ts';

/** A received batch; `agent` is the publisher that the broker authenticated. */
export interface Arrival extends Waiting {
  readonly sealed: SealedBatch;
}

export type Intake =
  | (Arrival & { readonly accepted: true; readonly opened: OpenedBatch })
  | (Arrival & { readonly accepted: false });

export function takeIn(arrival: Arrival, notary: Notary): Intake {
  const opened = notary.open(arrival.sealed, arrival.agent);
  return opened === null ? { ...arrival, accepted: false } : { ...arrival, accepted: true, opened };
}
