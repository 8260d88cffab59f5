/**
 * Sends a status page's updates to its subscribers: mail through the queue of its login, and webhooks at once.
 *
 * Each subscriber has a cursor, which advances once the receiver accepts the messages: none is lost,
 * but a crash may duplicate one. Events wait for `BLIP_MS`, so a shorter outage without a public
 * update sends nothing, and a typo can be corrected first. `news.ts` decides what is sent and when.
 */
import { SLOW_MS } from '@trustmonitor/channels';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { toRefusal } from '../../../recipients/channels/mail/queue.ts';
import type { Line, MailQueue, WaitingMail } from '../../../recipients/channels/mail/queue.ts';
import { acceptUnconfirmed } from '../../../recipients/channels/send-mail.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import {
  markQuiet,
  selectAskingPages,
  selectPageCursors,
  updateWaiting,
  type PageCursor,
} from '../tables/mailing-table.ts';
import type { Subscriber } from '../tables/subscribers-table.ts';
import { makeAskingLine } from './asking-line.ts';
import { postMessage, type DeliveryDeps } from './deliver.ts';
import { Mailing, type MailingDeps, type Written } from './mailing.ts';

/** Concurrent webhooks. A slow one leaves its lane, and goes on beside the others. */
const LANES = 8;
/** A page's quiet span follows at this distance, so that a monitor joins a page without its past. */
const MAX_IDLE_MS = 300_000;

interface UpdatesDeps extends DeliveryDeps, MailingDeps {
  readonly mail: MailQueue;
  readonly log: Logger;
}

export class PageUpdates extends BackgroundJob<UpdatesDeps> {
  protected readonly plan = {
    name: 'send-page-updates',
    failure: 'updates of status pages cannot be sent',
    level: 'error',
    everyMs: 15_000,
  } as const;
  /** Calls of webhooks that may outlast their round, by subscriber. */
  readonly #running = new Map<string, Promise<void>>();

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  /** One round, up to the end of its slowest delivery. */
  async sendDue(): Promise<void> {
    await this.run();
    await Promise.all([...this.#running.values(), this.deps.mail.whenIdle()]);
  }

  async run(): Promise<void> {
    const { database, mail } = this.deps;
    const poll = polled(database);
    const [pages, asking] = await Promise.all([selectPageCursors(poll), selectAskingPages(poll)]);
    const mailings: Mailing[] = [];
    for (const page of pages) {
      if (this.isStopping) return;
      const mailing = await this.#offerNews(page);
      if (mailing !== null) mailings.push(mailing);
    }
    for (const one of asking) await mail.offer(makeAskingLine(this.deps, one));
    for (const mailing of mailings) await this.#callWebhooks(mailing);
  }

  /** Null if the page has no news for anybody. */
  async #offerNews({ page, sentUntil, waiting }: PageCursor): Promise<Mailing | null> {
    const { database, mail } = this.deps;
    const mailing = sentUntil && new Mailing(this.deps, page, sentUntil);
    const reading = (await mailing?.read()) ?? null;
    const hasNews = mailing !== null && reading !== null && reading.lastDueMs > 0;
    const channel = hasNews ? reading.page.updates?.channel : undefined;
    const count = hasNews && channel !== undefined ? await mailing.countWaiting(reading) : 0;
    if (count !== waiting) await updateWaiting(database, page, count);
    if (hasNews) {
      if (channel !== undefined) await mail.offer(makeNewsLine(mailing, page, channel));
      return mailing;
    }
    if (sentUntil && reading?.isComplete && reading.untilMs - sentUntil.getTime() > MAX_IDLE_MS)
      await markQuiet(database, page, sentUntil, new Date(reading.untilMs));
    return null;
  }

  async #callWebhooks(mailing: Mailing): Promise<void> {
    const waiting = (async function* () {
      yield* mailing.listWaiting('slack');
      yield* mailing.listWaiting('webhook');
    })();
    const lane = async (): Promise<void> => {
      for await (const subscriber of waiting) {
        const { secret } = subscriber;
        if (this.isStopping) return;
        if (this.#running.has(secret)) continue;
        const done = this.#call(mailing, subscriber)
          .catch((err: unknown) => this.deps.log.error({ err }, this.plan.failure))
          .finally(() => this.#running.delete(secret));
        this.#running.set(secret, done);
        await finishesWithin(SLOW_MS, done);
      }
    };
    await Promise.all(Array.from({ length: LANES }, lane));
  }

  async #call(mailing: Mailing, subscriber: Subscriber): Promise<void> {
    const { log } = this.deps;
    const signal = this.stopSignal;
    const written = await mailing.write(subscriber.secret);
    if (written === null) return;
    const { page, messages, record } = written;
    try {
      for (const message of messages)
        await postMessage(message, subscriber, page, this.deps, signal).catch(
          acceptUnconfirmed(log),
        );
    } catch (error) {
      if (signal.aborted) return;
      log.warn({ err: error, page: page.id }, 'a subscriber of a status page cannot be reached');
      return record(toRefusal(error, subscriber.failures));
    }
    await record({ state: 'sent' });
  }
}

function makeNewsLine(mailing: Mailing, page: string, channel: string): Line {
  let waiting = mailing.listWaiting('email');
  let isOver = false;
  const next = async (): Promise<WaitingMail | null> => {
    const subscriber = isOver ? undefined : (await waiting.next()).value;
    if (subscriber === undefined) return null;
    const { secret, address, sentUntil, failures } = subscriber;
    let written: Written | null = null;
    return {
      id: secret,
      sinceMs: sentUntil.getTime(),
      failures,
      write: async () => {
        // After an error or a change of the channel, the next round goes on.
        isOver = true;
        written = await mailing.write(secret);
        isOver = written !== null && written.page.updates?.channel !== channel;
        const [message] = written?.messages ?? [];
        if (message !== undefined && !isOver) return { to: address, letter: message.letter };
        // The news may have to wait for the others too, each of whom would take a turn in vain.
        waiting = mailing.listWaiting('email');
        return null;
      },
      record: async (outcome) => written?.record(outcome),
    };
  };
  return { name: `news of ${page}`, page, channel, priority: 'news', next };
}
