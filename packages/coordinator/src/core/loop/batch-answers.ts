/** Sends receipts to agents for the batches of a turn. */
import { sendReceipt, type Bus } from '@trustmonitor/bus';
import type { OpenedBatch } from '@trustmonitor/evidence';
import { PUSH, type Receipt } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { CycleStats } from './cycle-stats.ts';
import { isFinal, type Intake } from '../votes/verify-batch.ts';
import type { HeartbeatVoter } from './plug-ins.ts';
import { committed, refused, refusedUnopened } from '../votes/receipts.ts';
import { observeRejection, type Observation } from '../votes/observations.ts';

export interface BatchAnswersDeps {
  readonly bus: Bus;
  /** The heartbeat voter, which also sends batches; null if unavailable. */
  readonly push: Pick<HeartbeatVoter, 'receive'> | null;
  readonly stats: Pick<CycleStats, 'refusedBatches'>;
  /** Called with observations of rejected batches. */
  readonly onSeen: (seen: readonly Observation[]) => void;
  readonly log: Logger;
}

export class BatchAnswers {
  readonly #deps: BatchAnswersDeps;

  constructor(deps: BatchAnswersDeps) {
    this.#deps = deps;
  }

  /** Call after the accepted batches are committed. */
  answer(intakes: readonly Intake[]): void {
    for (const receipt of intakes.flatMap((intake) => this.#receiptOf(intake))) this.#send(receipt);
  }

  /** For a batch that was stored in parts. `isStored` means that every part was stored. */
  answerParts(opened: OpenedBatch, isStored: boolean): void {
    this.#send(isStored ? committed(opened) : refused(opened, 'internal: cannot be stored'));
  }

  /** Returns no receipt if the agent should resend the batch. */
  #receiptOf(intake: Intake): Receipt | [] {
    if (intake.accepted) return committed(intake.opened);
    const { stats, log, onSeen } = this.#deps;
    const { received, error } = intake;
    stats.refusedBatches += 1;
    log.warn({ agent: received.agent, code: error.code, err: error }, 'batch refused');
    if (!isFinal(error)) return [];
    onSeen([observeRejection(received, error)]);
    return refusedUnopened(received.agent, received.message, error) ?? [];
  }

  /** A lost receipt is harmless: the agent resends the batch. */
  #send(receipt: Receipt): void {
    const { push, bus, log } = this.#deps;
    try {
      if (push !== null && receipt.agent === PUSH.agent) push.receive(receipt);
      else sendReceipt(bus, receipt);
    } catch (error) {
      log.warn({ err: error, agent: receipt.agent }, 'cannot send a receipt');
    }
  }
}
