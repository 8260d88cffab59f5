/**
 * Sends a status page's updates to its subscribers.
 *
 * Each subscriber has a cursor, which advances once the receiver accepts the messages: none is lost,
 * but a crash may duplicate one. Events wait for `BLIP_MS`, so a shorter outage without a public
 * update sends nothing, and a typo can be corrected first. `news.ts` decides what is sent and when.
 */
import { SLOW_MS } from '@trustmonitor/channels';
import { finishesWithin } from '@trustmonitor/timeouts';
import { DAY_MS, type StatusPage } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { acceptUnconfirmed, RecipientRefused } from '../../../alerting/channels/send-mail.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { selectStatusPage } from '../tables/status-pages-table.ts';
import { BLIP_MS } from '../view/view.ts';
import { confirmationMessage, invitationMessage } from './confirmation.ts';
import { deliver, type DeliveryDeps, type Message } from './deliver.ts';
import { kindsOf } from '../definitions/subscriber-kinds.ts';
import { recordFailure } from './failure.ts';
import { loadNews } from './load-news.ts';
import { pickNews, type Topic } from './news.ts';
import {
  markIdle,
  markPageIdle,
  markSent,
  selectOldestCursors,
  selectSubscribers,
  type Subscriber,
} from '../tables/subscribers-table.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { startSlices } from '../../../platform/runtime/yield.ts';
import { polled } from '../../../platform/store/has-rows.ts';

/** Concurrent webhooks. A slow one leaves its lane, and goes on beside the others. */
const LANES = 8;
/** An idle cursor follows at this distance, so that a monitor joins a page without its past. */
const MAX_IDLE_MS = 300_000;
/** As long as the outbox retries. */
const MAX_AGE_MS = 3 * DAY_MS;
/** After so many failures of the mail server in a row, the rest wait: more logins could lock the account. */
const MAX_SERVER_FAILURES = 3;

/** In each round, of which five can touch one minute. Microsoft 365 takes 30 a minute from one mailbox. */
const INVITATIONS = 6;
/** Mail to thousands takes minutes, in which the news change. Nothing is written from an older reading. */
const FRESH_MS = 2_000;

/** A page and its news at one moment. */
interface Reading {
  readonly page: StatusPage;
  readonly topics: readonly Topic[];
  readonly isComplete: boolean;
  readonly nowMs: number;
  /** What is due by then is sent. */
  readonly untilMs: number;
}

/** One round of sending for one page. */
interface Run {
  serverErrors: unknown[];
}

interface UpdatesDeps extends DeliveryDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** The coordinator's public URL. */
  readonly publicUrl: string;
  readonly settleMs?: number;
}

/** A page's mail leaves one by one, so it is one job. Each webhook is its own. */
const findJob = ({ kind, page, secret }: Subscriber): string =>
  kind === 'email' ? `mail of ${page}` : secret;

type Cursor = Pick<Subscriber, 'sentUntil'>;

const findSince = ({ sentUntil }: Cursor, untilMs: number): number =>
  Math.max(sentUntil.getTime(), untilMs - MAX_AGE_MS);

function groupByJob(subscribers: readonly Subscriber[]): Map<string, Subscriber[]> {
  const jobs = new Map<string, Subscriber[]>();
  for (const one of subscribers) {
    const job = findJob(one);
    if (!jobs.has(job)) jobs.set(job, []);
    jobs.get(job)?.push(one);
  }
  return jobs;
}

export class PageUpdates extends BackgroundJob<UpdatesDeps> {
  protected readonly plan = {
    name: 'send-page-updates',
    failure: 'updates of status pages cannot be sent',
    level: 'error',
    everyMs: 15_000,
  } as const;
  /** Deliveries that may outlast their round, by `findJob`. */
  readonly #running = new Map<string, Promise<void>>();

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  /** One round, up to the end of its slowest delivery. */
  async sendDue(): Promise<void> {
    await this.run();
    await Promise.all(this.#running.values());
  }

  async run(): Promise<void> {
    const { database } = this.deps;
    // Taken before the cursors are read, which a running job may move at any time.
    const busy = new Set(this.#running.keys());
    const due = await selectSubscribers(
      polled(database),
      INVITATIONS,
      await this.#passQuietPages(),
    );
    const all = due.filter((one) => !busy.has(findJob(one)));
    for (const id of new Set(all.map(({ page }) => page))) {
      const own = all.filter((one) => one.page === id);
      await this.#sendOf(id, own);
    }
  }

  /** Returns the pages that have no news for anybody, so that their subscribers need not be read. */
  async #passQuietPages(): Promise<string[]> {
    const { database } = this.deps;
    const quiet: string[] = [];
    for (const oldest of await selectOldestCursors(polled(database))) {
      const { page, sentUntil } = oldest;
      const reading = await this.#read(page, [oldest]);
      if (reading !== null) {
        const { topics, untilMs, nowMs, isComplete } = reading;
        const news = pickNews(topics, null, {
          sinceMs: findSince(oldest, untilMs),
          untilMs,
          nowMs,
        });
        // Those who chose components may have news of an incident that the others have not.
        if (news?.length !== 0 || topics.some((topic) => 'story' in topic)) continue;
        if (isComplete && untilMs - sentUntil.getTime() > MAX_IDLE_MS)
          await markPageIdle(database, page, sentUntil, new Date(untilMs));
      }
      quiet.push(page);
    }
    return quiet;
  }

  /** Null if the page is gone or a draft. */
  async #read(id: string, subscribers: readonly Cursor[]): Promise<Reading | null> {
    const { database, clock, settleMs = BLIP_MS } = this.deps;
    const page = (await selectStatusPage(database, id))?.page;
    if (page === undefined || page.draft === true) return null;
    const nowMs = clock();
    const untilMs = nowMs - settleMs;
    const sinceMs = subscribers.reduce(
      (least, one) => Math.min(least, findSince(one, untilMs)),
      untilMs,
    );
    const news = await loadNews(database, page, sinceMs, nowMs);
    // An end may have been recorded while the news were loaded.
    return { ...news, page, untilMs, nowMs: clock() };
  }

  async #sendOf(id: string, subscribers: readonly Subscriber[]): Promise<void> {
    const { database, clock, publicUrl } = this.deps;
    let latest = this.#read(id, subscribers);
    const first = await latest;
    if (first === null) return;
    const readFresh = async (): Promise<Reading | null> => {
      const known = latest;
      const reading = await known;
      if (reading === null || clock() - reading.nowMs <= FRESH_MS) return reading;
      if (latest === known) latest = this.#read(id, subscribers);
      return latest;
    };
    // Loaded on demand, with the Markdown parser.
    const { newsMessages } = await import('./texts.ts');
    const run: Run = { serverErrors: [] };
    /** Null while the news have to wait. */
    const writeFor = (subscriber: Subscriber, reading: Reading): readonly Message[] | null => {
      const { page, topics, untilMs, nowMs } = reading;
      if (!kindsOf(page).includes(subscriber.kind)) return null;
      if (!subscriber.isConfirmed) {
        const write = subscriber.isInvitationDue ? invitationMessage : confirmationMessage;
        return [write(page, publicUrl, subscriber.secret)];
      }
      const sinceMs = findSince(subscriber, untilMs);
      const news = pickNews(topics, subscriber.components, { sinceMs, untilMs, nowMs });
      return news && newsMessages(page, news, publicUrl, subscriber);
    };
    const idle: string[] = [];
    const serve = async (some: readonly Subscriber[]): Promise<void> => {
      const pause = startSlices();
      for (const subscriber of some) {
        await pause();
        const reading = this.isStopping ? null : await readFresh();
        if (reading === null) return;
        const messages = writeFor(subscriber, reading);
        if (messages === null) continue;
        if (messages.length > 0) await this.#notify(subscriber, messages, reading, run);
        else if (reading.isComplete && first.untilMs - subscriber.sentUntil.getTime() > MAX_IDLE_MS)
          idle.push(subscriber.secret);
      }
    };
    const queue = groupByJob(subscribers).entries();
    const lane = async (): Promise<void> => {
      for (const [job, some] of queue) await finishesWithin(SLOW_MS, this.#track(job, serve(some)));
    };
    await Promise.all(Array.from({ length: LANES }, lane));
    if (idle.length > 0) await markIdle(database, idle, new Date(first.untilMs));
  }

  /** Never rejects. */
  #track(job: string, work: Promise<void>): Promise<void> {
    const done = work
      .catch((err: unknown) =>
        this.deps.log.error({ err }, 'updates of status pages cannot be sent'),
      )
      .finally(() => this.#running.delete(job));
    this.#running.set(job, done);
    return done;
  }

  async #notify(
    subscriber: Subscriber,
    messages: readonly Message[],
    { page, untilMs }: Reading,
    run: Run,
  ): Promise<void> {
    const { database, log } = this.deps;
    const signal = this.stopSignal;
    const isMail = subscriber.kind === 'email';
    if (isMail && run.serverErrors.length >= MAX_SERVER_FAILURES) {
      return recordFailure(database, subscriber, run.serverErrors.at(-1));
    }
    try {
      for (const message of messages)
        await deliver(message, subscriber, page, this.deps, signal).catch(acceptUnconfirmed(log));
    } catch (error) {
      if (signal.aborted) return;
      log.warn({ err: error, page: page.id }, 'a subscriber of a status page cannot be reached');
      if (isMail && !(error instanceof RecipientRefused)) run.serverErrors.push(error);
      return recordFailure(database, subscriber, error);
    }
    if (isMail) run.serverErrors = [];
    await markSent(database, subscriber.secret, new Date(untilMs));
  }
}
