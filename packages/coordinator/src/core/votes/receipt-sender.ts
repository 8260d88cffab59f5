/** Sends receipts to agents for the batches of a turn. */
import { sendReceipt, type Bus } from '@trustmonitor/bus';
import type { OpenedBatch } from '@trustmonitor/evidence';
import { PUSH, type Receipt } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { isPermanent, type CheckedBatch } from './verify-batch.ts';
import { committed, refused, refusedUnopened } from './receipts.ts';
import { observeRejection, type Observation } from './agent-conduct.ts';

export interface ReceiptSenderDeps {
  readonly bus: Bus;
  /** The heartbeat voter, which also sends batches; null if unavailable. */
  readonly heartbeats: { receive(receipt: Receipt): void } | null;
  readonly stats: { refusedBatches: number };
  /** Called with observations of rejected batches. */
  readonly onObserved: (seen: readonly Observation[]) => void;
  readonly log: Logger;
}

export class ReceiptSender {
  readonly #deps: ReceiptSenderDeps;

  constructor(deps: ReceiptSenderDeps) {
    this.#deps = deps;
  }

  /** Call after the accepted batches are committed. */
  answer(batches: readonly CheckedBatch[]): void {
    for (const receipt of batches.flatMap((batch) => this.#buildReceipt(batch)))
      this.#send(receipt);
  }

  /** For a batch that was stored in parts. `isStored` means that every part was stored. */
  answerParts(opened: OpenedBatch, isStored: boolean): void {
    this.#send(isStored ? committed(opened) : refused(opened, 'internal: cannot be stored'));
  }

  /** Returns no receipt if the agent should resend the batch. */
  #buildReceipt(batch: CheckedBatch): Receipt | [] {
    if (batch.accepted) return committed(batch.opened);
    const { stats, log, onObserved } = this.#deps;
    const { received, error } = batch;
    stats.refusedBatches += 1;
    log.warn({ agent: received.agent, code: error.code, err: error }, 'batch refused');
    if (!isPermanent(error)) return [];
    onObserved([observeRejection(received, error)]);
    return refusedUnopened(received.agent, received.message, error) ?? [];
  }

  /** A lost receipt is harmless: the agent resends the batch. */
  #send(receipt: Receipt): void {
    const { heartbeats, bus, log } = this.#deps;
    try {
      if (heartbeats !== null && receipt.agent === PUSH.agent) heartbeats.receive(receipt);
      else sendReceipt(bus, receipt);
    } catch (error) {
      log.warn({ err: error, agent: receipt.agent }, 'cannot send a receipt');
    }
  }
}
