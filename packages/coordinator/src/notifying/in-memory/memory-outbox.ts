/**
 * Sends what the router in memory decides. Every coordinator routes all alerts, so that any can go on alone. The first
 * sends at once. The others wait, and send only what they have not heard to be delivered. So does the first for a page
 * that another has on its way, because that one was first until this one joined.
 */
import { randomUUID } from 'node:crypto';
import type { RoutingConfig } from '@trustmonitor/alerting';
import { lastNotifiedAt, receiversOf } from '@trustmonitor/alerting/routing';
import type { Channel } from '@trustmonitor/protocol';
import type { Alert } from '../alerts/alert.ts';
import { writeAnswerWays } from '../delivery/answer-ways.ts';
import { writeButtons } from '../delivery/chat-buttons.ts';
import { DirectSender } from '../delivery/direct-sender.ts';
import { withPlainTexts } from '../delivery/enqueue.ts';
import {
  judgeWaiting,
  showsEveryRecovery,
  wakesPeople,
  type Owed,
} from '../delivery/owed-pages.ts';
import { writeAckUrl } from '../delivery/personal-message.ts';
import { alertsIn } from '../delivery/team-message.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { buildStories, buildStory, type AlertMessage } from '../../messages/story.ts';
import type { SentPages } from '../repair/sent-pages.ts';
import type { Draft } from '../routing/store.ts';
import type { DirectDeps } from '../self-monitoring/notices/database-away.ts';
import type { MemoryStore } from './memory-store.ts';
import type { Page } from './news.ts';
import { recallAddressee } from './rights.ts';
import type { Snapshot } from './snapshot.ts';
import { writePages, type Line, type WrittenPage } from './write-pages.ts';

/** About an hour. */
const MAX_ATTEMPTS = 85;
/** Longer than it takes from the last copy of the stored alerts to the first turn in memory. */
const COPY_AGE_MS = 60_000;

interface Deps extends DirectDeps {
  readonly snapshot: () => Snapshot;
  readonly sent: Pick<SentPages, 'indexOpen' | 'isDelivered' | 'listDelivered'>;
  readonly store: Pick<MemoryStore, 'findAlert' | 'isUnrecorded' | 'alertKeys' | 'configAt'>;
  /** Called before the first attempt, so that its link works on every coordinator, and again when it has arrived. */
  readonly onPage: (page: Page) => void;
}

interface Held {
  /** Set for a message from the stored outbox. */
  readonly id?: string;
  /** See `Page`. */
  readonly firstAtMs?: number;
  readonly channel: string;
  readonly lines: readonly Line[];
  readonly config: RoutingConfig;
  /** By the monotonic clock. */
  readonly since: number;
}

export interface Turn {
  readonly isFirst: boolean;
  /** How long another coordinator gets to deliver a page. */
  readonly waitMs: number;
}

export class MemoryOutbox {
  readonly #deps: Deps;
  readonly #sender: DirectSender;
  /** Of all coordinators, by id. */
  readonly pages = new Map<string, Page>();
  /** These two hold marks. */
  readonly #begun = new Set<string>();
  readonly #delivered = new Set<string>();
  readonly #counts = new Map<string, number>();
  /** The pages that were dropped, because they were no longer owed. */
  readonly #dropped = new Set<Page>();
  #held: Held[] = [];

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#sender = new DirectSender(deps, MAX_ATTEMPTS);
  }

  get failingChannels(): string[] {
    return [...this.#sender.failing];
  }

  add(drafts: readonly Draft[], config: RoutingConfig): void {
    const { store } = this.#deps;
    for (const { channel, alerts } of drafts) {
      const lines = alerts.flatMap(({ item, message }): Line[] => {
        const name = `${channel} ${item.alert} ${item.step}`;
        const count = (this.#counts.get(name) ?? 0) + 1;
        this.#counts.set(name, count);
        const alert = store.findAlert(item.alert);
        const isUnrecorded = store.isUnrecorded(item.alert) && isIncident(message);
        return alert === undefined || (count === 1 && this.#wasSentAfterCopy(channel, message))
          ? []
          : [{ mark: `${name} ${count}`, alert, message, isUnrecorded }];
      });
      lines.push(...this.#endUnknownIncidents(channel, lines));
      this.#held.push({ channel, lines, config, since: performance.now() });
    }
  }

  /** The last copy lacks a step or a reminder that left just before the database did, so the router decides it again. */
  #wasSentAfterCopy(channel: string, message: AlertMessage): boolean {
    const { snapshot, sent, clock } = this.#deps;
    if (message.type !== 'incident.escalated' && message.type !== 'incident.reminder') return false;
    const { type, incident } = message;
    const copy = receiversOf(snapshot().state.alerts.get(incident)).find(
      (one) => one.channel === channel,
    );
    if (copy === undefined) return false;
    const knownMs = lastNotifiedAt(copy) ?? -Infinity;
    return sent
      .listDelivered(channel, clock() - COPY_AGE_MS)
      .some(
        (one) => one.type === type && one.incident === incident && Date.parse(one.at) > knownMs,
      );
  }

  /** An incident that paged after the last copy goes on as an unrecorded outage, whose recovery must end both. */
  #endUnknownIncidents(channel: string, lines: readonly Line[]): Line[] {
    let open: ReturnType<SentPages['indexOpen']> | undefined;
    return lines.flatMap(({ alert, message, isUnrecorded }): Line[] => {
      if (!isUnrecorded || message.type !== 'incident.resolved') return [];
      const paged = (open ??= this.#deps.sent.indexOpen(channel)).get(message.monitor.id);
      if (paged === undefined) return [];
      const { incident, since, links } = paged;
      const mark = `${channel} ${incident} resolved 1`;
      return [
        { mark, alert, message: { ...message, incident, since, links }, isUnrecorded: false },
      ];
    });
  }

  /** The router counts what waits in the stored outbox as sent. It keeps its id, by which a receiver can tell a repeat. */
  addStored(config: RoutingConfig): void {
    const { queued, state } = this.#deps.snapshot();
    for (const { id, channel, waiting } of queued) {
      const messages = waiting === null || this.#deps.sent.isDelivered(id) ? [] : alertsIn(waiting);
      const lines = messages.flatMap((message): Line[] => {
        const [key = ''] = buildStory(message).keys;
        const alert = state.alerts.get(key);
        return alert === undefined ? [] : [{ mark: id, alert, message, isUnrecorded: false }];
      });
      // A part of a message must not pass for all of it.
      const same = lines.length === messages.length && { id };
      if (lines.length > 0)
        this.#held.push({ ...same, channel, lines, config, since: performance.now() });
    }
  }

  /** Repeats an emergency as a new page, which peers and the database learn of like any other. */
  addRepeat(
    channel: string,
    alerts: readonly Alert[],
    firstAtMs: number,
    config: RoutingConfig,
  ): void {
    const lines = alerts.flatMap(({ state, message, isUnrecorded = false }): Line[] =>
      state ? [{ mark: randomUUID(), alert: state, message, isUnrecorded }] : [],
    );
    this.#held.push({ channel, lines, config, firstAtMs, since: performance.now() });
  }

  /** For the pages of all coordinators. Returns whether it has just arrived. */
  note(page: Page): boolean {
    if ((this.pages.get(page.id)?.deliveredAtMs ?? null) !== null) return false;
    this.pages.set(page.id, page);
    for (const mark of page.marks) this.#begun.add(mark);
    if (page.deliveredAtMs === null) return false;
    for (const mark of page.marks) this.#delivered.add(mark);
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
      one.channel === channel ? { ...one, lines: one.lines.filter(isNews) } : one,
    );
  }

  /** Sends what need not wait for another coordinator, and retries. */
  async sendDue(turn: Turn, why: string): Promise<void> {
    for (const written of this.#release(turn, why)) await this.#send(written);
    this.#sender.channels = this.#deps.snapshot().routing.channels;
    this.#sender.operatorName = this.#deps.snapshot().operatorName;
    void this.#sender.sendDue();
  }

  /** Whether nothing waits for a peer or for its first answer. */
  get isSettled(): boolean {
    return (
      !this.#sender.hasUntried &&
      this.#held.every(({ lines }) => this.#listOwed(lines).length === 0)
    );
  }

  /** Gives up what has not arrived, for the stored outbox to send in order with later messages. */
  takeUndelivered(why: string): Page[] {
    const pages = [
      ...this.#sender.clear().flatMap((id) => this.pages.get(id) ?? []),
      ...this.#release({ isFirst: true, waitMs: 0 }, why).map(({ page }) => page),
      // The recovery of an unrecorded outage is left to its notice, which outlives this process.
    ].filter(({ isOver, notices }) => !isOver || notices.length === 0);
    for (const page of pages) this.#noteNotices(page);
    return pages;
  }

  /** In order, so that no recovery overtakes its page. */
  #release({ isFirst, waitMs }: Turn, why: string): WrittenPage[] {
    const { snapshot, clock, apiUrl } = this.#deps;
    const waitsFrom = this.#held.findIndex(
      ({ since, lines }) =>
        performance.now() - since < waitMs && (!isFirst || this.#isOnItsWay(lines)),
    );
    const due = this.#held.splice(0, waitsFrom < 0 ? Infinity : waitsFrom);
    return due.flatMap(({ id, firstAtMs, channel, lines, config }) => {
      const context = { channel, config, snapshot: snapshot(), why, atMs: clock(), apiUrl };
      // While it waited, the first coordinator may have had a reason not to send it.
      const owed = this.#listOwed(lines).filter((line) => isFirst || !this.#isAnswered(line));
      return writePages(owed, context).map((one) => ({
        ...one,
        page: { ...one.page, id: id ?? one.page.id, ...(firstAtMs !== undefined && { firstAtMs }) },
      }));
    });
  }

  #listOwed(lines: readonly Line[]): Line[] {
    return lines.filter(({ mark }) => !this.#delivered.has(mark));
  }

  #isOnItsWay(lines: readonly Line[]): boolean {
    return this.#listOwed(lines).some(({ mark }) => this.#begun.has(mark));
  }

  #isAnswered({ alert, message }: Line): boolean {
    const now = this.#deps.store.findAlert(alert.facts.key) ?? alert;
    return isAcknowledgeable(message) && alert.acknowledged === null && now.acknowledged !== null;
  }

  async #send({ page, isAsking }: WrittenPage): Promise<void> {
    const { snapshot, onPage, clock, log } = this.#deps;
    const { id, channel, atMs } = page;
    const addressee = recallAddressee(snapshot(), channel);
    if (addressee === null) return;
    const isPersonal = addressee.person !== null;
    // As the outbox will count, so that no recent message has the same code for replies.
    const number = snapshot().lastMessage + this.pages.size + 1;
    const answers =
      isAsking && (await writeAnswerWays(this.#deps, id, number, addressee.stored.definition));
    const url = writeAckUrl(this.#deps, id);
    const payload = {
      ...withPlainTexts(page.payload),
      ...(isAsking && this.#nameOutages(page, url)),
      ...(isAsking && isPersonal && { acknowledgeUrl: url }),
    };
    // The console needs the database, so a shared channel's link leads to the page that stands alone.
    const link = isAsking && !isPersonal && { ackPageUrl: url, isConsoleAway: true };
    log.warn({ channel, message: id }, payload.summary);
    onPage(page);
    const message = {
      id,
      payload,
      createdAt: new Date(atMs),
      ...link,
      ...(answers && { answers }),
      buttons: writeButtons(
        this.#deps.secretBox,
        addressee.stored.definition,
        id,
        isAsking ? ['acknowledge', 'escalate'] : [],
      ),
    };
    this.#sender.enqueue(
      channel,
      message,
      (questions) => onPage({ ...page, questions, deliveredAtMs: clock() }),
      () => this.#judge({ page, isAsking }, addressee.stored.definition),
    );
  }

  /** The question of `owed-pages.ts`, for a whole message. An outage stands for its group. */
  #judge({ page, isAsking }: WrittenPage, channel: Channel): Owed {
    const { store, clock } = this.#deps;
    if (!wakesPeople(channel)) return 'now';
    if (page.isOver) return showsEveryRecovery(channel) && this.#isUnheard(page) ? 'never' : 'now';
    const isOnlyPage =
      isAsking && buildStories(page.payload).every(({ alert }) => alert === 'open');
    const named = page.keys.flatMap((key) => store.findAlert(key) ?? []);
    if (!isOnlyPage || named.length < page.keys.length) return 'now';
    const groups = new Set(named.flatMap(({ member }) => member?.group ?? []));
    const peers = (groups.size === 0 ? [] : [...store.alertKeys])
      .flatMap((key) => store.findAlert(key) ?? [])
      .filter(({ member }) => groups.has(member?.group ?? ''));
    const waiting = [...named, ...peers].filter(
      (one) => one.over === null && one.acknowledged === null,
    );
    const owed = judgeWaiting(waiting, store.configAt(clock()), clock());
    if (owed === 'never') this.#dropped.add(page);
    return owed;
  }

  /** Whether the recovery ends only unrecorded outages whose pages were dropped. */
  #isUnheard({ channel, keys }: Page): boolean {
    const isOwn = (page: Page, key: string) => page.channel === channel && page.keys.includes(key);
    return keys.every(
      (key) =>
        this.#deps.store.isUnrecorded(key) &&
        [...this.#dropped].some((page) => isOwn(page, key)) &&
        ![...this.pages.values()].some((page) => isOwn(page, key) && page.deliveredAtMs !== null),
    );
  }

  /** A notice has no incident by which a program could acknowledge it. */
  #nameOutages({ payload, keys }: Page, acknowledge: string): object {
    if (payload.type !== 'monitoring.failing' || payload.topic !== 'outage.unrecorded') return {};
    const outages = keys.map((id) => ({
      id,
      monitor: this.#deps.store.findAlert(id)?.facts.monitor?.id,
    }));
    return { outages, links: { ...payload.links, acknowledge } };
  }

  #noteNotices({ notices, isOver, channel }: Page): void {
    if (notices.length === 0) return;
    if (isOver) this.#deps.direct.remove(notices, channel);
    else this.#deps.direct.add(notices, channel);
  }
}
