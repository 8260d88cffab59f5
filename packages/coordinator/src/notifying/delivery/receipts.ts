/**
 * Asks for the final state of messages that a service has only queued. One that does not arrive is
 * given up, which is notified. A call that no person took is made again first.
 */
import { askArrival, type Arrival } from '@trustmonitor/channels';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Database } from '../../platform/store/database.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import {
  claimReceipts,
  closeReceipt,
  hasReceipts,
  planRedial,
  type OpenReceipt,
} from '../../recipients/channels/receipts-table.ts';
import { chooseClient } from '../../recipients/channels/registry.ts';
import { findAddressee } from './addressee.ts';
import { whyNoCallback } from './answer-ways.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

const TIMEOUT_MS = 10_000;
const BUSY_MS = 2_000;
/** Finds the receipts of a coordinator that has died. */
const IDLE_MS = 60_000;
const AT_ONCE = 10;
/** An alert that is still queued by then is too late. */
const PATIENCE_SECONDS = 900;
const MAX_REDIALS = 2;
/** Phones let a second call within three minutes through "Do not disturb". */
const REDIAL_AFTER_SECONDS = 30;

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly log: Logger;
  readonly apiUrl: string;
}

export class ReceiptChecker extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'check-delivery-receipts', everyMs: IDLE_MS };

  async run(): Promise<number> {
    const { database } = this.deps;
    if (!(await hasReceipts(database))) return IDLE_MS;
    await Promise.all((await claimReceipts(database, AT_ONCE)).map((one) => this.#check(one)));
    return BUSY_MS;
  }

  async #check(receipt: OpenReceipt): Promise<void> {
    const { database } = this.deps;
    const { recipient, redials } = receipt;
    if (receipt.errorCode === 'not_redialled')
      return closeReceipt(database, receipt, { isLost: false, note: null });
    const stored = (await findAddressee(database, receipt.channel))?.stored ?? null;
    const { state, detail } = await this.#ask(stored, receipt);
    const isFinal = state !== 'queued' && state !== 'unknown';
    if (!isFinal && (receipt.ageSeconds < PATIENCE_SECONDS || this.isStopping)) return;
    if (state === 'unanswered' && redials < MAX_REDIALS && !receipt.isTest) {
      const note = `${recipient}: ${detail}; calling again`;
      return planRedial(database, receipt, { note, afterSeconds: REDIAL_AFTER_SECONDS });
    }
    const words = state === 'arrived' ? await this.#whyNoKeys(stored) : detail;
    await closeReceipt(database, receipt, {
      isLost: state !== 'arrived' && state !== 'unknown',
      note: words && `${recipient}: ${words}`,
      code: state === 'unanswered' ? 'unanswered' : undefined,
    });
  }

  async #whyNoKeys(stored: StoredChannel | null): Promise<string | null> {
    const channel = stored?.definition;
    if (channel?.type !== 'twilio' || channel.by !== 'call') return null;
    const why = await whyNoCallback(channel, this.deps.apiUrl);
    return why && `answered, but keys cannot acknowledge or escalate: ${why}`;
  }

  async #ask(stored: StoredChannel | null, receipt: OpenReceipt): Promise<Arrival> {
    if (stored === null) return { state: 'unknown', detail: 'the channel is gone' };
    return askArrival(unsealChannel(stored, this.deps.secretBox), receipt, {
      client: chooseClient(stored),
      signal: timeLimit(TIMEOUT_MS, this.stopSignal),
    });
  }
}
