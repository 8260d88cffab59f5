/**
 * Which notifications count as pages. A page is one waking of one person, however many alerts it is about.
 *
 *     phone   each message that says "down": the first, an update, a later step or a reminder
 *     pager   a message that opens one of its alerts, or reopens one; it shows the others without ringing
 *     chat    its first message about an alert, where only chats exist and that alert woke nobody; so is a mailbox or a webhook
 *
 * A person's channels share a page: a text and the call that follows it are one. The next text is another.
 */
import { HOUR_MS } from '@trustmonitor/protocol';

export interface Inbox {
  readonly channel: string;
  readonly kind: 'phone' | 'pager' | 'chat';
  /** The owner of a personal channel. A shared channel counts as one reader. */
  readonly person?: string | undefined;
}

/** What a message says about one alert. */
export interface PageNews {
  /** The name under which a pager keeps the alert open. */
  readonly key: string;
  /** `still down`: an update or a reminder. `quiet`: a summary, or any news of an acknowledged alert. */
  readonly says: 'down' | 'still down' | 'quiet' | 'up';
  /** The pager holds the alert as acknowledged, and must ring again. */
  readonly reopens?: boolean | undefined;
}

/** One message that has reached one inbox. */
export interface Notification<About extends PageNews = PageNews> {
  readonly atMs: number;
  readonly inbox: Inbox;
  readonly news: readonly About[];
}

/** The first message of a waking, with the news of all its messages that asked for an answer. */
export type Page<About extends PageNews = PageNews> = Notification<About>;

export interface PageRules {
  /** See `hasOnlyChats`. */
  readonly countsChats: boolean;
}

/** The longest delay that a personal channel can have, and time for a retry. */
export const SAME_PAGE_MS = HOUR_MS + 5 * 60_000;

interface Waking<About extends PageNews> {
  readonly page: Page<About> & { readonly news: About[] };
  readonly channels: string[];
}

/** Takes notifications oldest first, one at a time, so that a long past can be read in slices. */
export class PageFinder<About extends PageNews = PageNews> {
  readonly #rules: PageRules;
  readonly #pages: Page<About>[] = [];
  /** By channel and key: the alerts that a pager or a chat has open. */
  readonly #open = new Set<string>();
  /** By person and key: the latest page about that alert. */
  readonly #wakings = new Map<string, Waking<About>>();

  constructor(rules: PageRules) {
    this.#rules = rules;
  }

  add({ atMs, inbox, news: all }: Notification<About>): void {
    if (inbox.kind === 'chat' && !this.#rules.countsChats) return;
    const news = all.filter((one) => this.#rings(inbox, one));
    if (news.length === 0) return;
    const { channel, person } = inbox;
    const names = person === undefined ? [] : news.map(({ key }) => `${person} ${key}`);
    const earlier = names
      .map((name) => this.#wakings.get(name))
      .find(
        (one) => one && !one.channels.includes(channel) && atMs - one.page.atMs <= SAME_PAGE_MS,
      );
    const waking = earlier ?? { page: { atMs, inbox, news: [] }, channels: [] };
    if (earlier === undefined) this.#pages.push(waking.page);
    const known = new Set(waking.page.news.map(({ key }) => key));
    waking.page.news.push(...news.filter(({ key }) => !known.has(key)));
    waking.channels.push(channel);
    for (const name of names) this.#wakings.set(name, waking);
  }

  /** Oldest first. */
  list(): Page<About>[] {
    if (!this.#rules.countsChats) return this.#pages;
    const woken = new Set(
      this.#pages.flatMap(({ inbox, news }) =>
        inbox.kind === 'chat' ? [] : news.map(({ key }) => key),
      ),
    );
    return this.#pages.filter(
      ({ inbox, news }) => inbox.kind !== 'chat' || news.some(({ key }) => !woken.has(key)),
    );
  }

  #rings({ channel, kind }: Inbox, { key, says, reopens = false }: About): boolean {
    if (kind === 'phone') return says === 'down' || says === 'still down';
    const name = `${channel} ${key}`;
    if (says === 'up') this.#open.delete(name);
    if (says === 'up' || says === 'quiet') return false;
    const isFirst = says === 'down' && !this.#open.has(name);
    this.#open.add(name);
    return isFirst || reopens;
  }
}

/** The pages among these notifications. Both are oldest first. */
export function findPages<About extends PageNews>(
  notifications: Iterable<Notification<About>>,
  rules: PageRules,
): Page<About>[] {
  const finder = new PageFinder<About>(rules);
  for (const one of notifications) finder.add(one);
  return finder.list();
}
