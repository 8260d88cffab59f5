/**
 * Decides which coordinator queues what the routers in memory decide, in its outbox in memory. Every coordinator routes all alerts, so that any can go on alone. The first
 * sends at once. The others wait, and send only what they have not heard to be delivered. So does the first for a page
 * that another has on its way, because that one was first until this one joined.
 */
import { randomUUID } from 'node:crypto';
import type { RoutingConfig } from '@trustmonitor/alerting';
import { lastNotifiedAt, receiversOf } from '@trustmonitor/alerting/routing';
import type { Delivery } from '@trustmonitor/channels';
import { isIncident, type IncidentMessage } from '../../messages/kinds/incident.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { buildStory } from '../../messages/story.ts';
import type { Alert } from '../alerts/alert.ts';
import type { Directory } from '../delivery/directory.ts';
import { listOwedAlerts, prepareMessage, type Draft, type Queued } from '../delivery/enqueue.ts';
import { MemoryOutbox, type WaitingMessage } from '../delivery/memory-outbox.ts';
import { OutboxSender } from '../delivery/outbox-sender.ts';
import { hasReached } from '../delivery/send-message.ts';
import { alertsIn } from '../delivery/team-message.ts';
import type { SentPages } from '../repair/sent-pages.ts';
import type { DirectDeps } from '../self-monitoring/notices/database-away.ts';
import type { MemoryStore } from './memory-store.ts';
import type { Page } from './news.ts';
import type { Snapshot } from './snapshot.ts';
import { writePages, type Line } from './write-pages.ts';

/** Longer than it takes from the last copy of the stored alerts to the first turn in memory. */
const COPY_AGE_MS = 60_000;

interface Deps extends DirectDeps {
  readonly snapshot: () => Snapshot;
  readonly sent: Pick<SentPages, 'indexOpen' | 'isDelivered' | 'mayHaveArrived' | 'listDelivered'>;
  readonly store: Pick<MemoryStore, 'findAlert' | 'isUnrecorded'>;
  readonly directory: Directory;
  /** Called before the first attempt, so that its link works on every coordinator, and again when it has arrived. */
  readonly onPage: (page: Page) => void;
}

interface Held {
  /** For a message from the stored outbox, while no part of it is dropped. */
  readonly stored?: WaitingMessage | undefined;
  /** See `Page`. */
  readonly firstAtMs?: number;
  readonly channel: string;
  readonly lines: readonly Line[];
  readonly config: RoutingConfig;
  readonly atMs: number;
}

export interface Turn {
  readonly isFirst: boolean;
  /** How long another coordinator gets to deliver a page. */
  readonly waitMs: number;
}

interface Released {
  readonly page: Page;
  readonly message: WaitingMessage;
}

export class SharedOutbox {
  readonly #deps: Deps;
  readonly #queue: MemoryOutbox;
  readonly #sender: OutboxSender;
  /** Of all coordinators, by id. */
  readonly pages = new Map<string, Page>();
  /** These two hold marks. */
  readonly #begun = new Set<string>();
  readonly #delivered = new Set<string>();
  readonly #counts = new Map<string, number>();
  #held: Held[] = [];

  constructor(deps: Deps) {
    this.#deps = deps;
    const { directory, secretBox, apiUrl, clock, log, send } = deps;
    this.#queue = new MemoryOutbox(clock);
    this.#sender = new OutboxSender({
      ...{ store: this.#queue, directory, secretBox, apiUrl, clock, log, ...(send && { send }) },
      onAnswer: ({ id }, delivery) => this.#noteAnswer(id, delivery),
    });
  }

  get failingChannels(): string[] {
    return this.#queue.listFailing();
  }

  add(drafts: readonly Draft[], config: RoutingConfig): void {
    for (const { channel, alerts } of drafts) {
      const lines = alerts.flatMap((one): Line[] => {
        const name = `${channel} ${one.item.alert} ${one.item.step}`;
        const count = (this.#counts.get(name) ?? 0) + 1;
        this.#counts.set(name, count);
        const line = this.#toLine(`${name} ${count}`, one);
        return count === 1 && this.#adoptSent(channel, line) ? [] : [line];
      });
      lines.push(...this.#endUnknownIncidents(channel, lines));
      this.#held.push({ channel, lines, config, atMs: this.#deps.clock() });
    }
  }

  #toLine(mark: string, { item, message }: Queued): Line {
    const isUnrecorded = this.#deps.store.isUnrecorded(item.alert) && isIncident(message);
    return { mark, item, message, isUnrecorded, alert: this.#deps.store.findAlert(item.alert) };
  }

  /**
   * The last copy lacks a message that left just before the database did, so the router decides it again. Returns whether
   * that has arrived. It then stands for the line, and its link goes on working.
   */
  #adoptSent(channel: string, { item, message, isUnrecorded }: Line): boolean {
    if (isUnrecorded || !isIncident(message)) return false;
    const { snapshot, sent, clock } = this.#deps;
    const { type, incident, at } = message;
    const copy = receiversOf(snapshot().state.alerts.get(incident)).find(
      (one) => one.channel === channel,
    );
    // A step or a reminder has the time of its writing, and any other message that of its event.
    const isRepeat = type === 'incident.escalated' || type === 'incident.reminder';
    const knownMs = (copy && lastNotifiedAt(copy)) ?? -Infinity;
    const isSame = (one: IncidentMessage): boolean =>
      one.type === type &&
      one.incident === incident &&
      (isRepeat ? Date.parse(one.at) > knownMs : one.at === at);
    const found = sent
      .listDelivered(channel, clock() - COPY_AGE_MS)
      .find(({ payload }) => alertsIn(payload).filter(isIncident).some(isSame));
    if (found === undefined) return false;
    const { id, payload, sentAtMs: atMs } = found;
    const keys = [...(this.pages.get(id)?.keys ?? []), item.alert];
    const page = { id, channel, payload, atMs, keys, marks: [], notices: [], isOver: false };
    if (!snapshot().queued.some((one) => one.id === id))
      this.pages.set(id, { type: 'page', ...page, deliveredAtMs: atMs });
    this.#queue.noteTold(channel, buildStory(payload).keys);
    return true;
  }

  /** An incident that paged after the last copy goes on as an unrecorded outage, whose recovery must end both. */
  #endUnknownIncidents(channel: string, lines: readonly Line[]): Line[] {
    let open: ReturnType<SentPages['indexOpen']> | undefined;
    return lines.flatMap(({ item, alert, message, isUnrecorded }): Line[] => {
      if (!isUnrecorded || message.type !== 'incident.resolved') return [];
      const paged = (open ??= this.#deps.sent.indexOpen(channel)).get(message.monitor.id);
      if (paged === undefined) return [];
      const { incident, since, links } = paged;
      const mark = `${channel} ${incident} resolved 1`;
      return [
        { mark, item, alert, message: { ...message, incident, since, links }, isUnrecorded: false },
      ];
    });
  }

  /** The router counts what waits in the stored outbox as sent. It keeps its id, by which a receiver can tell a repeat. */
  addStored(config: RoutingConfig): void {
    const { snapshot, sent, clock } = this.#deps;
    for (const { id, channel, keys, waiting } of snapshot().queued) {
      if (waiting === null || sent.mayHaveArrived(id)) this.#queue.noteTold(channel, keys);
      if (waiting === null || sent.isDelivered(id)) continue;
      const lines = alertsIn(waiting.payload).flatMap((message) =>
        listOwedAlerts(waiting.owed, message)
          .slice(0, 1)
          .map(({ key, isFirst, standsFor = [] }) => {
            const item = { alert: key, step: isFirst ? 'opened' : 'updated', standsFor } as const;
            return this.#toLine(id, { item, message });
          }),
      );
      this.#held.push({ stored: waiting, channel, lines, config, atMs: clock() });
    }
  }

  /** Repeats an emergency as a new page, which peers and the database learn of like any other. */
  addRepeat(
    channel: string,
    alerts: readonly Alert[],
    firstAtMs: number,
    config: RoutingConfig,
  ): void {
    const lines = alerts.map(({ facts, message }) =>
      this.#toLine(randomUUID(), { item: { alert: facts.key, step: 'reminder' }, message }),
    );
    this.#held.push({ channel, lines, config, firstAtMs, atMs: this.#deps.clock() });
  }

  /** For the pages of all coordinators. Returns whether it has just arrived. */
  note(page: Page): boolean {
    if ((this.pages.get(page.id)?.deliveredAtMs ?? null) !== null) return false;
    this.pages.set(page.id, page);
    for (const mark of page.marks) this.#begun.add(mark);
    if (page.deliveredAtMs === null) return false;
    for (const mark of page.marks) this.#delivered.add(mark);
    this.#queue.noteTold(page.channel, buildStory(page.payload).keys);
    this.#noteNotices(page);
    this.#dropRecovered(page);
    return true;
  }

  /** Coordinators whose last copies differ mark a page differently. It must still not follow its recovery. */
  #dropRecovered({ channel, payload }: Page): void {
    const ends = new Map(
      alertsIn(payload).flatMap((one) =>
        one.type === 'incident.resolved' ? [[one.incident, one.at]] : [],
      ),
    );
    if (ends.size === 0) return;
    const isNews = ({ message }: Line): boolean =>
      !isIncident(message) || message.at >= (ends.get(message.incident) ?? '');
    this.#held = this.#held.map((one) =>
      one.channel !== channel || one.lines.every(isNews)
        ? one
        : { ...one, stored: undefined, lines: one.lines.filter(isNews) },
    );
  }

  /** Queues what need not wait for another coordinator. Resolves when all that is due has had its attempt, or is slow. */
  sendDue(turn: Turn, why: string): Promise<void> {
    const { snapshot, onPage, log } = this.#deps;
    for (const { page, message } of this.#release(turn, why)) {
      // As the stored outbox will count, so that no recent message has the same code for replies.
      const number = String(snapshot().lastMessage + this.pages.size + 1);
      log.warn({ channel: page.channel, message: page.id }, page.payload.summary);
      onPage(page);
      this.#queue.adopt({ number, ...message });
    }
    return this.#sender.sendDue();
  }

  #noteAnswer(id: string, delivery: Delivery): void {
    const [page, { onPage, clock }] = [this.pages.get(id), this.#deps];
    // One that a later message has passed must not open its notices again.
    if (page === undefined || !hasReached(delivery) || this.#queue.findNews(id) === null) return;
    onPage({ ...page, questions: delivery.questions ?? [], deliveredAtMs: clock() });
  }

  /** Whether nothing waits for a peer or for its first answer. */
  get isSettled(): boolean {
    return (
      !this.#queue.hasUntried && this.#held.every(({ lines }) => this.#listOwed(lines).length === 0)
    );
  }

  /** Gives up what has not arrived, for the stored outbox to send in order with later messages. */
  takeUndelivered(why: string): Page[] {
    const pages = [
      ...this.#queue.listWaiting().flatMap(({ id }) => this.pages.get(id) ?? []),
      ...this.#release({ isFirst: true, waitMs: 0 }, why).map(({ page }) => page),
      // The recovery of an unrecorded outage is left to its notice, which outlives this process.
    ].filter(({ isOver, notices }) => !isOver || notices.length === 0);
    this.#queue.dropWaiting();
    for (const page of pages) this.#noteNotices(page);
    return pages;
  }

  /** In order, so that no recovery overtakes its page. */
  #release({ isFirst, waitMs }: Turn, why: string): Released[] {
    const { snapshot, clock, apiUrl } = this.#deps;
    // A clock that is set back ends the wait too.
    const waitsFrom = this.#held.findIndex(
      ({ atMs, lines }) =>
        Math.abs(clock() - atMs) < waitMs && (!isFirst || this.#isOnItsWay(lines)),
    );
    const due = this.#held.splice(0, waitsFrom < 0 ? Infinity : waitsFrom);
    return due.flatMap(({ stored, firstAtMs, channel, lines, config, atMs }) => {
      const context = { channel, config, snapshot: snapshot(), why, atMs: clock(), apiUrl };
      // While it waited, the first coordinator may have had a reason not to send it.
      const owed = this.#listOwed(lines).filter((line) => isFirst || !this.#isAnswered(line));
      return writePages(owed, context).map((written): Released => {
        // A part of a message must not pass for all of it.
        if (stored !== undefined && owed.length === lines.length)
          return { page: { ...written, id: stored.id, payload: stored.payload }, message: stored };
        const page = { ...written, ...(firstAtMs !== undefined && { firstAtMs }) };
        const { id, payload, owed: record = null, recipients = null } = page;
        const { keys, isInbound } = prepareMessage([channel], payload, record);
        const fields = { keys, isInbound, payload, owed: record, recipients };
        return { page, message: { id, channel, ...fields, createdAtMs: atMs } };
      });
    });
  }

  #listOwed(lines: readonly Line[]): Line[] {
    return lines.filter(({ mark }) => !this.#delivered.has(mark));
  }

  #isOnItsWay(lines: readonly Line[]): boolean {
    return this.#listOwed(lines).some(({ mark }) => this.#begun.has(mark));
  }

  #isAnswered({ item, alert, message }: Line): boolean {
    const isAcknowledged = Boolean(this.#deps.store.findAlert(item.alert)?.acknowledged);
    return isAcknowledgeable(message) && alert?.acknowledged === null && isAcknowledged;
  }

  #noteNotices({ notices, isOver, channel }: Page): void {
    if (notices.length === 0) return;
    if (isOver) this.#deps.direct.remove(notices, channel);
    else this.#deps.direct.add(notices, channel);
  }
}
