/** One round of a page's news: who is behind, and what each of them is sent. */
import { DAY_MS, type StatusPage } from '@trustmonitor/protocol';
import type { Outcome } from '../../../recipients/channels/mail/queue.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { startSlices } from '../../../platform/runtime/yield.ts';
import type { Database } from '../../../platform/store/database.ts';
import { kindsOf } from '../definitions/subscriber-kinds.ts';
import { countBehind, selectActive, selectBehind, type Place } from '../tables/mailing-table.ts';
import { selectStatusPage } from '../tables/status-pages-table.ts';
import { markIdle, type Subscriber, type SubscriberKind } from '../tables/subscribers-table.ts';
import { BLIP_MS } from '../view/blips.ts';
import type { Message } from './deliver.ts';
import { loadNews } from './load-news.ts';
import { findLastDueMs, newsFor, pickNews, type Topic } from './news.ts';
import { recordOutcome } from './outcome.ts';

/** As long as the outbox retries. */
const MAX_AGE_MS = 3 * DAY_MS;
/** Mail to thousands takes hours, in which the news change. Nothing is written from an older reading. */
const FRESH_MS = 2_000;
const ROWS_AT_ONCE = 200;

export interface MailingDeps {
  readonly database: Database;
  readonly clock: Clock;
  /** The coordinator's public URL. */
  readonly publicUrl: string;
  readonly settleMs?: number;
}

/** A page and its news at one moment. */
interface Reading {
  readonly page: StatusPage;
  readonly topics: readonly Topic[];
  readonly isComplete: boolean;
  readonly nowMs: number;
  /** What is due by then is sent. */
  readonly untilMs: number;
  /** Nobody whose cursor has reached this time has news. */
  readonly lastDueMs: number;
}

export interface Written {
  readonly page: StatusPage;
  readonly messages: readonly Message[];
  readonly record: (outcome: Outcome) => Promise<void>;
}

type Reader = Pick<Subscriber, 'sentUntil' | 'components'>;

const findSince = (sentUntil: Date, untilMs: number): number =>
  Math.max(sentUntil.getTime(), untilMs - MAX_AGE_MS);

export class Mailing {
  readonly #deps: MailingDeps;
  readonly #id: string;
  readonly #oldest: Date;
  #latest: Promise<Reading | null> | undefined;

  /** `oldest` is the cursor from which the news are read. */
  constructor(deps: MailingDeps, page: string, oldest: Date) {
    this.#deps = deps;
    this.#id = page;
    this.#oldest = oldest;
  }

  /** Null if the page is gone or a draft. */
  async read(): Promise<Reading | null> {
    const known = (this.#latest ??= this.#load());
    const reading = await known;
    if (reading === null || this.#deps.clock() - reading.nowMs <= FRESH_MS) return reading;
    if (this.#latest === known) this.#latest = this.#load();
    return this.#latest;
  }

  async #load(): Promise<Reading | null> {
    const { database, clock, settleMs = BLIP_MS } = this.#deps;
    const page = (await selectStatusPage(database, this.#id))?.page;
    if (page === undefined || page.draft === true) return null;
    const nowMs = clock();
    const untilMs = nowMs - settleMs;
    const sinceMs = Math.min(findSince(this.#oldest, untilMs), untilMs);
    const news = await loadNews(database, page, sinceMs, nowMs);
    const lastDueMs = findLastDueMs(news.topics, sinceMs, untilMs);
    // An end may have been recorded while the news were loaded.
    return { ...news, page, untilMs, lastDueMs, nowMs: clock() };
  }

  /** Null while the news have to wait. */
  #pick({ sentUntil, components }: Reader, { topics, untilMs, nowMs }: Reading) {
    // Its retry became due during this round, whose news do not reach back far enough.
    if (sentUntil < this.#oldest) return null;
    return pickNews(topics, components, { sinceMs: findSince(sentUntil, untilMs), untilMs, nowMs });
  }

  /** The subscribers who have news, the longest waiting first. It moves the cursors of those who have none. */
  async *listWaiting(kind: SubscriberKind): AsyncGenerator<Subscriber, undefined> {
    const { database } = this.#deps;
    const pause = startSlices();
    // Choices of components whose longest waiting reader is held. A second mail to the others would use up the login's limits.
    const held = new Set<string>();
    for (let place: Place | undefined; ;) {
      const first = await this.read();
      if (first === null || first.lastDueMs === 0 || !kindsOf(first.page).includes(kind)) return;
      const before = new Date(first.lastDueMs);
      const some = await selectBehind(
        database,
        { page: this.#id, kind, before },
        place,
        ROWS_AT_ONCE,
      );
      if (some.length === 0) return;
      place = some.at(-1);
      const [waiting, idle]: [Subscriber[], string[]] = [[], []];
      for (const one of some) {
        await pause();
        const news = this.#pick(one, first);
        const choice = JSON.stringify(one.components);
        if (news?.length === 0) idle.push(one.secret);
        else if (news === null) {
          if (kind === 'email' && one.sentUntil >= this.#oldest) held.add(choice);
        } else if (!held.has(choice)) waiting.push(one);
      }
      if (first.isComplete && idle.length > 0) await markIdle(database, idle, before);
      yield* waiting;
    }
  }

  /** How many wait for mail. */
  async countWaiting({ topics, untilMs, lastDueMs }: Reading): Promise<number> {
    const behind = { page: this.#id, kind: 'email', before: new Date(lastDueMs) } as const;
    const choices = await countBehind(this.#deps.database, behind);
    const pause = startSlices();
    let waiting = 0;
    for (const { components, sentUntil, count } of choices) {
      await pause();
      if (newsFor(topics, components, findSince(sentUntil, untilMs), untilMs).length > 0)
        waiting += count;
    }
    return waiting;
  }

  /** The news of this moment. Null if there are none any more, or the subscriber has left. */
  async write(secret: string): Promise<Written | null> {
    const { database, publicUrl } = this.#deps;
    // Loaded on demand, with the Markdown parser.
    const { newsMessages } = await import('./texts.ts');
    const subscriber = await selectActive(database, secret);
    const reading = await this.read();
    if (subscriber === null || reading === null) return null;
    const { page, untilMs } = reading;
    const news = kindsOf(page).includes(subscriber.kind) ? this.#pick(subscriber, reading) : null;
    if (news === null || news.length === 0) return null;
    return {
      page,
      messages: newsMessages(page, news, publicUrl, subscriber),
      record: (outcome) => {
        const sentUntil = outcome.state === 'sent' ? new Date(untilMs) : subscriber.sentUntil;
        return recordOutcome(database, subscriber, outcome, sentUntil);
      },
    };
  }
}
