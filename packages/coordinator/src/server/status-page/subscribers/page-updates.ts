/**
 * Sends a status page's updates to its subscribers.
 *
 * Each subscriber has a cursor, which advances once the receiver accepts the messages: none is lost,
 * but a crash may duplicate one. Events wait for `BLIP_MS`, so a shorter outage without a public
 * update sends nothing.
 */
import type { StatusPage } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Duty } from '../../../lease/duties.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { Repeater } from '../../../runtime/repeater.ts';
import {
  selectPublicIncidents,
  selectPublicMonitors,
  selectStatusPage,
} from '../status-pages-table.ts';
import { BLIP_MS, isHiddenBlip, pageView, selectedFor, type IncidentView } from '../view.ts';
import { deliver, type DeliveryParts } from './deliver.ts';
import { kindsOf } from './destination.ts';
import {
  markSent,
  markUnreachable,
  selectSubscribers,
  type Subscriber,
} from './subscribers-table.ts';
import { newsOf, updateMessage, type IncidentNews } from './texts.ts';

const EVERY_MS = 15_000;
/** Concurrent deliveries, so that a slow webhook does not block the others. */
const LANES = 8;
const MAX_INCIDENTS = 100;

interface UpdatesParts extends DeliveryParts {
  readonly clock: Clock;
  readonly log: Logger;
  /** The coordinator's public URL. */
  readonly publicUrl: string;
  readonly settleMs?: number;
}

export class PageUpdates implements Duty {
  readonly #parts: UpdatesParts;
  readonly #repeater = new Repeater(() => this.#poll());
  #isStopping = false;

  constructor(parts: UpdatesParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#isStopping = false;
    this.#repeater.start();
  }

  stop(): Promise<void> {
    this.#isStopping = true;
    return this.#repeater.stop();
  }

  async #poll(): Promise<number> {
    try {
      await this.sendDue();
    } catch (error) {
      this.#parts.log.error({ err: error }, 'updates of status pages cannot be sent');
    }
    return EVERY_MS;
  }

  async sendDue(): Promise<void> {
    const { database } = this.#parts;
    const all = await selectSubscribers(database);
    for (const id of new Set(all.map(({ page }) => page))) {
      const stored = await selectStatusPage(database, id);
      const own = all.filter((one) => one.page === id);
      if (stored !== null) await this.#sendOf(stored.page, own);
    }
  }

  async #sendOf(page: StatusPage, subscribers: readonly Subscriber[]): Promise<void> {
    const { clock, settleMs = BLIP_MS } = this.#parts;
    const untilMs = clock() - settleMs;
    const since = new Date(Math.min(...subscribers.map(({ sentUntil }) => sentUntil.getTime())));
    const incidents = await this.#incidentsOf(page, since);
    const queue = subscribers.filter(({ kind }) => kindsOf(page).includes(kind)).values();
    const lane = async (): Promise<void> => {
      for (const subscriber of queue) {
        if (this.#isStopping) return;
        const news = newsOf(incidents, subscriber.sentUntil.getTime(), untilMs);
        if (news.length > 0) await this.#notify(subscriber, page, news, untilMs);
      }
    };
    await Promise.all(Array.from({ length: LANES }, lane));
  }

  async #incidentsOf(page: StatusPage, since: Date): Promise<readonly IncidentView[]> {
    const { database, clock } = this.#parts;
    const monitors = await selectPublicMonitors(database, page.id);
    const ids = selectedFor(page, monitors).flatMap((some) => some.map(({ id }) => id));
    const incidents = await selectPublicIncidents(database, ids, since, MAX_INCIDENTS);
    const nothing = { days: [], windows: [], past: [] };
    const view = pageView(page, { monitors, incidents, ...nothing }, clock());
    return view.incidents.filter((one) => !isHiddenBlip(page, one));
  }

  async #notify(subscriber: Subscriber, page: StatusPage, news: IncidentNews[], untilMs: number) {
    const { database, publicUrl, log } = this.#parts;
    const { secret } = subscriber;
    try {
      for (const one of news) {
        await deliver(updateMessage(page, one, publicUrl, secret), subscriber, page, this.#parts);
      }
      await markSent(database, secret, new Date(untilMs));
    } catch (error) {
      log.warn({ err: error, page: page.id }, 'a subscriber of a status page cannot be reached');
      await markUnreachable(database, secret);
    }
  }
}
