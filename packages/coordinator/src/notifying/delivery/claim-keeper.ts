/**
 * Renews the claim on a message while its receiver takes its time. The claim itself stays short, so
 * that another coordinator takes over soon after a crash. No connection is held in between.
 */
import type { Wait } from '@trustmonitor/channels';
import { abortWith } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { ClaimedRow } from '../../recipients/channels/outbox-table.ts';
import type { OutboxStore } from './outbox-store.ts';
import { YIELD_AFTER_MS } from './turns.ts';

export const CLAIM_SECONDS = 20;
const RENEW_EVERY_MS = 5_000;

export class ClaimKeeper {
  /** Aborts at a stop, and when a message that is not yet sent is taken over by another process or gives way. */
  readonly signal: AbortSignal;
  /** The attempt was ended for a later message about the same, and counts as failed. */
  hasGivenWay = false;
  readonly #ended = new AbortController();
  readonly #release: () => void;
  readonly #timer: NodeJS.Timeout;
  #wait: (Wait & { readonly sinceMs: number }) | null = null;
  #renewing: Promise<void> | null = null;

  constructor(
    { store, log }: { readonly store: OutboxStore; readonly log: Logger },
    row: ClaimedRow,
    stop: AbortSignal,
  ) {
    this.signal = this.#ended.signal;
    this.#release = abortWith(stop, this.#ended);
    this.#timer = setInterval(() => {
      this.#renewing ??= this.#renew(store, row)
        .catch((err: unknown) => log.warn({ err, message: row.id }, 'cannot renew a claim'))
        .finally(() => (this.#renewing = null));
    }, RENEW_EVERY_MS);
  }

  readonly onWait = (wait: Wait): void => {
    this.#wait = { ...wait, sinceMs: performance.now() };
  };

  /** Call before the outcome is stored. Never rejects. */
  async end(): Promise<void> {
    clearInterval(this.#timer);
    await this.#renewing;
    this.#release();
  }

  async #renew(store: OutboxStore, row: ClaimedRow): Promise<void> {
    const wait = this.#wait;
    const isLong = wait !== null && performance.now() - wait.sinceMs >= YIELD_AFTER_MS;
    const isHeld = await store.renew(row, {
      claimSeconds: CLAIM_SECONDS,
      // With it the channel counts as failing, so a person's next one does not wait for the deadline.
      note: wait && `still waiting for ${wait.what}`,
      yields: isLong && wait.isSent,
    });
    const isInTheWay =
      isHeld &&
      isLong &&
      !wait.isSent &&
      row.attempts > 1 &&
      (await store.listKeysToldLater(row.id)).length > 0;
    // The receiver may have gone on meanwhile.
    if (isInTheWay && this.#wait === wait) this.hasGivenWay = true;
    if (this.hasGivenWay || (!isHeld && this.#wait?.isSent !== true)) this.#ended.abort();
  }
}
